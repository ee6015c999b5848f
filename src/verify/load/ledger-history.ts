/**
 * Turns a ledger into a history for the checker.
 *
 * A history of millions of records would not fit into memory, and most of it would say the same. Between two
 * boundaries of runs, all records were sent, acknowledged and read alike, so the checker finds the same for each of
 * them. The history therefore has only the records at the boundaries, and each stands for those up to the next one.
 */

import { History } from '../../workloads/history/history.ts'
import type { Operation, PolledRecord } from '../../workloads/history/operation.ts'
import { countWhile } from '../../world/binary-search.ts'
import type { Ledger, Run } from './ledger.ts'

/** The key of the partition in the history. */
export const KEY = 'the partition'

/** Each round follows one more step from a record to an offset that it shares with another record. */
const ROUNDS_MAX = 8

/** The numbers of the records that stand for all others, ascending. */
export function representatives({ acknowledged, failed, unknown, delivered, stored }: Ledger): readonly number[] {
  const placed = [...acknowledged.list, ...delivered.list, ...stored.list]
  const edges = (first: number, count: number) => [first, first + count - 1, first + count]
  const numbers = new Set([...placed, ...failed.list, ...unknown.list].flatMap((run) => edges(run.number, run.count)))
  const offsets = new Set(placed.flatMap((run) => edges(run.offset, run.count)))
  for (let round = 0, size = 0; round < ROUNDS_MAX && size < offsets.size; round++) {
    size = offsets.size
    const byOffset = sorted(offsets)
    for (const run of placed) {
      for (const offset of within(byOffset, run.offset, run.count)) numbers.add(run.number + offset - run.offset)
    }
    const byNumber = sorted(numbers)
    for (const run of placed) for (const { offset } of recordsOf(run, byNumber)) offsets.add(offset)
  }
  return sorted(numbers)
}

/** A record of a history. Its value is its number. */
export interface Placed extends PolledRecord {
  readonly value: number
}

/** The records of the run that are among the ascending `numbers`. */
export function recordsOf(run: Run, numbers: readonly number[]): readonly Placed[] {
  return within(numbers, run.number, run.count).map((value) => ({
    key: KEY,
    value,
    offset: run.offset + value - run.number,
  }))
}

export interface Selection {
  /** The records to include, ascending. */
  readonly numbers: readonly number[]
  /** The runs that each consumer received, from the start of the log. */
  readonly consumers: readonly (readonly Run[])[]
  /** Whether an acknowledgement counts. If not, the outcome of that send is unknown. */
  readonly trusts: (acknowledged: Placed) => boolean
}

/**
 * The history of the selected records. Every send is declared idempotent with acks=all, so that the checker reports
 * what weaker settings allow too.
 */
export function historyOf(ledger: Ledger, { numbers, consumers, trusts }: Selection): readonly Operation[] {
  const history = new History({ concurrency: 1, nowUs: () => 0 })
  const selected = (runs: readonly Run[]) => runs.flatMap((run) => recordsOf(run, numbers))
  let process = 0
  const send = (records: readonly Placed[]) => {
    const value = records.map((record) => ({ key: KEY, value: record.value }))
    return history.invoke(process++, 'send', { value, acks: 'all', idempotent: true })
  }
  const acknowledged = selected(ledger.acknowledged.list)
  const trusted = acknowledged.filter(trusts)
  history.ok(send(trusted), trusted)
  history.fail(send(selected(ledger.failed.list)), 'refused')
  // A send with an unknown outcome may take effect at any later time, so each has a process of its own.
  for (const record of [...selected(ledger.unknown.list), ...acknowledged.filter((each) => !trusts(each))]) {
    history.info(send([record]), 'unknown')
  }
  for (const runs of consumers) {
    const consumer = process++
    history.ok(history.invoke(consumer, 'assign', { value: [KEY], seekTo: 'beginning' }))
    for (const run of runs) history.ok(history.invoke(consumer, 'poll', { value: [] }), recordsOf(run, numbers))
  }
  return history.operations
}

function sorted(numbers: ReadonlySet<number>): readonly number[] {
  return [...numbers].sort((left, right) => left - right)
}

/** The elements in `[first, first + count)`. */
function within(ascending: readonly number[], first: number, count: number): readonly number[] {
  const countBelow = (bound: number): number => countWhile(ascending, (each) => each < bound)
  return ascending.slice(countBelow(first), countBelow(first + count))
}
