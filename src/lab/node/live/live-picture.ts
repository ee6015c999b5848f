/** The server's side of `samsa up --ui`: it watches the clients, and gives the control API a page and a route for snapshots. */

import type { MetadataImage } from '../../../broker/metadata/image.ts'
import type { ClusterBroker } from '../../../cluster/brokers/cluster-broker.ts'
import type { Cluster } from '../../../cluster/cluster.ts'
import { type Route, route } from '../../../testing/control/route.ts'
import { type Schema, shortText } from '../../../testing/control/schema.ts'
import type { LiveBroker, LiveClient, Snapshot } from '../../live/snapshot.ts'
import { ClientTraffic, type PartitionId } from './client-traffic.ts'
import { LogTails } from './log-tails.ts'
import { lagOf, readGroups } from './read-groups.ts'
import { consumersOf, producersOf } from './shown-clients.ts'

/** More would make the picture too small to read. */
const REPLICAS_MAX = 12
const CLIENTS_PER_SIDE_MAX = 6
const TOPICS_MAX = 200

const result: Schema<Snapshot> = { type: 'object' }

export class LivePicture {
  readonly #traffic = new ClientTraffic()
  readonly #tails = new LogTails()
  readonly onlooker = this.#traffic.see
  readonly routes: readonly Route[] = [
    route(
      'GET /picture',
      { id: 'picture', summary: 'One topic, or all that fit.', query: { topic: shortText }, result },
      ({ cluster }, { topic }) => this.#snapshot(cluster, topic),
    ),
  ]

  async #snapshot(
    { brokers, clusterId, advertisedBootstrap: bootstrap }: Cluster,
    chosen: string | undefined,
  ): Promise<Snapshot> {
    const nodes = brokers.flatMap(({ monitored, isPaused }) => (isPaused ? [] : (monitored ?? [])))
    const [image] = nodes.map((node) => node.image).sort((one, other) => other.endOffset - one.endOffset)
    const { topics, shown, omitted } = this.#choose(image, chosen)
    const { groups, hasAll, omitted: omittedGroups } = readGroups(nodes, image)
    const producers = producersOf(this.#traffic, shown)
    const consumers = consumersOf(this.#traffic, shown, groups)
    const clients = [producers, consumers].reduce(
      (sum, { length }) => sum + Math.max(0, length - CLIENTS_PER_SIDE_MAX),
      0,
    )
    const partitions = shown.map(async ({ name, topic, partition: { index, leader, leaderEpoch, isr } }) => {
      const logs = nodes.flatMap((node) => {
        const replica = node.partitions.get(topic, index)
        return replica === undefined ? [] : this.#tails.read(node.nodeId, replica)
      })
      const committed = groups.flatMap((group) =>
        group.committed.has(name) ? [[group.name, group.committed.get(name)!.offset] as const] : [],
      )
      return { name, leader, leaderEpoch, isr, committed, logs: await Promise.all(logs) }
    })
    return {
      clusterId,
      bootstrap,
      brokers: brokers.map((broker) => brokerOf(broker, image)),
      topics,
      producers: firstOf(producers),
      consumers: firstOf(consumers),
      groups: groups.map((group) => ({ name: group.name, members: group.members.length, lag: lagOf(group) })),
      hasAllGroups: hasAll,
      omitted: { partitions: omitted, clients, groups: omittedGroups },
      // Last, so that everything above is of the same moment.
      partitions: await Promise.all(partitions),
    }
  }

  /** If not all partitions fit, those that clients have written to come first. */
  #choose(image: MetadataImage | undefined, chosen: string | undefined) {
    const topics = [...(image?.topics() ?? [])]
      .filter(({ name }) => !name.startsWith('__'))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    const all = topics
      .filter(({ name }) => !chosen || name === chosen)
      .flatMap(({ name: topic, partitions }) =>
        partitions.map((partition) => {
          const id: PartitionId = `${partition.topicId} ${partition.index}`
          return { name: `${topic}-${partition.index}`, id, topic, partition }
        }),
      )
    const written = new Set([...this.#traffic.clients.values()].flatMap(({ writes }) => [...writes.keys()]))
    let room = REPLICAS_MAX
    const fitting = all
      .toSorted((one, other) => Number(written.has(other.id)) - Number(written.has(one.id)))
      .filter(({ partition }) => {
        room -= partition.replicas.length
        return room >= 0
      })
    const shown = all.filter((each) => fitting.includes(each))
    return { topics: topics.slice(0, TOPICS_MAX).map(({ name }) => name), shown, omitted: all.length - shown.length }
  }
}

function brokerOf(
  { id, isRunning, isPaused, isStarting, monitored }: ClusterBroker,
  image: MetadataImage | undefined,
): LiveBroker {
  const state = isPaused ? 'paused' : isRunning ? 'ready' : isStarting ? 'starting' : 'down'
  return {
    id,
    state,
    isController: monitored?.controller.isActive === true,
    isFenced: image?.broker(id)?.fenced === true,
  }
}

function firstOf<T extends LiveClient>(clients: readonly T[]): readonly T[] {
  return clients.toSorted((one, other) => (one.key < other.key ? -1 : 1)).slice(0, CLIENTS_PER_SIDE_MAX)
}
