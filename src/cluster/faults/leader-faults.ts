/**
 * Injects the faults that move a partition's leadership to another broker.
 *
 * One such fault is in effect at a time, and it begins only when all replicas are in sync. A correct application therefore loses
 * nothing, and can always continue on the remaining brokers.
 */

import { partitionOfId } from '../../broker/coordinator/partition-of-id.ts'
import { shareStateId } from '../../broker/coordinator/share-state-client.ts'
import type { Client } from '../../client/client.ts'
import type { FaultIn, KindAt } from '../../faults/catalogue.ts'
import { FAILOVER_BROKERS } from '../../faults/entries/leader.ts'
import { isInternalTopic, OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import { type ClusterBroker, revive } from '../brokers/cluster-broker.ts'
import { awaitMetadata } from '../brokers/metadata-spread.ts'
import type { Cluster } from '../cluster.ts'
import { ClusterError } from '../cluster-error.ts'
import type { ClusterTopic } from '../cluster-view.ts'
import { becomesTrue } from '../polling.ts'
import { OWN_CLIENT_ID } from '../requests/client-requests.ts'

/** How long an election or the catching up of a replica may take, in ms. */
const SETTLING_MS_MAX = 30_000

export type LeaderFault = FaultIn<'cluster', KindAt<'leader'>>

type Partition = ClusterTopic['partitions'][number]

export class LeaderFaults {
  readonly #cluster: Cluster
  readonly #seedBroker: number | undefined
  #client: Client | undefined
  /** Resolves when the last fault has had its effect. */
  #elected: Promise<void> = Promise.resolve()
  #down: ClusterBroker | undefined

  /** `seedBroker` never stays down, because it may be the only address that the application knows. */
  constructor(cluster: Cluster, seedBroker: number | undefined) {
    this.#cluster = cluster
    this.#seedBroker = seedBroker
  }

  /** Returns false if there is no such partition, or no other replica that could take it over. */
  async inject(fault: LeaderFault): Promise<boolean> {
    if (this.#cluster.brokers.length < FAILOVER_BROKERS) {
      throw new ClusterError(`the fault ${fault.kind} needs at least ${FAILOVER_BROKERS} brokers`)
    }
    await this.end()
    const leader = await this.#leaderFor(fault)
    if (leader === undefined) return false
    if (fault.kind === 'move-leader') await restartCleanly(leader)
    else if (fault.kind === 'failover') await this.#crash(leader)
    else this.#isolate(leader)
    return true
  }

  /** Moves all leaderships off the seed broker, so that the broker that a failover hits can stay down. */
  async relieveSeedBroker(): Promise<void> {
    const seed = this.#cluster.brokers.find(({ id }) => id === this.#seedBroker)
    const partitions = (await this.#cluster.topics()).flatMap(({ partitions }) => partitions)
    if (seed === undefined || !partitions.some(({ leader }) => leader === seed.id)) return
    await restartCleanly(seed)
    await this.#waitFor(`broker ${seed.id} did not rejoin`, isInSync)
    // The application must not start with stale metadata from a broker that lags.
    await awaitMetadata(this.#cluster.brokers, SETTLING_MS_MAX)
  }

  /** Resolves when the new leaders are elected. A crashed broker stays down. */
  whenElected(): Promise<void> {
    return this.#elected
  }

  whenInSync(): Promise<void> {
    return this.#waitFor('the replicas did not catch up', isInSync)
  }

  /** Waits for the election, and starts the crashed broker again. */
  async end(): Promise<void> {
    await this.#elected
    const down = this.#down
    this.#down = undefined
    if (down !== undefined) await revive(down)
  }

  async #crash(leader: ClusterBroker): Promise<void> {
    const staysDown = leader.id !== this.#seedBroker && (await this.#isDispensable(leader))
    leader.kill()
    if (staysDown) this.#down = leader
    this.#afterElection(leader, () => (staysDown ? undefined : revive(leader)))
  }

  #isolate(leader: ClusterBroker): void {
    const others = this.#cluster.brokers.map(({ id }) => id).filter((id) => id !== leader.id)
    this.#cluster.partition(leader.id, others)
    this.#afterElection(leader, async () => {
      this.#cluster.heal()
      // Until it learns of the election, it serves its old log.
      await this.#waitFor(`broker ${leader.id} did not rejoin`, isInSync)
    })
  }

  #afterElection({ id }: ClusterBroker, next: () => Promise<void> | undefined): void {
    const isReplaced = ({ leader, isr }: Partition): boolean => leader !== id || isr.length === 1
    this.#elected = this.#waitFor(`no broker took over from broker ${id}`, isReplaced).then(next)
    // `end` and `whenElected` report a failure.
    this.#elected.catch(() => undefined)
  }

  /** The leader that the fault names, once all replicas are in sync. */
  async #leaderFor({ topic, coordinator }: LeaderFault): Promise<ClusterBroker | undefined> {
    await this.whenInSync()
    const partition = await (coordinator ? this.#partitionOfCoordinator(coordinator) : this.#fullestPartition(topic))
    if (partition === undefined || partition.replicas.length === 1) return undefined
    return this.#cluster.brokers.find(({ id }) => id === partition.leader)
  }

  async #partitionOfCoordinator(kind: true | 'transactions' | 'shares'): Promise<Partition | undefined> {
    const [topic, id] =
      kind === true
        ? [OFFSETS_TOPIC, await this.#firstGroupId()]
        : kind === 'shares'
          ? [SHARE_STATE_TOPIC, await this.#firstShareStateId()]
          : [TRANSACTIONS_TOPIC, await this.#firstTransactionalId()]
    const partitions = (await this.#cluster.topics()).find(({ name }) => name === topic)?.partitions
    return id === undefined ? undefined : partitions?.[partitionOfId(id, partitions.length)]
  }

  async #firstGroupId(): Promise<string | undefined> {
    const listed = await this.#admin.groups()
    return listed.kind === 'ok' ? listed.value[0]?.groupId : undefined
  }

  async #firstShareStateId(): Promise<string | undefined> {
    const listed = await this.#admin.groups()
    const groupId = listed.kind === 'ok' ? listed.value.find(({ type }) => type === 'share')?.groupId : undefined
    if (groupId === undefined) return undefined
    const starts = await this.#admin.shareGroupOffsets(groupId)
    return starts.kind === 'ok' ? starts.value.map((start) => shareStateId({ groupId, ...start }))[0] : undefined
  }

  async #firstTransactionalId(): Promise<string | undefined> {
    const listed = await this.#admin.transactions()
    return listed.kind === 'ok' ? listed.value[0]?.transactionalId : undefined
  }

  /** The partition with the most records is the one that the application is likeliest to use again. */
  async #fullestPartition(topic: string | undefined): Promise<Partition | undefined> {
    const partitions = (await this.#cluster.topics())
      .filter(({ name }) => (topic === undefined ? !isInternalTopic(name) : name === topic))
      .flatMap(({ name, partitions }) => partitions.map((partition) => ({ topic: name, ...partition })))
    if (partitions.length <= 1) return partitions[0]
    const ends = await this.#admin.offsets(partitions, 'latest')
    const offsets = ends.kind === 'ok' ? ends.value.map(({ offset }) => offset) : [0]
    return partitions[offsets.indexOf(Math.max(...offsets))]
  }

  /** Whether every partition keeps `min.insync.replicas` without this broker. */
  async #isDispensable({ id }: ClusterBroker): Promise<boolean> {
    const topics = await this.#cluster.topics()
    const described = await this.#admin.describeTopicConfigs(topics.map(({ name }) => name))
    if (described.kind === 'failed') return false
    return topics.every(({ name, partitions }) => {
      const configs = described.value.find((topic) => topic.name === name)?.configs
      const minInSync = Number(configs?.get('min.insync.replicas') ?? 1)
      return partitions.every(({ replicas }) => !replicas.includes(id) || replicas.length > minInSync)
    })
  }

  get #admin(): Client {
    this.#client ??= this.#cluster.client({ clientId: OWN_CLIENT_ID, retryBackoffMs: 10, defaultApiTimeoutMs: 5000 })
    return this.#client
  }

  async #waitFor(problem: string, holds: (partition: Partition) => boolean): Promise<void> {
    const holdsForAll = async () => (await this.#cluster.topics()).every(({ partitions }) => partitions.every(holds))
    if (!(await becomesTrue(SETTLING_MS_MAX, holdsForAll))) {
      throw new ClusterError(`${problem} within ${SETTLING_MS_MAX} ms`)
    }
  }
}

function isInSync({ replicas, isr }: Partition): boolean {
  return isr.length === replicas.length
}

export async function restartCleanly(broker: ClusterBroker, whileDown?: () => Promise<unknown>): Promise<void> {
  await broker.stop()
  await whileDown?.()
  await revive(broker)
}
