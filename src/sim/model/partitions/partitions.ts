/** The reference logs of all partitions, by topic id and index. Commits what leaders commit, and reports what has changed. */

import type { Uuid } from '../../../protocol/uuid.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { AtReplica, FactOf } from '../facts.ts'
import type { Node, PartitionLog, Replica } from '../nodes/node.ts'
import type { ReplicaState } from '../nodes/replica.ts'
import { PartitionLogState } from './partition-log.ts'

type Needs = Pick<Cluster, 'nowUs' | 'metadata' | 'node' | 'nodes'>

export class Partitions {
  /** By `PartitionLog.key`, including those of deleted topics. */
  readonly logs = new Map<string, PartitionLogState<Replica>>()
  readonly #model: Needs
  readonly #bus: FactBus
  readonly #unsettled = new Set<PartitionLog>()

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    const changed = ({ replica: { log } }: AtReplica) => log && this.#unsettled.add(log)
    bus.addPart({
      HighWatermarkMoved: (fact) => this.#commit(fact) && changed(fact),
      ReplicaRoleChanged: (fact) => {
        this.#commit(fact)
        if (fact.role !== 'none') changed(fact)
      },
      LogTruncated: changed,
      LogLoaded: changed,
      MetadataBatchCommitted: (fact) => this.#applyMetadata(fact),
    })
  }

  /** Returns the log of a partition, which is created when its first replica appears. */
  logOf(topicId: Uuid, name: string): PartitionLog {
    const created = new PartitionLogState<Replica>(this.#model, topicId, name)
    if (!this.logs.has(created.key)) this.logs.set(created.key, created)
    return this.logs.get(created.key)!
  }

  afterEvent(): void {
    if (this.#unsettled.size === 0) return
    for (const log of this.#unsettled) {
      const { partition } = log
      if (partition !== undefined) this.#bus.emit({ type: 'PartitionSettled', log, partition })
    }
    this.#unsettled.clear()
  }

  #commit({ replica }: AtReplica): boolean {
    const { log, role, highWatermark } = replica
    if (log === undefined || role !== 'leader' || highWatermark <= log.endOffset) return false
    const fromOffset = log.endOffset
    this.logs.get(log.key)!.applyCommit(replica)
    this.#bus.emit({ type: 'BatchesCommitted', log, fromOffset })
    return true
  }

  #applyMetadata({ records }: FactOf<'MetadataBatchCommitted'>): void {
    for (const record of records) {
      if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') continue
      const log = this.logs.get(`${record.topicId}/${record.partitionId}`)
      if (log === undefined) continue
      this.#unsettled.add(log)
      log.applyEpoch(log.partition?.leaderEpoch ?? 0)
      for (const replica of log.replicas as readonly ReplicaState<Node>[]) {
        if (record.replicas?.includes(replica.node.id) === false) replica.wasMovedAway = true
      }
    }
  }
}
