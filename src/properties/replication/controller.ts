/**
 * Stands in for the quorum, the controller and the transaction coordinator. It commits at once, and has no timers: commands fence
 * brokers and move partitions. The elections, and the effects of a replica's directory, are those of the real controller.
 */

import { changeTowards, type PartitionGoal } from '../../broker/controller/partitions/partition-change.ts'
import { goalOfAssignment } from '../../broker/controller/partitions/replica-directories.ts'
import { FENCE, partitionChange, registrationChange, UNFENCE } from '../../broker/controller/records.ts'
import { controllerRules } from '../../broker/controller/rules.ts'
import { MetadataImage } from '../../broker/metadata/image.ts'
import { directoryIn, type PartitionImage } from '../../broker/metadata/partition-image.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { AlterPartitionRequest } from '../../protocol/messages/56-alter-partition.ts'
import type { MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { FULL_DIRECTORY, LOST_DIRECTORY, type Uuid } from '../../protocol/uuid.ts'
import { ELR_FEATURE } from '../../sim/model/metadata/cluster-state.ts'
import { without } from '../../sim/model/metadata/node-lists.ts'
import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import { configRecords, decoded, partitionRecord, topicIdOf, topicRecord } from '../fixtures/metadata-records.ts'
import { METADATA, metadataBatch } from '../fixtures/observed-cluster.ts'
import { firstOf, lastOf, lookUp } from '../harness/present.ts'
import { ensure } from '../harness/property.ts'
import type { Server } from './network.ts'
import { CONTROLLER, type Stage } from './stage.ts'
import { Verifications } from './verifications.ts'

type Proposal = AlterPartitionRequest['topics'][number]['partitions'][number]

export class Controller implements Server {
  readonly image = new MetadataImage()
  readonly log: Parameters<MetadataImage['apply']>[0][] = []
  readonly clock: Clock
  /** The coordinator's error for each transactional id. Default: none. */
  readonly verdicts = new Map<string, number>()
  /** Set if the next request reaches a former controller, which refuses it or each of its partitions. */
  deposed: 'request' | 'partition' | undefined
  readonly #stage: Stage
  readonly #onCommitted: () => void
  readonly #verifications: Verifications

  constructor(stage: Stage, onCommitted: () => void) {
    this.#stage = stage
    this.#onCommitted = onCommitted
    this.#verifications = new Verifications(stage.model)
    this.clock = stage.machines.node(CONTROLLER).startProcess().clock
    this.commit([{ type: 'FeatureLevelRecord', version: 0, name: ELR_FEATURE, featureLevel: 1 }])
  }

  get partitions(): PartitionImage[] {
    return [...this.image.topics()].flatMap(({ partitions }) => partitions)
  }

  nameOf({ topicId, index }: PartitionImage): string {
    return `${this.image.topicById(topicId)!.name}-${index}`
  }

  /** The broker must be registered. */
  registration(id: number) {
    const broker = this.image.broker(id)
    assert(broker !== undefined, 'the broker is registered')
    return broker
  }

  isActive(id: number): boolean {
    return this.#stage.model.metadata.isActive(id)
  }

  commit(inputs: readonly MetadataRecordInput[]): void {
    if (inputs.length === 0) return
    const { model } = this.#stage
    const baseOffset = this.image.endOffset
    const endOffset = baseOffset + inputs.length
    const batch = metadataBatch(inputs, baseOffset)
    this.log.push({ baseOffset, endOffset, epoch: 1, records: inputs.map(decoded) })
    this.image.apply(lastOf(this.log))
    model.applyTrace(CONTROLLER, { type: 'BatchAppended', partition: METADATA, baseOffset, endOffset, batch })
    model.applyTrace(CONTROLLER, { type: 'MetadataCommitted', endOffset })
    this.#onCommitted()
  }

  /** Returns the new broker epoch. Broker 1 is in one rack, and the others are in another. */
  register(brokerId: number, directory: Uuid, previousEpoch: number): number {
    const unsafeReplicas = this.image.broker(brokerId)?.brokerEpoch === previousEpoch ? [] : [brokerId]
    const brokerEpoch = this.image.endOffset
    const endPoints = [{ name: 'PLAINTEXT', host: 'broker', port: brokerId, securityProtocol: 0 }]
    const identity = { brokerId, brokerEpoch, incarnationId: topicIdOf(brokerEpoch), logDirs: [directory] }
    const place = { endPoints, rack: brokerId === 1 ? 'east' : 'west', features: [] }
    this.commit([
      ...this.#departure(brokerId, unsafeReplicas),
      { type: 'RegisterBrokerRecord', version: 3, fenced: true, ...identity, ...place },
    ])
    return brokerEpoch
  }

  fence(id: number): void {
    this.commit([...this.#departure(id), registrationChange(this.registration(id), { fenced: FENCE })])
  }

  beginShutdown(id: number): void {
    this.commit([registrationChange(this.registration(id), { inControlledShutdown: 1 }), ...this.#departure(id)])
  }

  unfence(id: number): void {
    this.commit([registrationChange(this.registration(id), { fenced: UNFENCE })])
    this.commit(this.partitions.flatMap((partition) => this.#towards(partition, {})))
  }

  change(partition: PartitionImage, goal: PartitionGoal): void {
    this.commit(this.#towards(partition, goal))
  }

  /** One of the replicas must be active. */
  createTopic(name: string, replicas: readonly number[], count: number): void {
    const { segmentBytes, topicSettings } = this.#stage.setup
    const id = topicIdOf(this.image.endOffset)
    this.commit([
      topicRecord(name, id),
      ...configRecords(name, { 'internal.segment.bytes': String(segmentBytes), ...topicSettings }),
      ...Array.from({ length: count }, (_, index) => this.newPartition(id, index, replicas)),
    ])
  }

  newPartition(topicId: Uuid, index: number, replicas: readonly number[]): MetadataRecordInput {
    const isr = replicas.filter((id) => this.isActive(id))
    const directories = replicas.map((id) => this.#directoryOf(id))
    return Object.assign(partitionRecord(topicId, index, replicas), { isr, leader: isr[0], directories })
  }

  readonly handle: Server['handle'] = ({ request: { api, client } }, body, respond) => {
    if (api === apis.addPartitionsToTxn) return respond(this.#verify(client, body as never))
    const { brokerId, brokerEpoch } = body as AlterPartitionRequest
    if (this.registration(brokerId).brokerEpoch !== brokerEpoch)
      return respond({ errorCode: errorCode.STALE_BROKER_EPOCH, topics: [], directories: [] })
    const { deposed } = this
    this.deposed = undefined
    if (api === apis.alterPartition && deposed !== 'request')
      respond(this.#alterAll(body as never, deposed !== undefined))
    else
      respond(
        deposed ? { errorCode: errorCode.NOT_CONTROLLER, topics: [], directories: [] } : this.#assign(body as never),
      )
  }

  #alterAll({ brokerId, topics }: AlterPartitionRequest, isDeposed: boolean) {
    ensure(topics.length > 0, `broker ${brokerId} sends AlterPartition without a change`)
    const resultOf = (topicId: Uuid, proposal: Proposal) => {
      const { partitionIndex } = proposal
      const current = () => this.image.topicById(topicId)?.partitions[partitionIndex]
      const code = isDeposed ? 'NOT_CONTROLLER' : this.#alter(current(), proposal)
      const name = code === 'NONE' && current()!.leader !== brokerId ? 'NEW_LEADER_ELECTED' : code
      if (name !== 'NONE')
        this.#stage.context.note(`the controller refuses the AlterPartition of broker ${brokerId} with ${name}`)
      const { leader = 0, leaderEpoch = 0, isr = [], partitionEpoch = 0 } = name === 'NONE' ? current()! : {}
      return { partitionIndex, errorCode: errorCode[name], leaderId: leader, leaderEpoch, isr, partitionEpoch }
    }
    return {
      errorCode: errorCode.NONE,
      topics: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map((one) => resultOf(topicId, one)),
      })),
    }
  }

  #alter(partition: PartitionImage | undefined, proposal: Proposal): keyof typeof errorCode {
    const { setup, context } = this.#stage
    const isApache = setup.hasApacheController && setup.minInSync === 2
    if (partition === undefined) return 'UNKNOWN_TOPIC_ID'
    if (proposal.leaderEpoch < partition.leaderEpoch) return 'FENCED_LEADER_EPOCH'
    if (proposal.partitionEpoch < partition.partitionEpoch) return 'INVALID_UPDATE_VERSION'
    const isr = proposal.newIsrWithEpochs.map(({ brokerId }) => brokerId)
    const isValid = isr.includes(partition.leader) && without(isr, partition.replicas).length === 0
    ensure(isValid, `the ISR [${isr}] is proposed for ${this.nameOf(partition)}, which is invalid`)
    const areEligible = proposal.newIsrWithEpochs.every(
      ({ brokerId: id, brokerEpoch }) =>
        this.isActive(id) &&
        directoryIn(partition, id) !== LOST_DIRECTORY &&
        [-1, this.registration(id).brokerEpoch].includes(brokerEpoch),
    )
    if (!areEligible) {
      context.reach('refused ISR change')
      if (!isApache) this.commit([partitionChange(partition, {})])
      return 'INELIGIBLE_REPLICA'
    }
    const changes = this.#towards(partition, { isr, leaderRecoveryState: 0 })
    const isReordered = isApache && changes.length === 0 && isr.join() !== partition.isr.join()
    this.commit(isReordered ? [partitionChange(partition, { isr })] : changes)
    return 'NONE'
  }

  #assign({ brokerId, directories }: Decoded<typeof apis.assignReplicasToDirs.request>) {
    for (const { id, topics } of directories) {
      ensure(topics.length > 0, `broker ${brokerId} reports a directory without replicas`)
      if (id === LOST_DIRECTORY) this.#stage.context.reach('a replica is withdrawn')
      else if (id !== FULL_DIRECTORY) this.#stage.context.reach('replicas on a new disk')
      for (const { topicId, partitions } of topics)
        for (const { partitionIndex } of partitions) {
          const partition = this.image.topicById(topicId)?.partitions[partitionIndex]
          const goal = partition && goalOfAssignment(partition, this.registration(brokerId), id)
          if (partition !== undefined && goal !== undefined) this.change(partition, goal)
        }
    }
    return { errorCode: errorCode.NONE, directories: [] }
  }

  #verify(broker: number, { transactions }: Decoded<typeof apis.addPartitionsToTxn.request>) {
    const resultsByTransaction = transactions.map(({ transactionalId, producerId, topics }) => {
      const partitionErrorCode = this.verdicts.get(transactionalId) ?? errorCode.NONE
      for (const { name, partitions } of partitionErrorCode === errorCode.NONE ? topics : [])
        for (const index of partitions) this.#verifications.confirm(broker, `${name}-${index}`, producerId)
      const topicResults = topics.map(({ name, partitions }) => ({
        name,
        resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode })),
      }))
      return { transactionalId, topicResults }
    })
    return { errorCode: errorCode.NONE, resultsByTransaction }
  }

  #departure(id: number, unsafeReplicas: readonly number[] = []): MetadataRecordInput[] {
    return this.partitions.flatMap((one) => this.#towards(one, { isr: without(one.isr, [id]), unsafeReplicas }, id))
  }

  #towards(partition: PartitionImage, goal: PartitionGoal, departing?: number): MetadataRecordInput[] {
    const directoryOf = (id: number) => this.#directoryOf(id)
    const isInPlace = (id: number) =>
      [directoryOf(id), FULL_DIRECTORY].includes(goal.directories?.get(id) ?? directoryIn(partition, id)!)
    const mayLead = (id: number) => id !== departing && this.isActive(id) && isInPlace(id)
    const { minInSync } = this.#stage.setup
    const change = changeTowards(partition, goal, {
      rules: controllerRules,
      mayLead,
      directoryOf,
      minInSync,
      tracksEligible: true,
    })
    return change === undefined ? [] : [change]
  }

  #directoryOf(id: number): Uuid {
    return firstOf(lookUp(this.#stage.model.metadata.brokers, id).directories)
  }
}
