/**
 * The error for an unusable snapshot. It is an operating failure, because the bytes came from a disk or another node.
 *
 * - `TORN`: it ends before its footer. Only complete files get their final name, so the disk lost data.
 * - `CORRUPT`: a checksum does not match.
 * - `MALFORMED`: the checksums match, but the header is missing, the offsets have gaps, or data follows the footer.
 * - `UNKNOWN_RECORD`: a record has an unknown type or version.
 * - `UNSUPPORTED`: the snapshot uses a known feature that samsa does not support.
 */

export type SnapshotErrorCode = 'TORN' | 'CORRUPT' | 'MALFORMED' | 'UNKNOWN_RECORD' | 'UNSUPPORTED'

export class SnapshotError extends Error {
  override readonly name = 'SnapshotError'
  readonly code: SnapshotErrorCode
  readonly path: string
  /** The problem, without the advice. */
  readonly problem: string

  constructor(code: SnapshotErrorCode, path: string, problem: string) {
    super(`${path} cannot be used: ${problem}; ${advice[code]}`)
    this.code = code
    this.path = path
    this.problem = problem
  }
}

const restore = 'restore the file, or see "Damaged metadata" in docs/running/recovery.md'

const advice: Readonly<Record<SnapshotErrorCode, string>> = Object.freeze({
  TORN: restore,
  CORRUPT: restore,
  MALFORMED: 'is it a snapshot of the metadata log?',
  UNKNOWN_RECORD: 'was it written by a newer version?',
  UNSUPPORTED: 'start the program that wrote it, or a version of this one that supports it',
})
