/** The producers and consumers of the partitions in the picture. Produce and Fetch requests name only their client id. */

import type { LiveConsumer, LiveProducer } from '../../live/snapshot.ts'
import type { ClientTraffic, PartitionId } from './client-traffic.ts'
import { type Group, lagOf } from './read-groups.ts'

type Shown = readonly { readonly name: string; readonly id: PartitionId }[]

/** How long a client stays after its last request. A program that writes once and exits should still be seen. */
const PRODUCER_MS = 60_000
const CONSUMER_MS = 10_000
/** Member ids end with a random part of at most this length. */
const UNIQUE_LENGTH = 36

export function producersOf({ clients }: ClientTraffic, shown: Shown): readonly LiveProducer[] {
  return [...clients].flatMap(([clientId, traffic]) => {
    const writes = entriesOf(traffic.writes, shown)
    const isActive = writes.length > 0 && performance.now() - traffic.wroteMs < PRODUCER_MS
    return isActive ? { key: `producer ${clientId}`, clientId, writes } : []
  })
}

export function consumersOf(
  { clients }: ClientTraffic,
  shown: Shown,
  groups: readonly Group[],
): readonly LiveConsumer[] {
  const owners = (clientId: string, name: string): number =>
    groups.filter(({ members }) => members.some((each) => each.clientId === clientId && each.partitions.includes(name)))
      .length
  const members = groups.flatMap((group) =>
    group.members.flatMap(({ id: memberId, clientId, partitions }) => {
      const reads = shown
        .filter(({ name }) => partitions.includes(name))
        .map(({ name, id }) => {
          // If two groups read a partition under one client id, only their commits tell them apart.
          const committed = { from: 0, until: group.committed.get(name)?.offset ?? 0 }
          const read = owners(clientId, name) > 1 ? committed : clients.get(clientId)?.reads.get(id)
          return { partition: name, from: 0, until: 0, ...read }
        })
      if (reads.length === 0 && partitions.length > 0) return []
      const key = `member ${group.name} ${clientId} ${memberId.slice(-UNIQUE_LENGTH)}`
      return { key, clientId, group: group.name, lag: lagOf(group, partitions), reads }
    }),
  )
  const others = [...clients].flatMap(([clientId, traffic]) => {
    const reads = entriesOf(traffic.reads, shown)
    const isActive = reads.length > 0 && !traffic.hasJoined && performance.now() - traffic.fetchedMs < CONSUMER_MS
    return isActive ? { key: `reader ${clientId}`, clientId, group: '', lag: undefined, reads } : []
  })
  return [...members, ...others]
}

function entriesOf<T>(byId: ReadonlyMap<PartitionId, T>, shown: Shown) {
  return shown.filter(({ id }) => byId.has(id)).map(({ name, id }) => ({ partition: name, ...byId.get(id)! }))
}
