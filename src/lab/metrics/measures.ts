/** Numbers read from a recorded scene at one moment. The metrics on the page and the tasks use the same ones. */

import { leadingReplica, type Picture, type Replica, recordsOf } from '../recording/picture.ts'
import { type Delivery, picturesAt, type RecordedScene } from '../recording/recorded-scene.ts'
import { machinesOf } from '../scenes/scene.ts'

/** Rates and averages cover this much time before the moment. */
export const WINDOW_US = 3_000_000

export function sumOverPartitions(
  run: RecordedScene,
  atUs: number,
  count: (picture: Picture, name: string) => number,
): number {
  return sum([...picturesAt(run, atUs)].map(([name, picture]) => count(picture, name)))
}

/** A record that was sent with acks=0 and is in no log is on its way for this long. */
const TRANSIT_US = 1_000_000

/** Acknowledged records that the leader does not have, unless retention or compaction deleted them. With acks=0 nothing is acknowledged. */
export function lostRecords(run: RecordedScene, atUs: number): number {
  return sumOverPartitions(run, atUs, (picture, name) =>
    missingFrom(leadingReplica(picture), deliveriesTo(run, atUs, name)),
  )
}

/** Like `lostRecords`, but with those that were sent with acks=0. A partition without a leader is judged by its last one. */
export function missingRecords(run: RecordedScene, atUs: number): number {
  return sumOverPartitions(run, atUs, (picture, name) => {
    const offsets = new Map<string, number>()
    let leader = -1
    for (const { atUs: thenUs, change } of run.partitions.get(name)!.steps) {
      if (thenUs > atUs) break
      if (change.kind === 'committed' && change.leader >= 0) leader = change.leader
      if (change.kind !== 'appended') continue
      for (const { value, offset } of change.batch.content?.records ?? []) offsets.set(value, offset)
    }
    const placed = deliveriesTo(run, atUs, name).map(({ value, offset, acknowledgedUs }) => {
      const isOverdue = acknowledgedUs + TRANSIT_US <= atUs
      return { value, offset: offset ?? offsets.get(value) ?? (isOverdue ? Number.POSITIVE_INFINITY : undefined) }
    })
    return missingFrom(picture.replicas.get(leader), placed)
  })
}

function deliveriesTo({ deliveries }: RecordedScene, atUs: number, name: string): readonly Delivery[] {
  return deliveries.filter(({ partition, acknowledgedUs }) => partition === name && acknowledgedUs <= atUs)
}

/** A record without an offset does not count. */
function missingFrom(log: Replica | undefined, records: readonly Pick<Delivery, 'value' | 'offset'>[]): number {
  if (log === undefined) return 0
  const stored = new Set(recordsOf(log).map(({ value }) => value))
  const keptFrom = Math.max(log.startOffset, log.cleanedEnd)
  return records.filter(({ value, offset = -1 }) => offset >= keptFrom && !stored.has(value)).length
}

/** Records in a leader's log that repeat an earlier one. */
export function duplicateRecords(run: RecordedScene, atUs: number): number {
  return sumOverPartitions(run, atUs, (picture) => {
    const values = recordsOf(leadingReplica(picture)).map(({ value }) => value)
    return values.length - new Set(values).size
  })
}

/** Keys whose records went to more than one partition. */
export function splitKeys({ deliveries }: RecordedScene, atUs: number): readonly string[] {
  const first = new Map<string, string>()
  const split = new Set<string>()
  for (const { key, partition, acknowledgedUs } of deliveries) {
    if (key === undefined || acknowledgedUs > atUs) continue
    if (!first.has(key)) first.set(key, partition)
    if (first.get(key) !== partition) split.add(key)
  }
  return [...split].sort()
}

/** Committed records beyond a group's committed offsets. Without a group: beyond what consumers have fetched. */
export function lagOf(run: RecordedScene, atUs: number, group: string | undefined): number {
  return sumOverPartitions(run, atUs, ({ replicas, positions, consumedEnd }) => {
    const end = Math.max(0, ...Array.from(replicas.values(), ({ highWatermark }) => highWatermark))
    return Math.max(0, end - (group === undefined ? consumedEnd : (positions.get(group) ?? 0)))
  })
}

/** How many times consumers finished processing a record. */
export function processedRecords(run: RecordedScene, atUs: number): number {
  return sumOverPartitions(run, atUs, ({ finished }) => sum(finished))
}

/** The records that a group member has received, as `partition:offset`. */
export function receivedBy({ steps }: RecordedScene, atUs: number, client: string): ReadonlySet<string> {
  const places = steps.flatMap(({ change, partition, atUs: thenUs }) => {
    if (change.kind !== 'processing' || change.client !== client || thenUs > atUs) return []
    return Array.from(
      { length: change.endOffset - change.baseOffset },
      (_, index) => `${partition}:${change.baseOffset + index}`,
    )
  })
  return new Set(places)
}

/** How many partitions a broker leads. */
export function partitionsLedBy(run: RecordedScene, atUs: number, broker: number): number {
  return sumOverPartitions(run, atUs, ({ leader }) => (leader === broker ? 1 : 0))
}

export interface ProducerTotals {
  readonly requests: number
  /** The records that have an outcome. */
  readonly records: number
  /** The time from `send` to the outcome. */
  readonly meanWaitMs: number
  readonly longestWaitMs: number
}

/** What one producer has sent since the start. */
export function totalsOf({ scene, messages, sends }: RecordedScene, atUs: number, producer: string): ProducerTotals {
  const machine = machinesOf(scene).get(producer)
  const waitsMs = sends.flatMap(({ client, atUs: sentUs, settledUs = Number.POSITIVE_INFINITY }) =>
    client === producer && settledUs <= atUs ? (settledUs - sentUs) / 1000 : [],
  )
  return {
    requests: messages.filter(({ from, produced, sentUs }) => from === machine && produced && sentUs <= atUs).length,
    records: waitsMs.length,
    meanWaitMs: ratio(sum(waitsMs), waitsMs.length),
    longestWaitMs: Math.round(Math.max(0, ...waitsMs)),
  }
}

export interface ProducerCost {
  readonly records: number
  readonly requestsPerSecond: number
  readonly recordsPerRequest: number
  /** Counts whole Produce requests, without TCP and IP headers. */
  readonly bytesPerRecord: number
  /** Mean time from `send` to the acknowledgement. */
  readonly waitMs: number
}

/** The cost over the window that ends at that time. */
export function producerCost({ messages, deliveries }: RecordedScene, atUs: number): ProducerCost {
  const isRecent = (us: number): boolean => us > atUs - WINDOW_US && us <= atUs
  const requests = messages.flatMap(({ produced, sentUs }) => (produced && isRecent(sentUs) ? [produced] : []))
  const acknowledged = deliveries.filter(({ acknowledgedUs }) => isRecent(acknowledgedUs))
  const records = sum(requests.map((request) => request.records))
  const waitUs = sum(acknowledged.map(({ sentUs, acknowledgedUs }) => acknowledgedUs - sentUs))
  return {
    records: acknowledged.length,
    requestsPerSecond: ratio(requests.length, Math.min(WINDOW_US, atUs) / 1_000_000),
    recordsPerRequest: ratio(records, requests.length),
    bytesPerRecord: ratio(sum(requests.map(({ bytes }) => bytes)), records),
    waitMs: ratio(waitUs / 1000, acknowledged.length),
  }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0)
const ratio = (amount: number, per: number): number => (per === 0 ? 0 : Math.round(amount / per))
