/** The replicas of `orders-0`, with their trace events and metadata made by hand. */

import type { BrokerEvent } from '../../../../../src/broker/observe/events.ts'
import { configRecord, ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import type { Api } from '../../../../../src/protocol/apis.ts'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { type Uuid, ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import {
  acknowledgedByEnough,
  committedRecordsStay,
  inSyncReplicasHaveWhatIsCommitted,
  leadersHaveWhatIsCommitted,
  shownIsCommitted,
} from '../../../../../src/sim/invariants/replicas/committed.ts'
import {
  leadersAreAsCommitted,
  onlyTheLeaderAppendsRecords,
  otherEpochsAreRefused,
} from '../../../../../src/sim/invariants/replicas/leader-epochs.ts'
import { deletionsReachEveryReplica } from '../../../../../src/sim/invariants/replicas/tombstones.ts'
import { type BatchOfTest, batch, logName, orders } from '../judge.ts'

type Change = Partial<Extract<MetadataRecordInput, { readonly type: 'PartitionChangeRecord' }>>

const usual = [
  ...[leadersAreAsCommitted, leadersHaveWhatIsCommitted, committedRecordsStay, onlyTheLeaderAppendsRecords],
  ...[inSyncReplicasHaveWhatIsCommitted, acknowledgedByEnough, shownIsCommitted, otherEpochsAreRefused],
  deletionsReachEveryReplica,
]

export class ReplicasJudge extends ObservedCluster {
  readonly state = this.model.metadata
  /** The id of the topic that has the name now. */
  topicId = 'qbuXg9PTauJKI-DL-Nsqww' as Uuid

  /** All replicas are in sync, and the first one leads. */
  constructor(
    replicas: readonly number[] = [1, 2, 3],
    invariants: readonly AnyInvariant[] = usual,
    isBeyondContract = false,
    isOfDesign = false,
  ) {
    super({ invariants, isBeyondContract, isOfDesign, nodes: replicas, settings: { 'min.insync.replicas': '2' } })
    this.create(replicas)
  }

  /** The violations, each with only the code of its invariant: `S2: message`. */
  get broken(): readonly string[] {
    return this.violations.map((one) => one.replace(/ [^:]*/, ''))
  }

  set minInSync(count: number) {
    this.commitMetadata(configRecord('min.insync.replicas', count, 'orders'))
  }

  /** The topic is created, with one partition; the first of its replicas leads, and all are in sync. */
  create(replicas: readonly number[]): void {
    const { topicId } = this
    const partition = { type: 'PartitionRecord', version: 2, partitionId: 0, topicId, replicas, isr: replicas } as const
    const others = { addingReplicas: [], removingReplicas: [], directories: replicas.map(() => ZERO_UUID) }
    this.commitMetadata(
      { type: 'TopicRecord', version: 0, name: 'orders', topicId },
      { ...partition, ...others, leader: replicas[0]!, leaderEpoch: 0, partitionEpoch: 0 },
    )
  }

  /** Brokers are registered with these epochs, unfenced, and eligible leader replicas are on. */
  register(...brokers: readonly (readonly [id: number, epoch: number])[]): void {
    const rest = { endPoints: [], features: [], rack: null, fenced: false, inControlledShutdown: false, logDirs: [] }
    this.commitMetadata(
      { type: 'FeatureLevelRecord', version: 0, name: 'eligible.leader.replicas.version', featureLevel: 1 },
      ...brokers.map(([brokerId, brokerEpoch]) => ({
        type: 'RegisterBrokerRecord' as const,
        version: 3,
        brokerId,
        brokerEpoch,
        ...rest,
        incarnationId: ZERO_UUID,
      })),
    )
  }

  /** The partition is another by the committed metadata. */
  change(change: Change): void {
    this.commitMetadata({ type: 'PartitionChangeRecord', version: 2, partitionId: 0, topicId: this.topicId, ...change })
  }

  /** The violations of the invariants with this code, as `S2: message`. */
  found(code: string): readonly string[] {
    return this.broken.filter((one) => one.startsWith(`${code}:`))
  }

  event(node: number, event: BrokerEvent): void {
    this.trace(node, event)
  }

  said(node: number, api: Api, request: unknown, response: unknown): void {
    this.request(node, api, request)(response)
  }

  leads(node: number, leaderEpoch: number, highWatermark = 0): void {
    this.#is(node, 'leader', leaderEpoch, highWatermark)
  }

  follows(node: number, leaderEpoch: number, highWatermark = 0): void {
    this.#is(node, 'follower', leaderEpoch, highWatermark)
  }

  loses(node: number): void {
    this.#is(node, 'none', 0, 0)
  }

  /** The nodes append the same batch. */
  append(nodes: readonly number[], of: BatchOfTest): void {
    for (const node of nodes) this.appendBatch(node, orders, batch(of))
  }

  high(nodes: readonly number[], highWatermark: number): void {
    for (const node of nodes) this.event(node, { type: 'HighWatermarkMoved', partition: orders, highWatermark })
  }

  truncate(node: number, endOffset: number): void {
    this.event(node, { type: 'LogTruncated', partition: orders, endOffset })
  }

  /** A batch reaches a node's disk, but a crash prevents its trace event. */
  adopt(node: number, of: BatchOfTest): void {
    this.filesOf(node).set(logName(orders, of.at), batch(of))
  }

  crash(node: number, how: 'process-kill' | 'power-loss'): void {
    this.model.apply({ type: 'ProcessEnded', node, how })
  }

  /** The process crashes, and the next one finds that its log ends at this offset. */
  reload(node: number, how: 'process-kill' | 'power-loss', endOffset: number): void {
    this.crash(node, how)
    this.event(node, { type: 'BrokerStarting', clean: false })
    this.event(node, { type: 'ImageApplied', endOffset: this.state.endOffset, hash: '' })
    const found = { startOffset: 0, endOffset, recovered: true, truncatedBytes: 0 }
    this.event(node, { type: 'LogLoaded', partition: orders, ...found })
  }

  #is(node: number, role: 'leader' | 'follower' | 'none', leaderEpoch: number, highWatermark: number): void {
    const { topicId } = this
    this.event(node, { type: 'ReplicaRoleChanged', partition: orders, topicId, role, leaderEpoch, highWatermark })
  }
}

/** Nodes 1, 2 and 3 have offsets 0 to 2 of epoch 0, of which 0 and 1 are committed; node 1 leads. */
export function replicated(): ReplicasJudge {
  const judge = new ReplicasJudge()
  judge.leads(1, 0)
  judge.follows(2, 0)
  judge.follows(3, 0)
  for (const at of [0, 1, 2]) judge.append([1, 2, 3], { at })
  judge.high([1, 2, 3], 2)
  return judge
}
