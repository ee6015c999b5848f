/** Judges a `what-if` run from its ledger, and from the records that the topic has at the end. */

import { duration } from '../../../render/figures.ts'
import { type PlannedWhatIf, type Question, stops } from '../../plan/what-if.ts'
import { type Entry, type Ledger, recordName } from './ledger.ts'
import { STEADY_MS } from './load.ts'

/** What the faults of a run did to the records. */
export interface Effects {
  readonly harms: { readonly [Each in Question]?: Harm }
  /** The longest times without progress, beyond the interval of the steady load. */
  readonly pausesMs: { readonly writesStop: number; readonly readsStop: number }
  /** The stops that a longer run might show: progress had stalled shortly before the healing, although it may have resumed. */
  readonly suspected: readonly Question[]
  /** The error of the first record that the producer gave up. */
  readonly sendFailure: string | undefined
  /** False if the cluster did not recover, or the topic could not be read. Harm to records may then have been missed. */
  readonly isComplete: boolean
  /** The active controller when the time of the plan began. */
  readonly controller: number
}

export interface Harm {
  /** A clause about the first case. */
  readonly message: string
  readonly partition: number
  /** The ids of the records of that case. */
  readonly records: readonly number[]
  /** The offset at which the log shows it, if it does. */
  readonly offset?: number
  /** When the case was over, if that is known. */
  readonly untilUs?: number
  /** Whether it is a stop that outlasts the faults. */
  readonly isEndless?: boolean
}

/** A record of the topic. */
export interface Stored {
  readonly entry: Entry
  readonly offset: number
}

/** A time without progress. If it was still going on at the end of the run, it is open. */
interface Stall {
  readonly partition: number
  readonly fromUs: number
  readonly untilUs: number
  readonly isOpen: boolean
}

/** One record may get through at the end of an outage that stops all others. */
const LATE_US = 3_000_000

/** `logs` has the records of each partition in their order, as a consumer with the plan's isolation level sees them. */
export function judge(
  planned: PlannedWhatIf,
  ledger: Ledger,
  logs: readonly (readonly Stored[])[],
  hasCaughtUp: boolean,
): Omit<Effects, 'controller' | 'isComplete'> {
  const stalls = stallsOf(ledger)
  const longestMs = (some: readonly Stall[]): number => Math.max(0, ...some.map(lengthMsOf))
  const inAny = (find: (log: readonly Stored[], partition: number) => Harm | undefined) =>
    logs.map(find).find((harm) => harm !== undefined)
  const stopOf = (some: readonly Stall[], nothing: string) => stopIn(some, nothing, { planned, ledger, hasCaughtUp })
  const healedUs = ledger.begunUs! + planned.endMs * 1000
  const isLate = ({ fromUs, untilUs }: Stall): boolean =>
    planned.outageFromMs !== undefined && fromUs <= healedUs - LATE_US && untilUs >= healedUs - LATE_US
  const harms = {
    lost: inAny((log, partition) => lostIn(log, partition, ledger, planned.producer.acks === 0)),
    storedTwice: inAny(storedTwiceIn),
    reordered: inAny(reorderedIn),
    skipped: inAny(skippedIn),
    handledTwice: handledTwiceIn(ledger),
    writesStop: stopOf(stalls.writes, 'no record is acknowledged'),
    readsStop: stopOf(stalls.reads, 'the consumers get no further'),
  }
  return {
    harms: Object.fromEntries(Object.entries(harms).filter(([, harm]) => harm !== undefined)),
    pausesMs: { writesStop: longestMs(stalls.writes), readsStop: longestMs(stalls.reads) },
    suspected: stops.filter(
      (stop) => harms[stop] !== undefined || (stop === 'writesStop' ? stalls.writes : stalls.reads).some(isLate),
    ),
    sendFailure: ledger.entries.find(({ failure }) => failure !== undefined)?.failure,
  }
}

/** The records behind the last stored one may not be visible yet. */
function lostIn(log: readonly Stored[], partition: number, ledger: Ledger, isUnconfirmed: boolean): Harm | undefined {
  const stored = new Set(log.map(({ entry }) => entry))
  const lastId = log.reduce((last, { entry }) => Math.max(last, entry.id), -1)
  const lost = ledger.entries.filter(
    (entry) =>
      entry.partition === partition &&
      entry.id < lastId &&
      (entry.acknowledgedUs ?? Infinity) <= ledger.endedUs! &&
      !stored.has(entry),
  )
  if (lost.length === 0) return undefined
  const [entry] = lost as [Entry]
  const was = isUnconfirmed ? 'sent' : 'acknowledged'
  const message = `${recordName(entry)} was ${was}, and is not in the log${andMore(lost.length, ' of its partition')}`
  return { message, partition, records: [entry.id] }
}

function storedTwiceIn(log: readonly Stored[], partition: number): Harm | undefined {
  const offsets = new Map<Entry, number>()
  for (const { entry, offset } of log) {
    const earlier = offsets.get(entry)
    if (earlier !== undefined) {
      const message = `${recordName(entry)} is in the log at offsets ${earlier} and ${offset}`
      return { message, partition, records: [entry.id], offset, untilUs: entry.acknowledgedUs ?? Infinity }
    }
    offsets.set(entry, offset)
  }
  return undefined
}

/** Only the first copy of each record counts, so a batch that is stored twice does not change the order. */
function reorderedIn(log: readonly Stored[], partition: number): Harm | undefined {
  const firsts = [...new Set(log.map(({ entry }) => entry))].filter((entry) => entry.acknowledgedUs !== undefined)
  const at = firsts.findIndex(({ id }, index) => index > 0 && id < firsts[index - 1]!.id)
  if (at < 0) return undefined
  const earlier = firsts[at]!
  const later = firsts[at - 1]!
  const message = `${recordName(earlier)} was sent before ${recordName(later)}, and is behind it in the log`
  return {
    message,
    partition,
    records: [earlier.id, later.id],
    offset: log.find(({ entry }) => entry === earlier)!.offset,
    untilUs: earlier.acknowledgedUs!,
  }
}

function skippedIn(log: readonly Stored[], partition: number): Harm | undefined {
  const last = log.findLastIndex(({ entry, offset }) => entry.handled.some((each) => each.offset === offset))
  const skipped = log.slice(0, Math.max(0, last)).filter(({ entry }) => entry.handled.length === 0)
  if (skipped.length === 0) return undefined
  const [{ entry, offset }] = skipped as [Stored]
  const next = log.find((each) => each.offset > offset && each.entry.handled.length > 0)!.entry
  const message = `${recordName(entry)} is in the log at offset ${offset}, and no consumer has handled it${andMore(skipped.length, ' of its partition')}`
  return { message, partition, records: [entry.id, next.id], offset, untilUs: next.handled[0]!.atUs }
}

function handledTwiceIn({ entries }: Ledger): Harm | undefined {
  const repeatOf = ({ handled }: Entry) =>
    handled.find(({ offset }, index) => handled.findIndex((each) => each.offset === offset) < index)
  const repeated = entries.filter(repeatOf)
  if (repeated.length === 0) return undefined
  const [entry] = repeated as [Entry]
  const message = `${recordName(entry)} was handled twice${andMore(repeated.length)}`
  const { offset, atUs } = repeatOf(entry)!
  return { message, partition: entry.partition, records: [entry.id], offset, untilUs: atUs }
}

function andMore(count: number, where = ''): string {
  return count === 1 ? '' : `; the same holds for ${count - 1} more${where}`
}

/** Consumers that have nothing to read make progress as long as their fetches succeed. */
function stallsOf(ledger: Ledger): Record<'writes' | 'reads', readonly Stall[]> {
  const partitions = ledger.workedUs.map((workedUs, partition) => {
    const entries = ledger.entries.filter((entry) => entry.partition === partition)
    // Nobody waits for a record that was lost or skipped.
    const awaited = entries.filter(
      ({ handled, createdUs }) => handled.length > 0 || createdUs > ledger.reachedUs[partition]!,
    )
    const isWaiting = (atUs: number) =>
      awaited.some(
        ({ acknowledgedUs = Infinity, handled }) => acknowledgedUs < atUs && (handled[0]?.atUs ?? Infinity) > atUs,
      )
    const acknowledgedUs = entries.flatMap((entry) => entry.acknowledgedUs ?? [])
    const readUs = [...workedUs, ...ledger.fetchedUs.filter((atUs) => !isWaiting(atUs))]
    return { writes: gapsIn(acknowledgedUs, partition, ledger), reads: gapsIn(readUs, partition, ledger) }
  })
  return { writes: partitions.flatMap(({ writes }) => writes), reads: partitions.flatMap(({ reads }) => reads) }
}

function gapsIn(timesUs: readonly number[], partition: number, { begunUs, endedUs }: Ledger): readonly Stall[] {
  const within = timesUs.filter((atUs) => atUs > begunUs! && atUs < endedUs!).sort((a, b) => a - b)
  return [...within, endedUs!]
    .map((untilUs, at) => ({ partition, fromUs: within[at - 1] ?? begunUs!, untilUs, isOpen: at === within.length }))
    .filter((stall) => lengthMsOf(stall) > STEADY_MS)
}

function lengthMsOf({ fromUs, untilUs }: Stall): number {
  return Math.round((untilUs - fromUs) / 1000) - STEADY_MS
}

/** A stop covers the second half of the outage, or does not end at all. */
function stopIn(
  stalls: readonly Stall[],
  nothing: string,
  { planned, ledger, hasCaughtUp }: { planned: PlannedWhatIf; ledger: Ledger; hasCaughtUp: boolean },
): Harm | undefined {
  const { endMs, outageFromMs } = planned
  const usOf = (ms: number): number => ledger.begunUs! + ms * 1000
  const isEndless = ({ isOpen }: Stall): boolean => isOpen && !hasCaughtUp
  const coversOutage = ({ fromUs, untilUs }: Stall): boolean =>
    outageFromMs !== undefined && fromUs <= usOf((outageFromMs + endMs) / 2) && untilUs >= usOf(endMs)
  const stall = stalls.find(isEndless) ?? stalls.find(coversOutage)
  if (stall === undefined) return undefined
  const until = isEndless(stall) ? 'and still not when the run ends' : 'until the incident is over'
  const message = `${nothing} for ${duration(lengthMsOf(stall))}, ${until}`
  return {
    message,
    partition: stall.partition,
    records: [],
    untilUs: isEndless(stall) ? Infinity : usOf(endMs),
    isEndless: isEndless(stall),
  }
}
