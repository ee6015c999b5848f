import type { TransactionEntry } from '../../../broker/log/segments/transaction-index.ts'
import type { Batch } from '../../facts/batch.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { type DiskSegment, segmentsOn } from '../../facts/log-files.ts'
import { type LoggedTransaction, Producers } from '../../model/nodes/producers.ts'
import { checkEach, innerCheck } from '../invariant.ts'
import { indexFile, int64At } from './derived-files.ts'

const ENTRY_BYTES = 34

/** A wrong entry shows in a response only if a consumer reads that range from that replica. */
export const transactionIndexes = innerCheck('S20 transaction indexes are true', {
  statement:
    "A segment's transaction index lists exactly the transactions that its markers abort, each with its first offset and the last stable offset.",
  source: 'KIP-98',
  scope: 'node',
  LogInspected(_, { replica, disk, fromOffset }) {
    if (replica.isTruncated || replica.transactions.length === 0) return undefined
    const segments = segmentsOn(disk, replica.name)
    const log = storedTransactions(segments)
    return checkEach(segments, (segment) =>
      segment.baseOffset < fromOffset ? undefined : checkTransactionIndex(disk, replica.name, segment, log),
    )
  },
})

/** What the segments of a log say about its transactions. */
export interface StoredTransactions {
  readonly producers: Producers
  /** No record is missing. Otherwise a transaction may have begun earlier, or have no records left. */
  readonly isWhole: boolean
}

export function storedTransactions(segments: readonly DiskSegment[]): StoredTransactions {
  const batches: readonly Batch[] = segments.flatMap((segment) => segment.batches)
  const recordCount = batches.reduce((sum, { header }) => sum + header.recordCount, 0)
  const producers = new Producers(() => 0)
  for (const batch of batches) producers.add(batch)
  const isWhole = segments[0]?.baseOffset === 0 && recordCount === (batches.at(-1)?.header.lastOffset ?? -1) + 1
  return { producers, isWhole }
}

export function checkTransactionIndex(disk: DiskView, name: string, segment: DiskSegment, log: StoredTransactions) {
  const { baseOffset, batches } = segment
  const index = `the transaction index of segment ${baseOffset} of ${name}`
  const entries = entriesOf(indexFile(disk, name, baseOffset, 'txnindex'))
  if (entries === undefined) return { message: `${index} ends within an entry`, offset: baseOffset }
  const endOffset = (batches.at(-1)?.header.lastOffset ?? -1) + 1
  const aborts = log.producers.transactions.flatMap(({ isAborted, markerOffset }) => (isAborted ? markerOffset : []))
  const listed = new Set(entries.map(({ lastOffset }) => lastOffset))
  const missing = aborts.find((offset) => offset >= baseOffset && offset < endOffset && !listed.has(offset))
  if (missing !== undefined) return { message: `${index} lacks the abort at ${missing}`, offset: missing }
  return checkEach(entries.entries(), ([at, entry]) => {
    const { producerId, firstOffset, lastOffset: offset, lastStableOffset } = entry
    const isInOrder = offset > (entries[at - 1]?.lastOffset ?? baseOffset - 1) && offset < endOffset
    const problem = isInOrder ? entryProblem(entry, log) : 'that is out of order'
    const says = `producer ${producerId} aborted offsets ${firstOffset} to ${offset} with the last stable offset ${lastStableOffset}`
    return problem === undefined || { message: `${index} says that ${says}, but ${problem}`, offset }
  })
}

function entryProblem(entry: TransactionEntry, { producers, isWhole }: StoredTransactions): string | undefined {
  const { producerId, firstOffset, lastOffset, lastStableOffset } = entry
  const { markers = [], transactions = [] } = producers.get(producerId) ?? {}
  const markerAt = markers.findIndex(({ header }) => header.baseOffset === lastOffset)
  const aborted = transactions.find(({ markerOffset }) => markerOffset === lastOffset)
  if (markerAt < 0 || aborted?.isAborted === false || (isWhole && aborted === undefined))
    return 'no transaction is aborted there'
  const earliest = (markers[markerAt - 1]?.header.baseOffset ?? -1) + 1
  const latest = aborted?.firstOffset ?? lastOffset
  if (firstOffset > latest || firstOffset < (isWhole ? latest : earliest)) return `its first record is at ${latest}`
  const isOpenThere = (other: LoggedTransaction) => other.firstOffset < lastOffset && other.markerOffset > lastOffset
  const stableEnd = producers.transactions.find(isOpenThere)?.firstOffset ?? lastOffset + 1
  return lastStableOffset > stableEnd || (isWhole && lastStableOffset < stableEnd) ? `that was ${stableEnd}` : undefined
}

/** Returns undefined if the file ends within an entry. */
function entriesOf(view: DataView | undefined): readonly TransactionEntry[] | undefined {
  if (view === undefined) return []
  if (view.byteLength % ENTRY_BYTES !== 0) return undefined
  return Array.from({ length: view.byteLength / ENTRY_BYTES }, (_, index) => {
    const field = (at: number) => int64At(view, index * ENTRY_BYTES + at)
    return { producerId: field(2), firstOffset: field(10), lastOffset: field(18), lastStableOffset: field(26) }
  })
}
