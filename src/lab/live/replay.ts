/**
 * Plays what changed between the snapshots of a partition, slowly enough to follow. The counts and offsets are real, and the
 * times are not: records take one hop to the leader, a second one to the followers, and a third one to the consumers.
 */

import { HOP_US } from '../motion/film/pace.ts'
import { offsetsIn } from '../motion/film/partition-history.ts'
import type { Machine } from '../motion/film/subject.ts'
import type { Change, Step } from '../recording/change.ts'
import type { Cargo, Message } from '../recording/message.ts'
import { emptyPicture, type Picture, type Replica, recordsOf } from '../recording/picture.ts'
import { Recording } from '../recording/recording.ts'
import type { LivePartition, Snapshot } from './snapshot.ts'

/** A snapshot, and when the page received it. */
export interface Sample extends Snapshot {
  readonly atUs: number
}

/** The machines of the clients that are drawn, by their keys. */
export type Cast = ReadonlyMap<string, Machine>

/** A snapshot that has the partition. */
interface Sight extends Sample {
  readonly partition: LivePartition
}

/** How many of its last records a consumer's card can show. */
const TRAY = 6

export function stepAt(atUs: number, change: Change): Step {
  return { atUs, event: 0, change }
}

/** The last sample must have the partition. */
export function replay(name: string, samples: readonly Sample[], cast: Cast): Recording {
  const sights = samples.flatMap((sample) =>
    sample.partitions.filter((each) => each.name === name).map((partition) => ({ ...sample, partition })),
  )
  const messages = sights.slice(1).flatMap((now, index) => {
    const before = sights[index]!
    return [...writesOf(now, before, cast), ...copiesOf(now, before), ...fetchesOf(now, before, cast)]
  })
  const steps = sights.flatMap((now, index) => {
    const { leader, leaderEpoch: epoch, isr } = now.partition
    const stages = [0, 1, 2, 3].map((hops) =>
      stepAt(now.atUs + hops * HOP_US, { kind: 'committed', leader, epoch, isr }),
    )
    const reads = readsOf(now, sights[index - 1], cast).flatMap(({ machine, from, until }) =>
      offsetsIn({ baseOffset: Math.max(from, until - TRAY), endOffset: until }).map((offset) => {
        const atUs = index === 0 ? longAgoUs(now.partition, offset) : now.atUs + 3 * HOP_US
        return stepAt(atUs, { kind: 'processing', client: machine.name, baseOffset: offset, endOffset: offset + 1 })
      }),
    )
    return [...stages, ...reads]
  })
  steps.sort((one, other) => one.atUs - other.atUs)
  return new Recording(
    steps,
    messages,
    steps.map(({ atUs }) => pictureAt(sights, atUs)),
  )
}

/** A time before all samples. It orders what a consumer has read earlier, in any partition, by the records' timestamps. */
function longAgoUs({ logs }: LivePartition, offset: number): number {
  const records = logs.flatMap(recordsOf)
  return (records.find((record) => record.offset === offset)?.timestamp ?? 0) - Number.MAX_SAFE_INTEGER
}

function pictureAt(sights: readonly Sight[], atUs: number): Picture {
  const ago = (hops: number) => (sights.findLast((each) => each.atUs + hops * HOP_US <= atUs) ?? sights[0]!).partition
  const { leader, leaderEpoch, isr, logs } = ago(0)
  const replicas = logs.map((log): [number, Replica] => {
    const logAgo = (hops: number) => ago(hops).logs.find(({ node }) => node === log.node) ?? log
    const shown = { ...logAgo(log.role === 'leader' ? 1 : 2), role: log.role, highWatermark: logAgo(2).highWatermark }
    return [log.node, { ...shown, flushedEnd: 0, cleanedEnd: 0, segments: [] }]
  })
  return {
    ...emptyPicture,
    leader,
    leaderEpoch,
    isr,
    replicas: new Map(replicas),
    positions: new Map(ago(3).committed),
  }
}

function messageOf(
  { atUs, partition }: Sight,
  hops: number,
  ends: Pick<Message, 'from' | 'to' | 'api'>,
  cargo: Omit<Cargo, 'partition'>,
): Message {
  const sentUs = atUs + hops * HOP_US
  return {
    ...ends,
    isResponse: hops > 0,
    sentUs,
    arrivedUs: sentUs + HOP_US,
    cargo: [{ partition: partition.name, ...cargo }],
  }
}

function writesOf(now: Sight, before: Sight, cast: Cast): readonly Message[] {
  return [...cast].flatMap(([key, { id }]) => {
    const [writes, old] = [now, before].map(({ producers }) =>
      producers.find((each) => each.key === key)?.writes.find(({ partition }) => partition === now.partition.name),
    )
    if (writes === undefined) return []
    const { broker, acks, error } = writes
    const count = writes.records - (old?.records ?? 0)
    const [log, oldLog] = [now, before].map(({ partition }) => partition.logs.find(({ node }) => node === broker))
    // The new records are known to be this producer's only if nobody else has written.
    const isSole = log !== undefined && log.endOffset - count === oldLog?.endOffset
    const records = isSole ? recordsOf(log).slice(-count) : []
    const request = messageOf(now, 0, { from: id, to: broker, api: 'Produce' }, { count, records })
    const hops = acks === -1 && now.partition.isr.length > 1 ? 2 : 1
    const response = messageOf(now, hops, { from: broker, to: id, api: 'Produce' }, { count, ...(error && { error }) })
    return [...(count > 0 ? [request] : []), ...(writes.responses > (old?.responses ?? 0) ? [response] : [])]
  })
}

function copiesOf(now: Sight, before: Sight): readonly Message[] {
  return now.partition.logs.flatMap(({ node, role, endOffset }) => {
    const baseOffset = before.partition.logs.find((log) => log.node === node)?.endOffset ?? endOffset
    if (role === 'leader' || endOffset <= baseOffset) return []
    return messageOf(
      now,
      1,
      { from: now.partition.leader, to: node, api: 'Fetch' },
      { baseOffset, count: endOffset - baseOffset },
    )
  })
}

function fetchesOf(now: Sight, before: Sight, cast: Cast): readonly Message[] {
  return readsOf(now, before, cast).map(({ machine, from, until }) =>
    messageOf(
      now,
      2,
      { from: now.partition.leader, to: machine.id, api: 'Fetch' },
      { baseOffset: from, count: until - from },
    ),
  )
}

/** What each consumer has fetched since the earlier snapshot. Members of a group that share a client id share their progress. */
function readsOf(now: Sight, before: Sight | undefined, cast: Cast) {
  const isHere = ({ partition }: { readonly partition: string }): boolean => partition === now.partition.name
  return now.consumers.flatMap(({ key, clientId, group, reads }) => {
    const machine = cast.get(key)
    const read = reads.find(isHere)
    if (machine === undefined || read === undefined) return []
    const namesakes = before?.consumers.filter((each) => each.clientId === clientId && each.group === group)
    const from = Math.max(read.from, namesakes?.flatMap((each) => each.reads).find(isHere)?.until ?? 0)
    return from < read.until ? { machine, from, until: read.until } : []
  })
}
