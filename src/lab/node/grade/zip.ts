/**
 * Reads zip archives with yauzl, and adds what it leaves to its caller: bounds, checksums and names in Korean encodings.
 * It writes nothing to disk, and inflates no entry beyond its declared size.
 */

import { callbackify } from 'node:util'
import { crc32, inflateRawSync } from 'node:zlib'
import { type Entry, fromRandomAccessReaderPromise, RandomAccessReader, type ZipFile } from 'yauzl'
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
  read(): Promise<Buffer>
}

const Signature = { local: 'PK\x03\x04', central: 'PK\x01\x02', end: 'PK\x05\x06' } as const
const UNICODE_PATH = 0x7075
const END_BYTES = 22
const COMMENT_BYTES_MAX = 0xffff
const DIRECTORY_BYTES_MAX = 16 * 2 ** 20

export function isZip(source: ByteSource): boolean {
  const start = source.read(0, 4).toString()
  return start === Signature.local || start === Signature.end
}

/** The files of an archive, without its folders. @throws {UnreadableFile} */
export function zipEntriesOf(source: ByteSource): Promise<readonly ZipEntry[]> {
  return entriesOf(source).catch(throwUnreadable)
}

async function entriesOf(source: ByteSource): Promise<readonly ZipEntry[]> {
  const options = { autoClose: false, decodeStrings: false, validateEntrySizes: false }
  const zip = await fromRandomAccessReaderPromise(readerOf(source), archiveBytesOf(source), options)
  const position = () => Number(zip.readEntryCursor)
  const positionMax = position() + DIRECTORY_BYTES_MAX
  const entries: ZipEntry[] = []
  for await (const entry of zip.eachEntry()) {
    if (position() > positionMax) throw new UnreadableFile(problems.tooManyEntries)
    // [version u8][CRC of the other name u32][name in UTF-8]
    const unicodeName = entry.extraFields.find(({ id }) => id === UNICODE_PATH)?.data.subarray(5)
    const name = decodeFileName(unicodeName?.length ? unicodeName : entry.fileNameRaw).replaceAll('\\', '/')
    const read = () => contentOf(source, zip, entry).catch(throwUnreadable)
    if (!name.endsWith('/')) entries.push({ name, size: entry.uncompressedSize, read })
  }
  // If the declared number of entries is too low, submissions would be lost silently.
  check(source.read(position(), 4).toString() !== Signature.central)
  return entries
}

function readerOf(source: ByteSource): RandomAccessReader {
  const reader = new (class extends RandomAccessReader {})()
  reader.read = callbackify(async (target: Buffer, offset: number, length: number, position: number) => {
    check(position + length <= source.size)
    return source.read(position, length).copy(target, offset)
  })
  return reader
}

/** Some programs and web servers append padding or a line break to an archive, which yauzl would reject. */
function archiveBytesOf(source: ByteSource): number {
  const start = Math.max(0, source.size - END_BYTES - COMMENT_BYTES_MAX)
  const tail = source.read(start, source.size - start)
  const at = tail.lastIndexOf(Signature.end, -END_BYTES)
  check(at >= 0)
  const commentBytes = tail.readUInt16LE(at + END_BYTES - 2)
  return start + at + END_BYTES + commentBytes
}

async function contentOf(source: ByteSource, zip: ZipFile, entry: Entry): Promise<Buffer> {
  const { compressedSize, uncompressedSize: size } = entry
  if (entry.isEncrypted()) throw new UnreadableFile(problems.encrypted)
  if (!entry.canDecodeFileData()) throw new UnreadableFile(problems.otherArchive)
  // Deflate adds only a few bytes per block, so this bounds the read by the size that the caller has accepted.
  check(compressedSize <= 2 * size + 1024)
  const { fileDataStart } = await zip.readLocalFileHeaderPromise(entry, { minimal: true })
  const stored = source.read(fileDataStart, compressedSize)
  const isDeflated = entry.isCompressed() && size > 0
  const content = isDeflated ? inflateRawSync(stored, { maxOutputLength: size }) : stored.subarray(0, size)
  check(content.length === size && crc32(content) === entry.crc32)
  return content
}

/** An error of yauzl or zlib means that the archive is damaged. One of the operating system does not. */
function throwUnreadable(cause: Error): never {
  throw cause instanceof UnreadableFile || 'syscall' in cause
    ? cause
    : new UnreadableFile(problems.damagedZip, { cause })
}

function check(isIntact: boolean): void {
  if (!isIntact) throw new UnreadableFile(problems.damagedZip)
}
