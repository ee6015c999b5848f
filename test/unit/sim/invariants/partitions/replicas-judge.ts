/** The judges of a replicated partition, fed by hand: what its brokers tell of `orders-0`, and what the metadata says of it. */

import type { BrokerEvent } from '../../../../../src/broker/observe/events.ts'
import type { Api } from '../../../../../src/protocol/apis.ts'
import { crc32c } from '../../../../../src/protocol/crc32c.ts'
import { encodeMetadataRecord, type MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { readBatchHeader } from '../../../../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { type Uuid, ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { Ghost } from '../../../../../src/sim/invariants/ghost.ts'
import { PartitionWatch } from '../../../../../src/sim/invariants/partitions/partition-watch.ts'
import { ClusterState } from '../../../../../src/sim/model/metadata/cluster-state.ts'
import { type BatchOfTest, batch, orders } from '../judge.ts'

type Change = Partial<Extract<MetadataRecordInput, { readonly type: 'PartitionChangeRecord' }>>

export class ReplicasJudge {
  readonly broken: string[] = []
  readonly state = new ClusterState()
  readonly watch: PartitionWatch
  /** Of the topic that has the name at present. */
  topicId = 'qbuXg9PTauJKI-DL-Nsqww' as Uuid
  /** `min.insync.replicas` of the topic. */
  minInSync = 2
  nowUs = 0
  readonly #ghosts: ReadonlyMap<number, Ghost>
  #metadataEnd = 0

  /** Each of the replicas is in sync; the first one leads. */
  constructor(replicas: readonly number[] = [1, 2, 3]) {
    this.#ghosts = new Map(
      replicas.map((id) => [id, new Ghost(() => false, { onLoss: (loss) => this.watch.onLoss(id, loss) })]),
    )
    this.watch = new PartitionWatch({
      state: this.state,
      ghostOf: (node) => this.#ghosts.get(node)!,
      nowUs: () => this.nowUs,
      nameOf: (node) => `node ${node}`,
      minInSync: () => this.minInSync,
      isFlushedBeforeAnswer: () => false,
      broken: (name) => (message) => this.broken.push(`${name.split(' ')[0]}: ${message}`),
    })
    this.create(replicas)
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

  /** Metadata records are committed, in one batch. */
  commitMetadata(...records: readonly MetadataRecordInput[]): void {
    const values = records.map((record) => ({ timestamp: 5, key: null, value: encodeMetadataRecord(record) }))
    const bytes = encodeBatch({ baseOffset: this.#metadataEnd, leaderEpoch: 1, records: values }, crc32c)
    this.#metadataEnd += records.length
    this.watch.onMetadata(this.state.apply({ header: readBatchHeader(bytes, 0), bytes }))
    this.watch.afterEvent()
  }

  /** Brokers are registered with these epochs, unfenced, and eligible leader replicas are on. */
  register(...brokers: readonly (readonly [id: number, epoch: number])[]): void {
    const rest = { endPoints: [], features: [], rack: null, fenced: false, inControlledShutdown: false, logDirs: [] }
    this.commitMetadata(
      { type: 'FeatureLevelRecord', version: 0, name: 'eligible.leader.replicas.version', featureLevel: 1 },
      ...brokers.map(([brokerId, brokerEpoch]) => ({
        ...{ type: 'RegisterBrokerRecord' as const, version: 3, brokerId, brokerEpoch, ...rest },
        incarnationId: ZERO_UUID,
      })),
    )
  }

  /** The partition is another by the committed metadata. */
  change(change: Change): void {
    this.commitMetadata({ type: 'PartitionChangeRecord', version: 2, partitionId: 0, topicId: this.topicId, ...change })
  }

  /** What one kind of judges found: `S2`. */
  found(code: string): readonly string[] {
    return this.broken.filter((message) => message.startsWith(`${code}:`))
  }

  event(node: number, event: BrokerEvent): void {
    this.#ghosts.get(node)!.observe(event)
    this.watch.onEvent(node, event)
    this.watch.afterEvent()
  }

  /** A client was answered by a node. */
  said(node: number, api: Api, request: unknown, response: unknown): void {
    const version = api.versions.max
    const seen = {
      connection: 1,
      client: 10,
      server: node,
      api,
      version,
      correlationId: 1,
      clientId: null,
      body: request,
      atUs: this.nowUs,
    }
    this.watch.onResponse({ request: seen, body: response })
    this.watch.afterEvent()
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
    const bytes = batch(of)
    const { baseOffset, lastOffset } = readBatchHeader(bytes, 0)
    for (const node of nodes) {
      this.event(node, {
        type: 'BatchAppended',
        partition: orders,
        baseOffset,
        endOffset: lastOffset + 1,
        batch: bytes,
      })
    }
  }

  high(nodes: readonly number[], highWatermark: number): void {
    for (const node of nodes) this.event(node, { type: 'HighWatermarkMoved', partition: orders, highWatermark })
  }

  truncate(node: number, endOffset: number): void {
    this.event(node, { type: 'LogTruncated', partition: orders, endOffset })
  }

  /** A batch is in a node's log whose append its life did not live to tell. */
  adopt(node: number, of: BatchOfTest): void {
    this.#ghosts.get(node)!.adopt(orders, [batch(of)])
  }

  /** A life ended like that, and the next one finds its log to end there. */
  reload(node: number, how: 'process-kill' | 'power-loss', endOffset: number): void {
    this.#ghosts.get(node)!.lifeEnded(how, 77)
    if (how === 'power-loss') this.watch.loses(node, 'power')
    this.event(node, { type: 'BrokerStarting', clean: false })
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
