/**
 * The operator of a run's cluster: a client on a machine of its own that asks for reassignments, elections and feature levels.
 * What becomes of a request is judged by the committed metadata, not by its answer.
 */

import { callApi } from '../../client/api-call.ts'
import { clientSettings } from '../../client/options.ts'
import { clientRules } from '../../client/rules.ts'
import { openServices, type Services } from '../../client/services.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Encodable, Message } from '../../protocol/schema.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import type { OperatorActions } from '../faults/target.ts'
import { ELR_FEATURE } from '../model/metadata/cluster-state.ts'
import type { Plan } from '../plan/plan.ts'
import { clientOptionsOf } from '../programs/client-options.ts'

export const OPERATOR = { id: 999, hostName: 'operator' } as const

const TIMEOUT_MS = 5000
/** Kafka's number of a safe downgrade. */
const DOWNGRADE = 2

export class Operator implements OperatorActions {
  readonly #machines: SimulatedMachines
  readonly #plan: Plan
  /** Made at the first request: most plans have none. */
  #services: Services | undefined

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
      allowReplicationFactorChange: false,
      topics: [{ name: topic, partitions }],
    })
  }

  turnOffEligibleLeaders(): void {
    const featureUpdates = [{ feature: ELR_FEATURE, maxVersionLevel: 0, upgradeType: DOWNGRADE }]
    // It is refused until every controller has registered.
    this.#ask(apis.updateFeatures, { timeoutMs: TIMEOUT_MS, featureUpdates }, (code) => code === errorCode.NONE)
  }

  /** Gives up what is unanswered. */
  close(): void {
    this.#services?.connections.close()
  }

  #ask<Request extends Message>(
    api: Api<Request, Message>,
    body: Encodable<Request>,
    isLast = (code: unknown): boolean => code !== errorCode.NOT_CONTROLLER,
  ): void {
    this.#services ??= openServices(
      this.#machines.addNode(OPERATOR).startProcess(),
      clientSettings(clientOptionsOf(this.#plan, OPERATOR.hostName, 0)),
      clientRules,
    )
    const { connections } = this.#services
    const isFinal = (response: Readonly<Record<string, unknown>>) => isLast(response['errorCode'])
    const call = { api, body, isFinal, pickNode: () => connections.pickNode(), timeoutMs: 2 * TIMEOUT_MS }
    callApi(this.#services, call, () => undefined)
  }
}
