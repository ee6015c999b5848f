/**
 * Reads zip archives as learning management systems and desktop programs write them: stored or deflated entries, data
 * descriptors, and ZIP64. It writes nothing to disk, and inflates no entry beyond its declared size.
 *
 * Source: PKWARE's APPNOTE.TXT, sections 4.3 to 4.6.
 */

import { crc32, inflateRawSync } from 'node:zlib'
import { decodeFileName } from './file-names.ts'
import { problems, UnreadableFile } from './problems.ts'

/** Random access to the bytes of a file. */
export interface ByteSource {
  readonly size: number
  /** Returns fewer bytes at the end of the file. */
  read(position: number, length: number): Buffer
}

export interface ZipEntry {
  /** With `/` between folders. */
  readonly name: string
  /** The declared size after inflation. The caller checks it before calling `read`. */
  readonly size: number
  /** @throws {UnreadableFile} */
  read(): Buffer
}

const Signature = { local: 0x04034b50, central: 0x02014b50, end: 0x06054b50, locator64: 0x07064b50 } as const
const Method = { stored: 0, deflated: 8 } as const
const Extra = { zip64: 0x0001, unicodePath: 0x7075 } as const
const ENCRYPTED_FLAG = 1
const LOCAL_HEADER_BYTES = 30
const CENTRAL_HEADER_BYTES = 46
const END_BYTES = 22
const LOCATOR_BYTES = 20
const END64_BYTES = 56
const COMMENT_BYTES_MAX = 0xffff
const DIRECTORY_BYTES_MAX = 16 * 2 ** 20
/** A 32-bit field with this value stands for a field of the ZIP64 extension. */
const IN_ZIP64 = 0xffffffff

/** An entry of the central directory. */
interface Header {
  readonly name: string
  readonly flags: number
  readonly method: number
  readonly crc: number
  readonly size: number
  readonly compressedSize: number
  readonly position: number
}

export function isZip(source: ByteSource): boolean {
  const start = source.read(0, 4)
  return start.length === 4 && (start.readUInt32LE() === Signature.local || start.readUInt32LE() === Signature.end)
}

/** The files of an archive, without its folders. @throws {UnreadableFile} */
export function zipEntriesOf(source: ByteSource): readonly ZipEntry[] {
  const directory = directoryOf(source)
  const entries: ZipEntry[] = []
  for (let at = 0; at < directory.length; ) {
    const fixed = part(directory, at, CENTRAL_HEADER_BYTES)
    check(fixed.readUInt32LE() === Signature.central)
    const name = part(directory, at + fixed.length, fixed.readUInt16LE(28))
    const extra = part(directory, at + fixed.length + name.length, fixed.readUInt16LE(30))
    at += fixed.length + name.length + extra.length + fixed.readUInt16LE(32)
    const header = headerOf(fixed, name, extraFieldsIn(extra))
    if (header.name.endsWith('/')) continue
    entries.push({ name: header.name, size: header.size, read: () => contentOf(source, header) })
  }
  return entries
}

function directoryOf(source: ByteSource): Buffer {
  const tailBytes = Math.min(source.size, LOCATOR_BYTES + END_BYTES + COMMENT_BYTES_MAX)
  const tail = readExactly(source, source.size - tailBytes, tailBytes)
  const at = tail.lastIndexOf('PK\x05\x06', -END_BYTES, 'latin1')
  const end = part(tail, at, END_BYTES)
  let [length, position] = [end.readUInt32LE(12), end.readUInt32LE(16)]
  if (at >= LOCATOR_BYTES && tail.readUInt32LE(at - LOCATOR_BYTES) === Signature.locator64) {
    const end64 = readExactly(source, uint64(tail, at - LOCATOR_BYTES + 8), END64_BYTES)
    length = uint64(end64, 40)
    position = uint64(end64, 48)
  }
  if (length > DIRECTORY_BYTES_MAX) throw new UnreadableFile(problems.tooManyEntries)
  return readExactly(source, position, length)
}

function headerOf(fixed: Buffer, name: Buffer, extra: ReadonlyMap<number, Buffer>): Header {
  let next = 0
  // The extension has only the fields that need it, in this order.
  const [size, compressedSize, position] = [24, 20, 42].map((at) => {
    const value = fixed.readUInt32LE(at)
    return value === IN_ZIP64 ? uint64(extra.get(Extra.zip64) ?? Buffer.alloc(0), 8 * next++) : value
  }) as [number, number, number]
  // [version u8][CRC of the other name u32][name in UTF-8]
  const unicodeName = extra.get(Extra.unicodePath)?.subarray(5)
  return {
    name: decodeFileName(unicodeName?.length ? unicodeName : name).replaceAll('\\', '/'),
    flags: fixed.readUInt16LE(8),
    method: fixed.readUInt16LE(10),
    crc: fixed.readUInt32LE(16),
    size,
    compressedSize,
    position,
  }
}

/** `[id u16][length u16][data]`, repeated. */
function extraFieldsIn(extra: Buffer): ReadonlyMap<number, Buffer> {
  const fields = new Map<number, Buffer>()
  for (let at = 0; at + 4 <= extra.length; at += 4 + extra.readUInt16LE(at + 2)) {
    fields.set(extra.readUInt16LE(at), extra.subarray(at + 4, at + 4 + extra.readUInt16LE(at + 2)))
  }
  return fields
}

function contentOf(source: ByteSource, { flags, method, crc, size, compressedSize, position }: Header): Buffer {
  if ((flags & ENCRYPTED_FLAG) !== 0) throw new UnreadableFile(problems.encrypted)
  if (method !== Method.stored && method !== Method.deflated) throw new UnreadableFile(problems.otherArchive)
  // Deflate adds only a few bytes per block, so this bounds the read by the size that the caller has accepted.
  check(compressedSize <= 2 * size + 1024)
  const local = readExactly(source, position, LOCAL_HEADER_BYTES)
  check(local.readUInt32LE() === Signature.local)
  const start = position + local.length + local.readUInt16LE(26) + local.readUInt16LE(28)
  const stored = readExactly(source, start, compressedSize)
  const content = method === Method.stored || size === 0 ? stored.subarray(0, size) : inflate(stored, size)
  check(content.length === size && crc32(content) === crc)
  return content
}

function inflate(compressed: Buffer, size: number): Buffer {
  try {
    return inflateRawSync(compressed, { maxOutputLength: size })
  } catch (cause) {
    throw new UnreadableFile(problems.damagedZip, { cause })
  }
}

function readExactly(source: ByteSource, position: number, length: number): Buffer {
  check(position + length <= source.size)
  return part(source.read(position, length), 0, length)
}

function part(bytes: Buffer, at: number, length: number): Buffer {
  check(at >= 0 && at + length <= bytes.length)
  return bytes.subarray(at, at + length)
}

/** Values beyond 2^53 lose precision, but then fail the comparison with the file's size. */
function uint64(bytes: Buffer, at: number): number {
  return Number(part(bytes, at, 8).readBigUInt64LE())
}

function check(isIntact: boolean): void {
  if (!isIntact) throw new UnreadableFile(problems.damagedZip)
}
