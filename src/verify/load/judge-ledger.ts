/**
 * Judges the ledger of a partition with the checker, and counts the records that are affected.
 *
 * One lost suffix makes the checker report reused offsets, sends out of order and skips as well. An operator needs the
 * cause, so the checker runs three times:
 *
 *   1. Acknowledgements against the final read: what is lost, even if a consumer has received it before.
 *   2. The final read alone: what is stored twice.
 *   3. Everything except the lost records: what is out of order, and all other anomalies.
 */

import type { Anomaly, Finding } from '../../workloads/checker/anomalies.ts'
import { checkHistory } from '../../workloads/checker/check-history.ts'
import { Removals } from '../../workloads/checker/removals.ts'
import { FOREIGN, type Ledger, type Run } from './ledger.ts'
import { historyOf, KEY, type Placed, recordsOf, representatives, type Selection } from './ledger-history.ts'

/** Consecutive records of a partition with the same anomaly. */
export interface Damage {
  /** `lost-after-read`: a consumer had received the lost records. Other anomalies have the checker's names. */
  readonly kind: 'lost' | 'lost-after-read' | 'duplicated' | 'reordered' | Anomaly
  /** The offset of the first record: the acknowledged one if it is lost, that of the last copy if it is duplicated. */
  readonly offset: number
  readonly count: number
  /** About when the first record was sent, in ms since the start of the run. Null if nobody sent it. */
  readonly sentAtMs: number | null
}

export interface JudgeOptions {
  readonly acks: 1 | 'all'
  /** Whether the final read reached the end of the log. */
  readonly isReadToTheEnd: boolean
  /** The log start offset after the final read. */
  readonly logStartOffset: number
}

/** One record that stands for `count` records. */
interface Affected extends Pick<Damage, 'kind' | 'offset' | 'count'> {
  readonly number: number
}

/** Returns the damage in the order of the three passes. `numbers` are the records that the checker sees. */
export function judgeLedger(
  ledger: Ledger,
  { acks, isReadToTheEnd, logStartOffset }: JudgeOptions,
  numbers = representatives(ledger),
): readonly Damage[] {
  const { delivered, stored } = ledger
  const removals = new Removals([], { deletedBelow: new Map([[KEY, logStartOffset]]) })
  const options = { readToTheEnd: isReadToTheEnd, removals }
  const check = (selection: Selection) => checkHistory(historyOf(ledger, selection), options)
  const weights = new Map(numbers.map((number, index) => [number, (numbers[index + 1] ?? number + 1) - number]))
  const affected = (kind: Damage['kind'], number: number, offset: number): Affected => ({
    kind,
    number,
    offset,
    count: weights.get(number)!,
  })
  const selected = (runs: readonly Run[]) => runs.flatMap((run) => recordsOf(run, numbers))

  const wasDelivered = new Set(selected(delivered.list).map(({ value }) => value))
  const lost = check({ numbers, consumers: [stored.list], trusts: () => true })
    .filter(isLoss)
    .flatMap(({ values, offsets }) => (values as number[]).map((number, index) => [number, offsets[index]!] as const))
    .map(([number, offset]) => affected(wasDelivered.has(number) ? 'lost-after-read' : 'lost', number, offset))

  const duplicated = check({ numbers, consumers: [stored.list], trusts: () => false })
    .filter(({ anomaly }) => anomaly === 'duplicate')
    .map(({ values, offsets }) => affected('duplicated', values[0] as number, offsets.at(-1)!))

  const isLost = new Set(lost.map(({ number }) => number))
  const isDuplicated = new Set(duplicated.map(({ number }) => number))
  const place = ({ value, offset }: Placed) => `${value}@${offset}`
  const places = new Set(selected(stored.list).map(place))
  const others = check({
    numbers: numbers.filter((number) => !isLost.has(number)),
    consumers: [delivered.list, stored.list],
    // With acks=1 the acknowledged copy may be lost, while the copy of an earlier attempt survives.
    trusts: (record) => acks === 'all' || places.has(place(record)),
  })
    .filter((finding) => !isLoss(finding))
    .filter(({ anomaly, values }) => anomaly !== 'duplicate' || !isDuplicated.has(values[0] as number))
    .map(({ anomaly, values, offsets }): Affected => {
      const number = values[0] as number
      const offset = offsets[0]!
      if (anomaly === 'int-nonmonotonic-send') return { kind: 'reordered', number, offset, count: 1 }
      return ofEachRecord.has(anomaly) ? affected(anomaly, number, offset) : { kind: anomaly, number, offset, count: 1 }
    })

  return merged([...lost, ...duplicated, ...others]).map(({ number, ...damage }) => ({
    ...damage,
    sentAtMs: number >= FOREIGN ? null : ledger.sentAtMs(number),
  }))
}

/** The anomalies of a record. The others are anomalies of a step from one record to the next. */
const ofEachRecord: ReadonlySet<Anomaly> = new Set(['inconsistent-offsets', 'duplicate', 'G1a', 'unwritten-read'])

function isLoss({ anomaly }: Finding): boolean {
  return anomaly === 'lost-write' || anomaly === 'unseen'
}

/** Joins neighbours that continue one another. */
function merged(records: readonly Affected[]): readonly Affected[] {
  const ranges: Affected[] = []
  for (const next of records) {
    const last = ranges.at(-1)
    const continues =
      last?.kind === next.kind && next.number === last.number + last.count && next.offset === last.offset + last.count
    if (continues) ranges[ranges.length - 1] = { ...last, count: last.count + next.count }
    else ranges.push(next)
  }
  return ranges
}
