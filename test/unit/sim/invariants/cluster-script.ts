/**
 * Three nodes with a registered broker each, and `orders-0` with all of them in sync. Node 1 is the active controller and leads
 * the partition. A test scripts what they do next.
 */

import { describe, expect, test } from 'vitest'
import { configRecord } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { type Api, apis } from '../../../../src/protocol/apis.ts'
import type { MetadataRecordInput } from '../../../../src/protocol/metadata-records/table.ts'
import { parseUuid, type Uuid } from '../../../../src/protocol/uuid.ts'
import type { AnyInvariant } from '../../../../src/sim/invariants/invariant.ts'
import { QuorumScript } from './quorum-script.ts'

export const uuid = (letter: string): Uuid => parseUuid(`AAAAAAAAAAAAAAAAAAA${letter}AA`)!
export const topicId = uuid('T')
export const directoryOf = (broker: number): Uuid => uuid(String(broker))
export const SESSION_MS = 9000

export function registration(brokerId: number, brokerEpoch: number, rest: object = {}): MetadataRecordInput {
  const usual = { endPoints: [], features: [], rack: null, fenced: false, logDirs: [directoryOf(brokerId)] }
  return {
    type: 'RegisterBrokerRecord',
    version: 3,
    brokerId,
    brokerEpoch,
    incarnationId: uuid('I'),
    ...usual,
    ...rest,
  }
}

export function newPartition(partitionId: number, replicas: readonly number[], rest: object = {}): MetadataRecordInput {
  const lists = {
    replicas,
    isr: replicas,
    removingReplicas: [],
    addingReplicas: [],
    directories: replicas.map(directoryOf),
  }
  const roles = { leader: replicas[0]!, leaderEpoch: 0, partitionEpoch: 0 }
  return { type: 'PartitionRecord', version: 2, partitionId, topicId, ...lists, ...roles, ...rest }
}

/** A change of `orders-0`. */
export function change(
  fields: { readonly replicas?: readonly number[] } & Readonly<Record<string, unknown>>,
): MetadataRecordInput {
  const directories = fields.replicas?.map(directoryOf) ?? null
  return { type: 'PartitionChangeRecord', version: 2, partitionId: 0, topicId, directories, ...fields }
}

/** The epoch of each broker is one less than its id. */
export function brokerChange(brokerId: number, fields: object): MetadataRecordInput {
  return { type: 'BrokerRegistrationChangeRecord', version: 1, brokerId, brokerEpoch: brokerId - 1, ...fields }
}

export class ClusterScript extends QuorumScript {
  constructor(invariant: AnyInvariant, settings: Readonly<Record<string, string>> = {}) {
    super([invariant], settings)
    for (const node of [1, 2, 3]) {
      this.trace(node, { type: 'BrokerStarting', clean: true })
      this.role(node, node === 1 ? 'leader' : 'follower', 1, 1)
    }
    this.commitMetadata(
      ...[1, 2, 3].map((id) => registration(id, id - 1)),
      { type: 'FeatureLevelRecord', version: 0, name: 'eligible.leader.replicas.version', featureLevel: 1 },
      configRecord('min.insync.replicas', 2),
      { type: 'TopicRecord', version: 0, name: 'orders', topicId },
      newPartition(0, [1, 2, 3]),
    )
    this.trace(1, { type: 'ControllerElected', epoch: 1 })
    for (const node of [1, 2, 3]) this.model.apply({ type: 'ProcessReady', node })
  }

  /** The controller receives a request. Returns the function that responds. */
  ask(api: Api, request: object): (response: object) => void {
    this.trace(1, { type: 'ControllerRequestStarted', api: api.key, version: api.versions.max, request })
    return (response) => {
      this.trace(1, {
        type: 'ControllerRequestAnswered',
        api: api.key,
        request,
        response: { errorCode: 0, ...response },
      })
    }
  }

  /** The broker has applied all metadata, unless `rest` says otherwise. */
  heartbeat(brokerId: number, rest: object = {}): (response: object) => void {
    const wishes = { wantFence: false, wantShutDown: false, currentMetadataOffset: this.model.metadata.endOffset - 1 }
    const respond = this.ask(apis.brokerHeartbeat, { brokerId, brokerEpoch: brokerId - 1, ...wishes, ...rest })
    return (response) => respond({ isCaughtUp: true, isFenced: false, shouldShutDown: false, ...response })
  }

  /** Broker 1 proposes an ISR for the partition's current state. Returns the function that responds for the partition. */
  propose(isr: readonly number[]): (result: object) => void {
    const { leaderEpoch, partitionEpoch } = this.model.metadata.partition(topicId, 0)!
    const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: brokerId - 1 }))
    const partitions = [
      { partitionIndex: 0, leaderEpoch, partitionEpoch, newIsr: [], newIsrWithEpochs, leaderRecoveryState: 0 },
    ]
    const respond = this.ask(apis.alterPartition, { brokerId: 1, brokerEpoch: 0, topics: [{ topicId, partitions }] })
    return (result) => respond({ topics: [{ topicId, partitions: [{ partitionIndex: 0, errorCode: 0, ...result }] }] })
  }
}

/** A name, what happens, and a part of the violation's message, or null if the invariant must be checked and hold. */
type Case<Script = ClusterScript> = readonly [name: string, script: (cluster: Script) => void, violation: string | null]

/** Describes an invariant by its cases, each on a new cluster. */
export function describeCases<Script extends ClusterScript>(
  invariant: AnyInvariant,
  create: (invariant: AnyInvariant) => Script,
  cases: readonly Case<Script>[],
): void {
  describe(invariant.name, () => {
    test.each(cases)('%s', (_name, script, violation) => {
      const cluster = create(invariant)
      script(cluster)
      expect(cluster.messages.slice(0, 1)).toEqual(violation === null ? [] : [expect.stringContaining(violation)])
      if (violation === null) expect(cluster.checked).toContain(invariant.name)
    })
  })
}
