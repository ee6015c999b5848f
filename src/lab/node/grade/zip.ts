/**
 * Reads zip archives with zip.js, and adds what it leaves to its caller: bounds, and names in Korean encodings.
 * It writes nothing to disk, and inflates no entry beyond its declared size.
 */

import { type FileEntry, Reader, WARNING_TRAILING_CENTRAL_DIRECTORY_DATA, ZipReader } from '@zip.js/zip.js'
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

const Signature = { local: 'PK\x03\x04', end: 'PK\x05\x06' } as const
const DIRECTORY_BYTES_MAX = 16 * 2 ** 20
const DEFLATE = 8

export function isZip(source: ByteSource): boolean {
  const start = source.read(0, 4).toString()
  return start === Signature.local || start === Signature.end
}

/** The files of an archive, without its folders. @throws {UnreadableFile} */
export function zipEntriesOf(source: ByteSource): Promise<readonly ZipEntry[]> {
  return entriesOf(source).catch(throwUnreadable)
}

async function entriesOf(source: ByteSource): Promise<readonly ZipEntry[]> {
  // Names are only labels here, so none is unsafe.
  const zip = new ZipReader(new SourceReader(source), { filenameValidation: 'tolerant', decodeText: decodeFileName })
  const entries = await zip.getEntries()
  // If the declared number of entries is too low, submissions would be lost silently.
  check(!zip.warnings?.some(({ reason }) => reason === WARNING_TRAILING_CENTRAL_DIRECTORY_DATA))
  return entries.flatMap((entry) => {
    const name = entry.filename.normalize('NFC').replaceAll('\\', '/')
    if (/[/\\]$/.test(decodeFileName(entry.rawFilename)) || (entry.directory && entry.uncompressedSize === 0)) return []
    if (entry.directory) throw new UnreadableFile(problems.damagedZip)
    return { name, size: entry.uncompressedSize, read: () => contentOf(entry).catch(throwUnreadable) }
  })
}

class SourceReader extends Reader<ByteSource> {
  readonly #source: ByteSource

  constructor(source: ByteSource) {
    super(source)
    this.#source = source
    this.size = source.size
  }

  /** The directory is read in one piece, and contents in small ones. */
  override async readUint8Array(position: number, length: number): Promise<Uint8Array> {
    const available = Math.min(length, this.size - position)
    check(position >= 0 && available >= 0)
    if (available > DIRECTORY_BYTES_MAX) throw new UnreadableFile(problems.tooManyEntries)
    return new Uint8Array(this.#source.read(position, available))
  }
}

async function contentOf(entry: FileEntry): Promise<Buffer> {
  if (entry.encrypted) throw new UnreadableFile(problems.encrypted)
  if (![0, DEFLATE].includes(entry.compressionMethod)) throw new UnreadableFile(problems.otherArchive)
  // Deflate adds only a few bytes per block, so this bounds the read by the size that the caller has accepted.
  check(entry.compressedSize <= 2 * entry.uncompressedSize + 1024)
  return Buffer.from(await entry.arrayBuffer({ checkCrc32: true, checkLocalDirectory: false, useWebWorkers: false }))
}

/** An error of zip.js means that the archive is damaged. One of the operating system does not. */
function throwUnreadable(cause: Error): never {
  throw cause instanceof UnreadableFile || 'syscall' in cause
    ? cause
    : new UnreadableFile(problems.damagedZip, { cause })
}

function check(isIntact: boolean): void {
  if (!isIntact) throw new UnreadableFile(problems.damagedZip)
}
