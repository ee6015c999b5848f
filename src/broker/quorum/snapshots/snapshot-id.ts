/**
 * Snapshot ids and file names. An id is an end offset and the epoch of the last covered record.
 *
 * A complete file is named like `00000000000000000042-0000000007.checkpoint`. It has the suffix `.part` while it is
 * written, with `-download` before `.checkpoint` if it comes from another node, and `.deleted` once it is obsolete.
 * KIP-630.
 */

export interface SnapshotId {
  /** Exclusive: the snapshot covers `[0, endOffset)`, and the log continues at `endOffset`. */
  readonly endOffset: number
  /** The epoch of the last covered record. */
  readonly epoch: number
}

/** The snapshot that formatting may write. It covers no records of the log. */
export const INITIAL_SNAPSHOT: SnapshotId = { endOffset: 0, epoch: 0 }

const PART = '.part'
const DELETED = '.deleted'

/** The offset has twenty digits and the epoch ten. */
export function snapshotFileName({ endOffset, epoch }: SnapshotId): string {
  return `${String(endOffset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`
}

/** The temporary name of a file that is being written. */
export function partName(name: string): string {
  return `${name}${PART}`
}

/**
 * The temporary name of a download. It differs from `partName`, because this node may take a snapshot with the same id
 * while the download is running.
 */
export function downloadName(name: string): string {
  return partName(name.replace(/\.checkpoint$/, '-download.checkpoint'))
}

/** Parses the name of a complete snapshot. Returns undefined for other files. */
export function parseSnapshotFileName(name: string): SnapshotId | undefined {
  const match = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name)
  if (match === null) return undefined
  const id = { endOffset: Number(match[1]), epoch: Number(match[2]) }
  return Number.isSafeInteger(id.endOffset) && id.epoch < 2 ** 31 ? id : undefined
}

/** Whether a file is a leftover from writing or deleting a snapshot, by samsa or by Kafka. */
export function isSnapshotLeftover(name: string): boolean {
  return name.endsWith(`.checkpoint${DELETED}`) || name.endsWith(`.checkpoint${PART}`)
}

/** Returns a negative number if `a` is older than `b`. */
export function compareSnapshots(a: SnapshotId, b: SnapshotId): number {
  return a.endOffset - b.endOffset || a.epoch - b.epoch
}
