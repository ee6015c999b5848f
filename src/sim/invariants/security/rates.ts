/** The limits on mutations and on new connections. They are checked for the greedy tenant, which alone tries to exceed them. */

import { apis } from '../../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import { GREEDY_ADDRESS, GREEDY_TENANT } from '../../facts/tenants.ts'
import type { FactOf } from '../../model/facts.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { CONNECTION_RATES, connectionRateOf } from '../../model/security/connection-delays.ts'
import { quotaName, quotaOf, type SecurityState } from '../../model/security/security-state.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

const REFUSALS_SINCE = 6

/** The partitions that one controller has accepted under one quota, in requests that were sent one by one since `sinceUs`. */
interface Mutations {
  /** The controller, its epoch and the quota. Undefined if they are uncertain. */
  conditions: string | undefined
  sinceUs: number
  respondedUs: number
  partitions: number
}

export const mutationsAreLimited = guarantee<Mutations>('S42 mutations are limited', {
  statement:
    'A controller accepts no topic from a client that is over its controller_mutation_rate, except in old versions, which get the throttle time that pays for it.',
  source: 'KIP-599',
  initial: () => ({ conditions: undefined, sinceUs: 0, respondedUs: 0, partitions: 0 }),
  Served(state, fact, model) {
    const { api, clientId, atUs } = fact.request
    if (api !== apis.createTopics) return undefined
    const { topics } = fact.body as Decoded<typeof apis.createTopics.response>
    if (clientId !== GREEDY_TENANT || topics[0]?.errorCode !== errorCode.NONE) return undefined
    const rates = mutationRatesOf(fact)
    const [rate] = rates
    const active = model.voters.filter((id) => model.controllers.termAt(id) !== undefined)
    const epoch = model.metadataBatches.at(-1)?.header.leaderEpoch
    const conditions =
      rates.size === 1 && rate !== undefined && active.length === 1 ? `${active}/${epoch}/${rate}` : undefined
    const continues = conditions !== undefined && conditions === state.conditions && atUs >= state.respondedUs
    state.respondedUs = model.nowUs
    if (continues) return checkAccepted(state, fact, model.node(active[0]!), rate!)
    Object.assign(state, { conditions, sinceUs: model.nowUs, partitions: 0 })
    return undefined
  },
})

export const mutationsAreRefusedForACause = guarantee('S42 mutations are refused for a cause', {
  statement:
    'Only a client with a controller_mutation_rate gets THROTTLING_QUOTA_EXCEEDED, and only in a version that has that error.',
  source: 'KIP-599',
  Served(_, fact) {
    const { api, clientId, version } = fact.request
    if (api !== apis.createTopics) return undefined
    const { topics } = fact.body as Decoded<typeof apis.createTopics.response>
    if (topics.every((topic) => topic.errorCode !== errorCode.THROTTLING_QUOTA_EXCEEDED)) return true
    const hasCause = version >= REFUSALS_SINCE && [...mutationRatesOf(fact)].some((rate) => rate !== undefined)
    return hasCause || `CreateTopics v${version} of ${clientId} was refused, although no quota allows that`
  },
})

function mutationRatesOf({ request, session, statesOfControllers }: FactOf<'Served'>): ReadonlySet<number | undefined> {
  const rateIn = (state: SecurityState) =>
    quotaOf(state, 'controller_mutation_rate', session?.user ?? '', request.clientId ?? '')?.value
  return new Set(statesOfControllers().map(rateIn))
}

function checkAccepted(state: Mutations, { request, body }: FactOf<'Served'>, controller: Node, rate: number): Outcome {
  const { topics, throttleTimeMs } = body as Decoded<typeof apis.createTopics.response>
  const before = state.partitions
  state.partitions += topics[0]!.numPartitions
  const burstMs =
    controller.setting('controller.quota.window.num') *
    controller.setting('controller.quota.window.size.seconds') *
    1000
  const owedMs =
    request.version >= REFUSALS_SINCE ? (before * 1000) / rate : (state.partitions * 1000) / rate - throttleTimeMs
  // Times are rounded to milliseconds.
  if (controller.mayHaveWaited(state.sinceUs, (owedMs - burstMs - 2) * 1000)) return true
  const elapsedMs = Math.round((state.respondedUs - state.sinceUs) / 1000)
  return `${controller.name} accepted ${state.partitions} partitions of ${request.clientId} within ${elapsedMs} ms, although its quota is ${rate} per second`
}

/** The state has, for each limit and its value, when the tenant began the connections that were served under it. */
export const connectionsAreLimited = guarantee<Map<string, readonly number[]>>('S42 connection rates are limited', {
  statement:
    "A broker serves no more new connections than the quota of their address, its own rate and its listener's rate allow.",
  source: 'KIP-612',
  scope: 'node',
  initial: () => new Map(),
  TenantConnected(served, fact, model) {
    if (!fact.isServed) return undefined
    const node = model.node(fact.node)
    const limits = statesOf(fact, model).map((state) => limitsIn(state, node.id))
    const samples = node.setting('quota.window.num')
    const seconds = node.setting('quota.window.size.seconds')
    return checkEach(Object.entries(limits[0]!), ([of, rate]) => {
      if (rate === Infinity || limits.some((each) => each[of] !== rate)) return undefined
      const key = `${node.incarnation}/${of}/${rate}`
      const recent = [...(served.get(key) ?? []), fact.sinceUs].filter(
        (atUs) => !node.mayHaveWaited(atUs, samples * seconds * 1_000_000 - 1000),
      )
      served.set(key, recent)
      // A window spans at most one more sample. No delay exceeds a sample, so each may let one further connection in.
      if (recent.length <= (rate * seconds + 1) * (samples + 1)) return true
      return `${node.name} served ${recent.length} new connections within ${samples * seconds} s, although the limit of the ${of} is ${rate} per second`
    })
  },
})

function statesOf({ node, imageEnd }: FactOf<'TenantConnected'>, model: Model): readonly PastState[] {
  return model.metadataHistory.since(Math.min(imageEnd, model.node(node).imageEnd))
}

function limitsIn(state: PastState, node: number): Readonly<Record<string, number>> {
  const ofAddress = quotaName('connection_creation_rate', [{ entityType: 'ip', entityName: GREEDY_ADDRESS }])
  // The tenant uses the inter-broker listener, which the broker's limit spares if there is another.
  const maySpare = state.configsOf(String(node), CONFIG_RESOURCE.broker).has('listeners')
  return {
    address: state.security.quotas.get(ofAddress) ?? Infinity,
    broker: maySpare ? Infinity : connectionRateOf(state, node, CONNECTION_RATES.broker),
    listener: connectionRateOf(state, node, CONNECTION_RATES.listener),
  }
}

export const connectionsAreClosedForACause = guarantee('S42 connections are closed for a cause', {
  statement: 'While it is calm, a broker closes no new connection unless a limit applies.',
  source: 'KIP-612',
  scope: 'node',
  TenantConnected(_, fact, model) {
    const { node: id, client, sinceUs, isServed } = fact
    if (isServed) return true
    const node = model.node(id)
    const states = statesOf(fact, model)
    const dynamic = states.flatMap((state) =>
      ['', String(id)].flatMap((name) => [...state.configsOf(name, CONFIG_RESOURCE.broker).keys()]),
    )
    const isLimited =
      states.some((state) => Math.min(...Object.values(limitsIn(state, id))) < Infinity) ||
      [...dynamic, ...Object.keys(node.options.settings)].some((name) =>
        /max\.connection|connections\.max\.idle/.test(name),
      )
    if (isLimited || !model.calm.hasLasted({ machines: [id, client] }, sinceUs - 1)) return true
    return `${node.name} closed a new connection of ${GREEDY_TENANT}, although nothing limits it`
  },
})
