/**
 * The operator of a run's cluster: a client on its own machine that sends the requests of maintenance. It ignores the responses,
 * because the invariants check them together with their effects.
 */

import { TRANSACTION_VERSION } from '../../broker/metadata/features.ts'
import { callApi } from '../../client/api-call.ts'
import { CoordinatorCalls } from '../../client/coordinator-calls.ts'
import { clientSettings } from '../../client/options.ts'
import { clientRules } from '../../client/rules.ts'
import { openServices, type Services } from '../../client/services.ts'
import { fenceProducer } from '../../client/transactions/transaction-admin.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, ELECTION_TYPE, UPGRADE_TYPE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { IncrementalAlterConfigsResponse } from '../../protocol/messages/44-incremental-alter-configs.ts'
import type { Encodable, Message } from '../../protocol/schema.ts'
import type { World } from '../../world/world.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import { EMPTY_TOPIC, type EmptyTopicShape, type OperatorActions } from '../faults/target.ts'
import { ELR_FEATURE } from '../model/metadata/cluster-state.ts'
import type { Plan } from '../plan/plan.ts'
import { ADMIN_USER } from '../plan/security.ts'
import { clientOptionsOf } from '../programs/client-options.ts'

export const OPERATOR = { id: 999, hostName: 'operator' } as const

const TIMEOUT_MS = 5000
/** Long enough for a healed cluster to elect a controller. */
const LIFT_MS = 60_000
const SIDES = ['leader', 'follower'] as const

export class Operator implements OperatorActions {
  readonly #machines: SimulatedMachines
  readonly #plan: Plan
  /** The level that was requested last. */
  #transactionVersion = 2
  /** Created at the first request, because many plans have none. */
  #services: Services | undefined
  #world: World | undefined
  #hasThrottled = false

  constructor(machines: SimulatedMachines, plan: Plan) {
    this.#machines = machines
    this.#plan = plan
  }

  electPreferredLeaders(): void {
    this.#ask(apis.electLeaders, { topicPartitions: null, timeoutMs: TIMEOUT_MS })
  }

  reassign(topic: string, partition: number, nodes: readonly number[] | undefined): void {
    const partitions = [{ partitionIndex: partition, replicas: nodes ?? null }]
    this.#ask(apis.alterPartitionReassignments, {
      timeoutMs: TIMEOUT_MS,
      allowReplicationFactorChange: topic === EMPTY_TOPIC,
      topics: [{ name: topic, partitions }],
    })
  }

  provideEmptyTopic({
    partitions: numPartitions,
    replicas: replicationFactor,
    minInSync,
    isUnclean,
  }: EmptyTopicShape): void {
    const settings = { 'min.insync.replicas': String(minInSync), 'unclean.leader.election.enable': String(isUnclean) }
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value }))
    const topics = [{ name: EMPTY_TOPIC, numPartitions, replicationFactor, assignments: [], configs }]
    // One of the two requests fails.
    this.#configure(CONFIG_RESOURCE.topic, EMPTY_TOPIC, settings)
    this.#ask(apis.createTopics, { topics, timeoutMs: TIMEOUT_MS, validateOnly: false })
  }

  electUncleanly(count: number): void {
    const topicPartitions = [{ topic: EMPTY_TOPIC, partitions: Array.from({ length: count }, (_, index) => index) }]
    this.#ask(apis.electLeaders, { electionType: ELECTION_TYPE.unclean, topicPartitions, timeoutMs: TIMEOUT_MS })
  }

  unregister(brokerId: number): void {
    this.#ask(apis.unregisterBroker, { brokerId })
  }

  switchEligibleLeaders(isEnabled: boolean): void {
    const featureUpdates = [
      {
        feature: ELR_FEATURE,
        maxVersionLevel: Number(isEnabled),
        upgradeType: isEnabled ? UPGRADE_TYPE.upgrade : UPGRADE_TYPE.safeDowngrade,
      },
    ]
    // It is refused until every controller has registered.
    this.#ask(apis.updateFeatures, { timeoutMs: TIMEOUT_MS, featureUpdates }, (code) => code === errorCode.NONE)
  }

  setTransactionVersion(level: number): void {
    const upgradeType = level < this.#transactionVersion ? UPGRADE_TYPE.safeDowngrade : UPGRADE_TYPE.upgrade
    const featureUpdates = [{ feature: TRANSACTION_VERSION, maxVersionLevel: level, upgradeType }]
    this.#transactionVersion = level
    this.#ask(
      apis.updateFeatures,
      { timeoutMs: TIMEOUT_MS, featureUpdates },
      (code) => code === errorCode.NONE || level !== this.#transactionVersion,
    )
  }

  throttle(topic: string, side: 'leader' | 'follower', bytesPerSecond: number): void {
    this.#hasThrottled = true
    this.#configure(CONFIG_RESOURCE.broker, '', { [`${side}.replication.throttled.rate`]: String(bytesPerSecond) })
    this.#configure(CONFIG_RESOURCE.topic, topic, { [`${side}.replication.throttled.replicas`]: '*' })
  }

  removeMember(groupId: string, memberId: string, done: () => void): void {
    this.#services ??= this.#open()
    const body = { groupId, members: [{ memberId, groupInstanceId: null, reason: 'removed by an operator' }] }
    new CoordinatorCalls(this.#services, groupId).call(
      { api: apis.leaveGroup, body, timeoutMs: TIMEOUT_MS, codesOf: (response) => [response.errorCode] },
      done,
    )
  }

  fenceProducer(transactionalId: string, done: () => void): void {
    this.#services ??= this.#open()
    void fenceProducer(this.#services, transactionalId).then(done)
  }

  /** Abandons the pending requests and lifts the throttles, which would keep replicas from catching up in time. */
  close(): void {
    this.#services?.connections.close()
    if (!this.#hasThrottled) return
    const services = this.#open()
    const { connections } = services
    const configs = SIDES.map((side) => ({
      name: `${side}.replication.throttled.rate`,
      configOperation: CONFIG_OPERATION.delete,
      value: null,
    }))
    const body = {
      resources: [{ resourceType: CONFIG_RESOURCE.broker, resourceName: '', configs }],
      validateOnly: false,
    }
    const isFinal = ({ responses }: IncrementalAlterConfigsResponse) => responses[0]?.errorCode === errorCode.NONE
    const call = {
      api: apis.incrementalAlterConfigs,
      body,
      isFinal,
      pickNode: () => connections.pickNode(),
      timeoutMs: LIFT_MS,
    }
    callApi(services, call, () => connections.close())
  }

  #open(): Services {
    this.#world ??= this.#machines.addNode(OPERATOR).startProcess()
    return openServices(
      this.#world,
      clientSettings(clientOptionsOf(this.#plan, OPERATOR.hostName, 0, ADMIN_USER)),
      clientRules,
    )
  }

  #configure(resourceType: number, resourceName: string, settings: Readonly<Record<string, string>>): void {
    const configs = Object.entries(settings).map(([name, value]) => ({
      name,
      configOperation: CONFIG_OPERATION.set,
      value,
    }))
    this.#ask(apis.incrementalAlterConfigs, {
      resources: [{ resourceType, resourceName, configs }],
      validateOnly: false,
    })
  }

  #ask<Request extends Message>(
    api: Api<Request, Message>,
    body: Encodable<Request>,
    isLast = (code: unknown): boolean => code !== errorCode.NOT_CONTROLLER,
  ): void {
    this.#services ??= this.#open()
    const { connections } = this.#services
    const isFinal = (response: Readonly<Record<string, unknown>>) => isLast(response['errorCode'])
    const call = { api, body, isFinal, pickNode: () => connections.pickNode(), timeoutMs: 2 * TIMEOUT_MS }
    callApi(this.#services, call, () => undefined)
  }
}
