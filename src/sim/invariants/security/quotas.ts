import { apis } from '../../../protocol/apis.ts'
import { REPLICA_ID } from '../../../protocol/constants.ts'
import type { ProduceRequest } from '../../../protocol/messages/00-produce.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import { isTenant } from '../../facts/tenants.ts'
import { LOCAL } from '../../model/clock.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { quotaOf } from '../../model/security/security-state.ts'
import { QUOTA_KEYS, type QuotaKey, UNREACHABLE_QUOTA } from '../../plan/security.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

/** A simulated request takes 25 µs, which is this share of a second, in percent. */
const REQUEST_PERCENT = 0.0025
/** More network hops than a request and its response need. */
const HOPS = 100
/** More than the requests that a tenant reports may wait. None of them needs a sync. */
const PROMPT_US = 400_000

type Served = FactOf<'Served'>

/** What one request has used, in the unit of its quota times a second. */
interface Use {
  readonly sentUs: number
  readonly respondedUs: number
  readonly amount: number
}

interface State {
  /** The recent uses of each group of clients that share a quota. */
  readonly uses: Map<string, readonly Use[]>
  /** By connection, the last response if it had a throttle time, and the node's quotas before it. */
  readonly throttled: Map<number, { readonly sentUs: number; readonly throttleMs: number; readonly quotas: unknown }>
}

export const quotasAreEnforced = guarantee<State>('S42 quotas are enforced', {
  statement:
    'A client that exceeds its quota gets a throttle time, and is not served until that is over or the quotas change.',
  source: 'KIP-13; KIP-55; KIP-124; KIP-219',
  scope: 'node',
  initial: () => ({ uses: new Map(), throttled: new Map() }),
  ProcessEnded: ({ uses }) => uses.clear(),
  Served(state, fact, model) {
    const { throttleTimeMs: throttleMs = 0 } = fact.body as { readonly throttleTimeMs?: number }
    if (!isTenant(fact.request.clientId)) return undefined
    const isMuted = throttleMs > 0 && isLimited(fact, fact.states)
    const checks = amountsOf(fact).map(([key, amount]) => checkUse(state, fact, model, { key, amount, throttleMs }))
    return checkEach(
      [checkMuting(state, fact, model.node(fact.node), isMuted ? throttleMs : 0), ...checks],
      (outcome) => outcome,
    )
  },
})

export const throttlesHaveACause = guarantee('S42 clients are throttled for a cause', {
  statement: 'A response has a throttle time only if a quota limits its request.',
  source: 'KIP-13; KIP-124; KIP-599',
  scope: 'node',
  Served(_, fact) {
    const { api, clientId } = fact.request
    if (!(fact.body as { readonly throttleTimeMs?: number }).throttleTimeMs) return true
    // A broker that lacks the controller's quota only passes its throttle time on.
    if (isLimited(fact, fact.states) || (api === apis.createTopics && isLimited(fact, fact.statesOfControllers())))
      return true
    return { about: 'cause', message: `the ${api.name} request of ${clientId} was throttled, but no quota limits it` }
  },
})

/** The state has the machine of each tenant. */
export const mutingEnds = guarantee<Map<string | null, number>>('L9 muting ends', {
  statement:
    'A throttled client is served again when its throttle time is over. A request that is denied gets a response too.',
  source: 'KIP-219',
  initial: () => new Map(),
  Served(machines, { request: { clientId, client } }) {
    if (!isTenant(clientId)) return undefined
    machines.set(clientId, client)
    return true
  },
  TenantWaited(machines, { node: id, tenant, sinceUs, throttleMs, overdueMs }, model) {
    const node = model.node(id)
    if (overdueMs * 1000 <= PROMPT_US + node.momentUs + HOPS * model.latencyUs) return undefined
    if (!model.calm.hasLasted({ machines: [id, machines.get(tenant) ?? id], needs: LOCAL }, sinceUs)) return undefined
    if (throttleMs === 0)
      return `${node.name} has not served ${tenant} for ${overdueMs} ms, although it is not throttled`
    return `${node.name} throttled ${tenant} for ${throttleMs} ms, but has not served it ${overdueMs} ms after that`
  },
})

/** Requests between nodes are exempt, except that a coordinator asks for the ends of a share group's logs and epochs as a consumer does. */
function isLimited(
  { isFromClient, request: { api, clientId, body }, session }: Served,
  states: Served['states'],
): boolean {
  const isAsConsumer =
    (api === apis.listOffsets || api === apis.offsetForLeaderEpoch) &&
    (body as { readonly replicaId: number }).replicaId === REPLICA_ID.consumer
  const [produced, fetched, time] = QUOTA_KEYS
  const keys = [
    time,
    ...(api === apis.produce ? [produced] : []),
    ...(api === apis.fetch || api === apis.shareFetch ? [fetched] : []),
    ...(api === apis.createTopics ? ['controller_mutation_rate'] : []),
  ]
  const values = states.flatMap((state) =>
    keys.map((key) => quotaOf(state, key, session?.user ?? '', clientId ?? '')?.value),
  )
  return (isFromClient || isAsConsumer) && values.some((value) => value !== undefined && value < UNREACHABLE_QUOTA)
}

/** The least that a request has used of each quota. Only producing and consuming are counted. */
function amountsOf({ request, body }: Served): readonly (readonly [QuotaKey, number])[] {
  const bytesOf = (parts: readonly { readonly records: Uint8Array | null }[]) =>
    parts.reduce((sum, { records }) => sum + (records?.length ?? 0), 0)
  const time = ['request_percentage', REQUEST_PERCENT] as const
  if (request.api === apis.produce) {
    const { topicData } = request.body as ProduceRequest
    return [time, ['producer_byte_rate', bytesOf(topicData.flatMap(({ partitionData }) => partitionData))]]
  }
  if (request.api !== apis.fetch || (request.body as FetchRequest).replicaId >= 0) return []
  return [
    time,
    ['consumer_byte_rate', bytesOf((body as FetchResponse).responses.flatMap(({ partitions }) => partitions))],
  ]
}

/** A broker remembers at least `quota.window.num` samples, and divides by the time of at most one more. */
function checkUse(
  { uses }: State,
  { node: id, request, session, states }: Served,
  model: Model,
  { key, amount, throttleMs }: { readonly key: QuotaKey; readonly amount: number; readonly throttleMs: number },
): Outcome {
  const quotas = states.map((state) => quotaOf(state, key, session?.user ?? '', request.clientId ?? ''))
  const group = quotas[0]?.group
  if (group === undefined || quotas.some((quota) => quota?.group !== group)) return undefined
  const node = model.node(id)
  const samples = node.setting('quota.window.num')
  const sampleSeconds = node.setting('quota.window.size.seconds')
  const use = { sentUs: request.atUs, respondedUs: model.nowUs, amount }
  const isRemembered = ({ sentUs }: Use) => !node.mayHaveWaited(sentUs, samples * sampleSeconds * 1_000_000 - 1000)
  const recent = [...(uses.get(group) ?? []), use].filter(isRemembered)
  uses.set(group, recent)
  const charged = recent.filter((each) => each === use || each.respondedUs < request.atUs)
  const used = charged.reduce((sum, each) => sum + each.amount, 0)
  const limit = Math.max(...quotas.map((quota) => quota!.value))
  // Throttle times are rounded to milliseconds.
  if (throttleMs > 0 || used <= limit * ((samples + 1) * sampleSeconds + 0.001)) return true
  const message = `${request.clientId} was not throttled, although the ${group} is ${limit}, and ${used} were used within ${samples * sampleSeconds} s`
  return { about: 'rate', message }
}

/** A tenant sends a request only after the response to the previous one. Muting may begin as soon as a request arrives. */
function checkMuting({ throttled }: State, { request, states }: Served, node: Node, throttleMs: number): Outcome {
  const previous = throttled.get(request.connection)
  if (throttleMs > 0) throttled.set(request.connection, { sentUs: request.atUs, throttleMs, quotas: states[0]?.quotas })
  else throttled.delete(request.connection)
  if (previous === undefined || previous.quotas !== states.at(-1)?.quotas) return undefined
  if (node.mayHaveWaited(previous.sentUs, previous.throttleMs * 1000)) return true
  const message = `${request.clientId} was served again before its throttle time of ${previous.throttleMs} ms was over`
  return { about: 'muting', message }
}
