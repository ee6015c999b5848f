/** A real cluster at one moment, as `node/live` sends it to the live page. Its size does not depend on the load. */

import type { Batch } from '../recording/change.ts'

export interface Snapshot {
  readonly clusterId: string
  readonly bootstrap: readonly string[]
  readonly brokers: readonly LiveBroker[]
  /** The topics that can be chosen. */
  readonly topics: readonly string[]
  readonly partitions: readonly LivePartition[]
  /** The clients of these partitions. */
  readonly producers: readonly LiveProducer[]
  readonly consumers: readonly LiveConsumer[]
  readonly groups: readonly LiveGroup[]
  /** False while a coordinator is down or loading. */
  readonly hasAllGroups: boolean
  /** How many there was no room for. */
  readonly omitted: { readonly partitions: number; readonly clients: number; readonly groups: number }
}

export interface LiveBroker {
  readonly id: number
  readonly state: 'ready' | 'starting' | 'paused' | 'down'
  readonly isController: boolean
  readonly isFenced: boolean
}

export interface LivePartition {
  /** Such as `orders-0`. */
  readonly name: string
  readonly leader: number
  readonly leaderEpoch: number
  readonly isr: readonly number[]
  /** Those of the brokers that are ready. */
  readonly logs: readonly LiveLog[]
  readonly committed: readonly (readonly [group: string, offset: number])[]
}

export interface LiveLog {
  readonly node: number
  readonly role: 'leader' | 'follower'
  readonly epoch: number
  readonly startOffset: number
  readonly endOffset: number
  readonly highWatermark: number
  /** Only the last records have content, and it is shortened. */
  readonly batches: readonly Batch[]
}

export interface LiveClient {
  /** Unique, and the same in every snapshot. */
  readonly key: string
  readonly clientId: string
}

export interface LiveProducer extends LiveClient {
  readonly writes: readonly Writes[]
}

/** What a client id has sent to a partition so far. */
export interface Writes {
  readonly partition: string
  readonly records: number
  readonly responses: number
  /** These three are about the last request or response. */
  readonly broker: number
  readonly acks: number
  readonly error?: string | undefined
}

export interface LiveConsumer extends LiveClient {
  /** Empty if it has none. */
  readonly group: string
  readonly lag: number | undefined
  /** One for each partition that it owns or fetches. */
  readonly reads: readonly Reads[]
}

/** A consumer has fetched the offsets `[from, until)`. */
export interface Reads {
  readonly partition: string
  readonly from: number
  readonly until: number
}

export interface LiveGroup {
  readonly name: string
  readonly members: number
  /** Over all partitions for which it has committed. Undefined if there is none, or if one of them is offline. */
  readonly lag: number | undefined
}

/** Keeps the logs and groups of brokers that do not respond, as they were last seen. */
export function withLastSeen(now: Snapshot, before: Snapshot): Snapshot {
  const isSilent = (node: number): boolean => now.brokers.some(({ id, state }) => id === node && state !== 'ready')
  const isMissing = (group: string): boolean =>
    !now.hasAllGroups && now.omitted.groups === 0 && group !== '' && !now.groups.some(({ name }) => name === group)
  const partitions = (now.brokers.every(({ id }) => isSilent(id)) ? before : now).partitions.map((partition) => {
    const old = before.partitions.find(({ name }) => name === partition.name)
    if (old === undefined || old === partition) return partition
    return {
      ...partition,
      logs: [...partition.logs, ...old.logs.filter(({ node }) => isSilent(node))],
      committed: [...partition.committed, ...old.committed.filter(([group]) => isMissing(group))],
    }
  })
  const withoutLag = <T>(each: T): T => ({ ...each, lag: undefined })
  return {
    ...now,
    partitions,
    groups: [...now.groups, ...before.groups.filter(({ name }) => isMissing(name)).map(withoutLag)],
    consumers: [...now.consumers, ...before.consumers.filter(({ group }) => isMissing(group)).map(withoutLag)],
  }
}
