/** Reads and searches, which run beside whatever else happens to the log. */

import { type LogRead, segmentOf } from '../../../broker/log/segments/log-read.ts'
import { batchLastOffset } from '../../../protocol/record-batch.ts'
import { Chooser } from '../../../sim/draws/chooser.ts'
import { Batch, sameBatch } from '../../../sim/facts/batch.ts'
import { segmentsOn } from '../../../sim/facts/log-files.ts'
import { queryLog } from '../../../sim/faults/backup/log-queries.ts'
import { batchesOf } from '../../../sim/faults/backup/metadata-batches.ts'
import { checkQueries } from '../../../sim/invariants/disk/restored/queries.ts'
import { readCommitted } from '../../../sim/invariants/transactions/read-committed.ts'
import type { FactOf } from '../../../sim/model/facts.ts'
import { offsetRange } from '../../../sim/story/narration.ts'
import { BufferPool } from '../../../world/buffer-pool.ts'
import type { DiskError } from '../../../world/disk.ts'
import { lastOf } from '../../harness/present.ts'
import { ensure } from '../../harness/property.ts'
import { ensureOutcome, onLog, type Run, type Target } from '../log-command.ts'
import { checkError, slowRead, watch } from '../running-reads.ts'

/** The results are exact unless the log changes in the meantime. */
const startQueries = onLog('changes', (target, step) => {
  const { log, replica } = target
  const { process } = target.machine
  step.say('clients fetch, and look up offsets by timestamp, at the boundaries of batches')
  const { startOffset, endOffset } = log
  const isUntouched = watch(target)
  const choose = new Chooser((purpose, _ordinal, below) => (purpose === 'deletes' ? 1 : step.integer(0, below - 1)))
  const batches = replica.batchesOnDisk().map(({ bytes }) => bytes)
  process.whenSettled(
    'a query',
    queryLog(process.world, log, batches, choose),
    (queries) => {
      if (!isUntouched() || log.endOffset !== endOffset) return
      const hasReadFailed = replica.node.hasDiskFailed
      ensureOutcome(
        checkQueries({ queries, startOffset, hasReadFailed }, segmentsOn(replica.node.disk(), replica.name)),
      )
    },
    (error) => checkError(target, error, isUntouched()),
  )
})

export const query: Run = async (machine, step) => {
  await startQueries(machine, step)
  await machine.pass(1)
}

export const fetch = onLog('reads', (target, step) => {
  const { held, log } = target
  const upTo = log.lastStableOffset(held.highWatermark)
  if (upTo <= log.startOffset) return
  const offset = step.pickIfAny(abortedBelow(target, upTo))?.firstOffset ?? step.integer(log.startOffset, upTo - 1)
  const delayMs = step.pick([0, 20, 100, 200])
  step.say(
    `a read_committed consumer fetches ${offsetRange(offset, upTo)}${delayMs > 0 ? `, and the disk takes ${delayMs} ms` : ''}`,
  )
  if (delayMs > 0) slowRead(target, delayMs, step.integer(0, 1))
  fetchCommitted(target, { offset, upTo, maxBytes: step.pick([1000, 1]) })
})

/** An aborted transaction has only its first batch in each of these fetches, as their last one. */
export const fetchToAborted = onLog('reads', (target, step) => {
  const { held, log, replica } = target
  for (const { firstOffset } of abortedBelow(target, log.lastStableOffset(held.highWatermark)).slice(-4)) {
    const upTo = replica.batchAt(firstOffset)!.header.lastOffset + 1
    const offset = Math.max(
      log.startOffset,
      segmentOf(log.segments, firstOffset).baseOffset,
      firstOffset - step.pick([0, 1, 4]),
    )
    step.say(`a read_committed consumer fetches ${offsetRange(offset, upTo)}`)
    fetchCommitted(target, { offset, upTo, maxBytes: 10_000 })
  }
})

/** A follower reads uncommitted batches, which may be truncated and replaced before the disk has responded. */
export const fetchAsFollower = onLog('changes', (target, step) => {
  const { machine, held, log, replica } = target
  const offset = step.pickIfAny(replica.batchesFrom(held.highWatermark))?.header.baseOffset
  if (offset === undefined || offset < log.startOffset) return
  const upTo = log.endOffset
  step.say(`a follower fetches ${offsetRange(offset, upTo)}, and the disk takes 100 ms`)
  slowRead(target, 100, Number(step.oneIn(3)))
  const isUntouched = watch(target)
  const { cuts } = log
  const onRead = machine.process.once('a read', (error: DiskError | undefined, records: Uint8Array) => {
    if (error !== undefined) checkError(target, error, isUntouched())
    // After a truncation, the follower's leader epoch is outdated, and it ignores the batches.
    else if (log.cuts === cuts && !held.isTruncating && held.role !== 'none' && offset >= log.startOffset)
      checkRecords(target, records, offset, upTo)
  })
  const buffers = new BufferPool({ idleBytesMax: 0 })
  log.read({ offset, upTo, maxBytes: step.pick([1000, 1]), atLeastOne: true, buffers }, onRead)
})

function abortedBelow({ log, replica }: Target, upTo: number) {
  const from = Math.max(log.startOffset, log.cleanedTo)
  return replica.transactions.filter(
    ({ isAborted, firstOffset }) => isAborted && firstOffset >= from && firstOffset < upTo,
  )
}

/** A fetch of committed records, as a broker serves it: the records first, and then their aborted transactions. */
function fetchCommitted(target: Target, read: Pick<LogRead, 'offset' | 'upTo' | 'maxBytes'>): void {
  const { machine, held, log, replica } = target
  const { offset, upTo } = read
  const isUntouched = watch(target)
  const isRewritten = log.watchRewrites(offset)
  const hasEnded = (error: DiskError | undefined) => {
    if (error !== undefined) checkError(target, error, isUntouched())
    return error !== undefined || held.role === 'none' || offset < log.startOffset || replica.awaitsCut
  }
  const onRead = machine.process.once('a read', (error: DiskError | undefined, records: Uint8Array) => {
    if (hasEnded(error)) return
    checkRecords(target, records, offset, upTo)
    if (records.length === 0) return
    log.abortedTransactions(
      offset,
      batchLastOffset(lastOf(batchesOf(records)), 0) + 1,
      machine.process.once('a search', (error, aborted) => {
        if (hasEnded(error)) return
        if (isRewritten())
          return ensure(
            !isUntouched(),
            'the fetch is repeated because of a rewritten segment, but the log is unchanged',
          )
        const fact = { replica, records, aborted } as Partial<FactOf<'Fetched'>> as FactOf<'Fetched'>
        ensureOutcome(readCommitted.on.Fetched!(undefined, fact, machine.model) ?? undefined)
      }),
    )
  })
  log.read({ atLeastOne: true, ...read }, onRead)
}

/** Whatever has happened during the read, it returns appended batches of its range, and skips none that still exists. */
function checkRecords({ replica }: Target, records: Uint8Array, offset: number, upTo: number): void {
  const batches = batchesOf(records).map((bytes) => new Batch(bytes))
  for (const { header, bytes } of batches) {
    const isInRange = header.lastOffset >= offset && header.lastOffset < upTo
    ensure(isInRange, `a read of ${offsetRange(offset, upTo)} returns offset ${header.lastOffset}`)
    ensure(
      sameBatch(bytes, replica.batchAt(header.baseOffset)!.bytes),
      `a read returns other records at offset ${header.baseOffset} than were appended there`,
    )
  }
  const first = replica.isSwapping ? undefined : replica.batchesOnDisk(offset)[0]?.header
  ensure(
    (first?.lastOffset ?? upTo) >= (batches[0]?.header.lastOffset ?? upTo),
    `a read skips offset ${first?.lastOffset}`,
  )
}
