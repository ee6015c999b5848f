/** Reads and searches, which run beside whatever else happens to the log. */

import { Chooser } from '../../../sim/draws/chooser.ts'
import { Batch, sameBatch } from '../../../sim/facts/batch.ts'
import { segmentsOn } from '../../../sim/facts/log-files.ts'
import { queryLog } from '../../../sim/faults/backup/log-queries.ts'
import { batchesOf } from '../../../sim/faults/backup/metadata-batches.ts'
import { checkQueries } from '../../../sim/invariants/disk/restored/queries.ts'
import { readCommitted } from '../../../sim/invariants/transactions/read-committed.ts'
import type { FactOf } from '../../../sim/model/facts.ts'
import { offsetRange } from '../../../sim/story/narration.ts'
import type { DiskError } from '../../../world/disk.ts'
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

/** A fetch of committed records, as a broker serves it: the records first, and then their aborted transactions. */
export const fetch = onLog('reads', (target, step) => {
  const { machine, held, log, replica } = target
  const upTo = log.lastStableOffset(held.highWatermark)
  if (upTo <= log.startOffset) return
  const aborted = step.pick(
    replica.transactions.filter(
      ({ isAborted, firstOffset }) =>
        isAborted && firstOffset >= Math.max(log.startOffset, log.cleanedTo) && firstOffset < upTo,
    ),
  )
  const offset = aborted?.firstOffset ?? step.integer(log.startOffset, upTo - 1)
  const delayMs = step.pick([0, 20, 100, 200])!
  step.say(
    `a read_committed consumer fetches ${offsetRange(offset, upTo)}${delayMs > 0 ? `, and the disk takes ${delayMs} ms` : ''}`,
  )
  if (delayMs > 0) slowRead(target, delayMs)
  const isUntouched = watch(target)
  const isRewritten = log.watchRewrites(offset)
  const hasEnded = (error: DiskError | undefined) => {
    if (error !== undefined) checkError(target, error, isUntouched())
    return error !== undefined || held.role === 'none' || offset < log.startOffset
  }
  const onRead = machine.process.once('a read', (error: DiskError | undefined, records: Uint8Array) => {
    if (hasEnded(error)) return
    checkRecords(target, records, offset, upTo)
    log.abortedTransactions(
      offset,
      upTo,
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
  log.read({ offset, upTo, maxBytes: step.pick([1000, 1])!, atLeastOne: true }, onRead)
})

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
