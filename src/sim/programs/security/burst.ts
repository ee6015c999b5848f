/** The greedy tenant's part of a burst. It logs in as the administrator's user, so that no ACL stops it before its limit does. */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { outcomeOf } from '../../../protocol/response-outcome.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { BROKER_PORT } from '../../devices/ports.ts'
import type { Plan } from '../../plan/plan.ts'
import { ADMIN_USER, BURST_MS, type BurstStep, credentialsOf, hasSasl, TENANT_RESOURCES } from '../../plan/security.ts'
import { hostNameOf } from '../../plan/topology.ts'
import type { Machine, ObservedModel } from '../program.ts'
import { RawConnection, rawRequest } from './raw-connection.ts'

/** It tries to open this many times the connections that its limit allows. */
const EXCESS = 4
const REQUEST_PAUSE_MS = 90
/** It evades a longer throttle time by reconnecting. */
const MUTED_MS_MAX = 600
/** It waits no longer for a response, so that it does not prolong the run. */
const WAIT_MS = 1500

interface Surroundings {
  readonly model: ObservedModel
  nowUs(): number
}

/** Pauses, and returns whether the burst goes on. */
type GoesOn = (pauseMs: number) => Promise<boolean>

export async function burst(
  machine: Machine,
  plan: Plan,
  step: BurstStep,
  { model, nowUs }: Surroundings,
): Promise<void> {
  const { broker: node, of } = step
  const address = { host: hostNameOf(plan, node), port: BROKER_PORT }
  await machine.sleepUntil(step.atMs)
  const endUs = nowUs() + BURST_MS * 1000
  const goesOn: GoesOn = (pauseMs) => machine.sleep(pauseMs).then(() => nowUs() < endUs)
  const mutations = { perSecond: step.perSecond, turn: step.id }
  const converse = async (connection: RawConnection): Promise<void> => {
    if (hasSasl(plan)) await connection.logIn(credentialsOf(ADMIN_USER, 'PLAIN'))
    await (of === 'mutations'
      ? mutate(machine, connection, mutations, goesOn)
      : pushMetrics(machine, connection, goesOn))
  }
  const greet = (connection: RawConnection) => connection.request(rawRequest(apis.apiVersions, {}, 0), WAIT_MS)
  const connect = async (): Promise<void> => {
    const start = { node, client: machine.id, sinceUs: nowUs(), imageEnd: model.node(node).imageEnd }
    const isServed = (await RawConnection.use(machine, address, greet)) !== undefined
    const mayHaveTimedOut = nowUs() - start.sinceUs > WAIT_MS * 800
    if (isServed || !mayHaveTimedOut) model.apply({ type: 'TenantConnected', isServed, ...start })
  }
  while (await goesOn(Math.round(1000 / (EXCESS * step.perSecond))))
    await (of === 'mutations' || of === 'metrics' ? RawConnection.use(machine, address, converse) : connect())
}

/** Each topic is worth two seconds of the quota. Requests that only validate are charged like others. */
async function mutate(
  machine: Machine,
  connection: RawConnection,
  mutations: { readonly perSecond: number; turn: number },
  goesOn: GoesOn,
): Promise<void> {
  const topic = { name: TENANT_RESOURCES[0]!, numPartitions: 2 * mutations.perSecond, replicationFactor: 1 }
  const body = { topics: [{ ...topic, assignments: [], configs: [] }], timeoutMs: 1000, validateOnly: true }
  while (await goesOn(REQUEST_PAUSE_MS)) {
    const version = 5 + (mutations.turn++ % 3)
    const response = await connection.request(rawRequest(apis.createTopics, body, version), WAIT_MS)
    machine.log(`sends CreateTopics v${version} for ${topic.numPartitions} partitions: ${outcomeOf(response)}`)
    if (response === undefined || response.throttleTimeMs > MUTED_MS_MAX) return
  }
}

/** Each connection is a new client instance, which ignores its interval. */
async function pushMetrics(machine: Machine, connection: RawConnection, goesOn: GoesOn): Promise<void> {
  const subscribe = (clientInstanceId = ZERO_UUID) =>
    connection.request(rawRequest(apis.getTelemetrySubscriptions, { clientInstanceId }), WAIT_MS)
  let subscription = await subscribe()
  while ((await goesOn(REQUEST_PAUSE_MS)) && subscription !== undefined) {
    const { clientInstanceId, subscriptionId } = subscription
    const body = { clientInstanceId, subscriptionId, terminating: false, compressionType: 0, metrics: new Uint8Array() }
    const response = await connection.request(rawRequest(apis.pushTelemetry, body), WAIT_MS)
    machine.log(`sends PushTelemetry: ${outcomeOf(response)}`)
    if (response === undefined) return
    if (response.errorCode === errorCode.UNKNOWN_SUBSCRIPTION_ID) subscription = await subscribe(clientInstanceId)
  }
}
