/**
 * Notices what changes in the cluster, by asking every broker for the topic's metadata twice per second.
 *
 * Brokers learn of a change at different times. A leader therefore counts only with a higher leader epoch, and an ISR
 * only if the partition's leader reports it. A broker is down if it closes its connection or does not respond.
 */

import { type PartitionMetadata, topicOfAnswer } from '../../client/metadata.ts'
import type { Services } from '../../client/services.ts'
import { apis } from '../../protocol/apis.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { Address } from '../../world/network.ts'
import { BrokerLedger, type Recovery } from './broker-ledger.ts'
import type { IsOverdue } from './final-read.ts'
import type { Session } from './session.ts'

/** A leader is −1 if the partition has none. */
type Change =
  | { readonly kind: 'broker-down' | 'broker-up' | 'broker-added'; readonly broker: number }
  | { readonly kind: 'leader-changed'; readonly partition: number; readonly from: number; readonly to: number }
  | { readonly kind: 'isr-shrank' | 'isr-grew'; readonly partition: number; readonly broker: number }

/** A change, and when it was noticed in ms since the start of the run. */
export type ClusterEvent = Change & { readonly atMs: number }

/** The cluster at the start of the run. */
export interface InitialCluster {
  readonly brokers: MetadataResponse['brokers']
  readonly partitions: readonly PartitionMetadata[]
}

const ASK_EVERY_MS = 500
const JUDGE_EVERY_MS = 100
/** However short the patience is, a broker has this long to respond before it counts as unreachable. */
const RESPONSE_MS_MAX = 10_000
const BROKERS_MAX = 200
const EVENTS_MAX = 20_000

export class ClusterWatch {
  /** The first events. */
  readonly events: ClusterEvent[] = []
  /** The number of all events, by kind. */
  readonly counts: Record<ClusterEvent['kind'], number> = {
    'broker-down': 0,
    'broker-up': 0,
    'broker-added': 0,
    'leader-changed': 0,
    'isr-shrank': 0,
    'isr-grew': 0,
  }
  readonly #session: Session
  readonly #services: Services
  readonly #ledger: BrokerLedger

  /** Starts to watch. */
  constructor(session: Session, { brokers, partitions }: InitialCluster) {
    this.#session = session
    this.#services = session.connect()
    this.#ledger = new BrokerLedger(partitions, session.settings.removableBrokers ?? [])
    for (const broker of brokers) {
      this.#ledger.addBroker(broker.nodeId, { hasJoined: false })
      this.#learnBroker(broker)
    }
    this.#findFenced(partitions[0]!.leader)
  }

  /** The last known leader. Returns undefined if there is none. */
  leaderOf(partition: number): Address | undefined {
    return this.#services.metadata.nodes.get(this.#ledger.partitions[partition]!.leader)
  }

  /** Waits until new metadata shows that the cluster has recovered. If it gives up, it returns the state at that time. */
  async awaitRecovery(isOverdue: IsOverdue): Promise<Recovery> {
    const session = this.#session
    for (const sinceMs = session.nowMs(); ; await session.pause(JUDGE_EVERY_MS)) {
      const isKnown = [...this.#services.metadata.nodes.keys()].every((id) => this.#ledger.isKnownSince(id, sinceMs))
      if (!isKnown && session.nowMs() - sinceMs < RESPONSE_MS_MAX) continue
      const recovery = this.#ledger.judge(sinceMs, session.nowMs())
      if (recovery.isComplete || isOverdue(sinceMs)) return recovery
    }
  }

  close(): void {
    this.#services.connections.close()
  }

  /** Metadata omits the brokers that are down. Before Kafka 4.0 this request fails, and they stay unknown (KIP-1073). */
  #findFenced(source: number): void {
    const body = () => ({ includeClusterAuthorizedOperations: false, includeFencedBrokers: true })
    this.#services.connections.request(source, apis.describeCluster, body, {}, (_error, response) => {
      const fenced = response?.brokers.filter(({ isFenced }) => isFenced) ?? []
      for (const { brokerId } of fenced.slice(0, BROKERS_MAX)) this.#ledger.addBroker(brokerId, { hasJoined: false })
    })
  }

  /** Returns true if the broker is new. A known broker may have a new address. */
  #learnBroker(broker: InitialCluster['brokers'][number]): boolean {
    const { metadata } = this.#services
    const isNew = !metadata.nodes.has(broker.nodeId)
    if (isNew && metadata.nodes.size >= BROKERS_MAX) return false
    metadata.learnNode(broker)
    if (isNew) this.#ask(broker.nodeId)
    return isNew
  }

  #ask(broker: number): void {
    const { connections, world } = this.#services
    if (connections.isClosed) return
    // A broker may restart between two requests.
    if (connections.hasFailed(broker)) this.#setDown(broker, true)
    const body = { topics: [{ name: this.#session.settings.topic }], allowAutoTopicCreation: false }
    const askedMs = this.#session.nowMs()
    connections.request(
      broker,
      apis.metadata,
      () => body,
      {},
      (_error, response) => {
        if (connections.isClosed) return
        this.#setDown(broker, response === undefined)
        if (response !== undefined) this.#learn(broker, response, askedMs)
        world.clock.setTimer(ASK_EVERY_MS * 1000, () => this.#ask(broker))
      },
    )
  }

  #setDown(broker: number, isDown: boolean): void {
    if (!this.#ledger.setDown(broker, isDown, this.#session.nowMs())) return
    this.#note({ kind: isDown ? 'broker-down' : 'broker-up', broker })
  }

  #learn(source: number, { brokers, topics: [topic] }: MetadataResponse, askedMs: number): void {
    for (const broker of brokers) {
      if (!this.#learnBroker(broker)) continue
      this.#ledger.addBroker(broker.nodeId, { hasJoined: true })
      this.#note({ kind: 'broker-added', broker: broker.nodeId })
    }
    const partitions = topic === undefined ? [] : topicOfAnswer(topic, this.#session.settings.topic).partitions
    for (const partition of partitions) this.#learnPartition(source, partition)
    this.#ledger.setView(source, { askedMs, listed: new Set(brokers.map(({ nodeId }) => nodeId)), partitions })
  }

  #learnPartition(source: number, fresh: PartitionMetadata): void {
    const { partition, leader, leaderEpoch } = fresh
    const known = this.#ledger.partitions[partition]
    if (known === undefined || leaderEpoch < known.leaderEpoch) return
    // Before Kafka 2.1 there is no epoch in the response, so only a broker that names itself is believed.
    const isNewer = leaderEpoch > known.leaderEpoch || (leaderEpoch < 0 && leader === source)
    if (!isNewer && leader !== known.leader) return
    if (leader !== known.leader) this.#note({ kind: 'leader-changed', partition, from: known.leader, to: leader })
    const isr = source === leader ? fresh.isr : known.isr
    for (const broker of known.isr) if (!isr.includes(broker)) this.#note({ kind: 'isr-shrank', partition, broker })
    for (const broker of isr) if (!known.isr.includes(broker)) this.#note({ kind: 'isr-grew', partition, broker })
    const { replicas } = isNewer || source === leader ? fresh : known
    this.#ledger.setPartition({ ...fresh, replicas, isr })
  }

  #note(change: Change): void {
    this.counts[change.kind]++
    if (this.events.length < EVENTS_MAX) this.events.push({ atMs: this.#session.nowMs(), ...change })
  }
}
