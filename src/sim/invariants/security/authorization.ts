import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { isTenant } from '../../facts/tenants.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { isAllowed, type Permission } from '../../model/security/permissions.ts'
import { guarantee } from '../invariant.ts'
import { hasCode } from '../responses/codes.ts'
import { type Need, neededPermissions, type Seen } from './needed-permissions.ts'

const deniedTypes: ReadonlyMap<unknown, string> = new Map([
  [errorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic'],
  [errorCode.GROUP_AUTHORIZATION_FAILED, 'Group'],
  [errorCode.CLUSTER_AUTHORIZATION_FAILED, 'Cluster'],
  [errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 'TransactionalId'],
])

/** The node has not loaded the ACLs yet, has no name to look up in them, or has the API turned off. */
const UNCHECKED = [errorCode.UNKNOWN_SERVER_ERROR, errorCode.UNKNOWN_TOPIC_ID, errorCode.UNSUPPORTED_VERSION]
/** With these, no controller has looked at the ACLs. Kafka's checks `delete.topic.enable` first. */
const UNDECIDED = [errorCode.REQUEST_TIMED_OUT, errorCode.NOT_CONTROLLER, errorCode.TOPIC_DELETION_DISABLED]
/** These fields describe the denial, or have a default other than "none". */
const NO_CONTENT = /error|throttleTimeMs|endpointType|isFenced/i

type Denial = { readonly type: string; readonly name: string | undefined; readonly part: object }

/** By connection, the full fetch that began its fetch session. */
type FetchSessions = Map<number, FetchRequest>

export const aclsAreEnforced = guarantee<FetchSessions>('S41 ACLs are enforced', {
  statement:
    'No request succeeds that the ACLs deny, as the deciding node has them, and no request is denied that they allow. No response reveals what they hide, and no list omits what they show.',
  source: 'KIP-11; KIP-590; KIP-801',
  initial: () => new Map(),
  Served(fetchSessions, fact, model) {
    const { request, body, session } = fact
    if (session === undefined || !fact.isFromClient) return undefined
    const node = model.node(fact.node)
    const problem = ({ about, verb, why }: WrongDecision) => ({
      about,
      message: `${node.name} ${verb} the ${request.api.name} request of ${session.user} (${request.clientId}), ${why}`,
    })
    if (!isTenant(request.clientId))
      return denialsIn(body).length === 0 || problem({ about: 'denied', verb: 'denied', why: 'who may do everything' })
    const rule = neededPermissions.get(request.api)!
    const asked = request.api === apis.fetch ? checkedFetch(fetchSessions, fact) : request.body
    if (asked === undefined || !isDecided(request.api, body)) return undefined
    const states = rule.isForwarded ? [...fact.states, ...fact.statesOfControllers()] : fact.states
    const sender = { user: session.user, tenant: request.clientId! }
    const wrong = wrongDecisionIn({ api: request.api, version: request.version, body: asked }, body, {
      mayBe: (need, isHeld) =>
        states.some((state) => need.some((each) => isAllowed(state, node.options.settings, sender, each)) === isHeld),
      topicNames: model.topicNames,
      createsTopics: node.isEnabled('auto.create.topics.enable'),
      existing: (type) => existingAt(model, fact, type),
    })
    return wrong === undefined || problem(wrong)
  },
})

/** Completes "The node VERB the request, WHY". */
interface WrongDecision {
  readonly about: 'served' | 'denied' | 'leak'
  readonly verb: string
  readonly why: string
}

interface Known extends Omit<Seen, 'version' | 'has'> {
  /** Whether the sender may have had the permission when the node decided, or may have lacked it. */
  mayBe(need: Need, isHeld: boolean): boolean
}

/** Whether a node has looked at the ACLs before it gave this response. */
export function isDecided(api: Api, response: unknown): boolean {
  return !hasCode(response, ...UNCHECKED, ...(neededPermissions.get(api)!.isForwarded ? UNDECIDED : []))
}

/** Compares a decided response with the permissions of its sender. */
export function wrongDecisionIn(
  { api, version, body: asked }: { readonly api: Api; readonly version: number; readonly body: unknown },
  response: unknown,
  { mayBe, ...known }: Known,
): WrongDecision | undefined {
  const rule = neededPermissions.get(api)!
  const denials = denialsIn(response)
  const seen = { version, has: (...codes: readonly number[]) => hasCode(response, ...codes), ...known }
  const needs = rule.needs?.(asked as never, seen) ?? []
  const lacked = denials.length === 0 && needs.find((need) => !mayBe(need, true))
  if (lacked) return { about: 'served', verb: 'served', why: `although the ACLs do not allow ${describeNeed(lacked)}` }
  const missing = needs.filter((need) => mayBe(need, false)).map((need) => need.about ?? need[0]!)
  for (const { type, name, part } of denials) {
    if (!missing.some((each) => each.type === type && (type !== 'Topic' || (name ?? each.name) === each.name))) {
      const why = `although the ACLs allow what it needs on ${type} ${name ?? ''}`.trim()
      return { about: 'denied', verb: 'denied', why }
    }
    const sent = contentsOf(asked).map(([, value]) => value)
    const visible = missing.filter((each) => mayBe([{ ...each, operation: 'Describe' }], true))
    const leak = contentsOf(part).find(
      ([, value]) => !sent.includes(value) && !visible.some((each) => each.name === value),
    )
    if (leak) return { about: 'leak', verb: 'denied', why: `but revealed the ${leak[0]}` }
  }
  const claims = rule.shows?.(response as never, seen, asked as never) ?? []
  const [shown, isHeld] = claims.find((claim) => !mayBe(...claim)) ?? []
  if (shown === undefined) return undefined
  const why = `as if the ACLs ${isHeld ? 'allowed' : 'denied'} ${describeNeed(shown)}`
  return { about: 'leak', verb: 'answered', why }
}

/** The topics, groups or transactional ids that the node has had since the request was sent. */
function existingAt(model: Model, { node, request: { atUs }, imageEnd }: FactOf<'Served'>, type: Permission['type']) {
  if (type === 'Group') {
    const terms = [...model.groups.termsAt(node).values()].filter(
      ({ state, startedUs }) => state === 'serving' && startedUs < atUs,
    )
    const groups = terms.flatMap((term) => [...term.groups.values()])
    return groups.flatMap(({ id, exists, changedUs }) => (exists && changedUs < atUs ? id : []))
  }
  if (type === 'TransactionalId') {
    const terms = model.transactionCoordinators
      .termsAt(node)
      .filter(({ isCurrent, readyUs }) => isCurrent && readyUs < atUs)
    return terms.flatMap((term) =>
      term.ids.filter((id) => term.versionsSince(id, atUs).every(({ record }) => record?.state)),
    )
  }
  const [first, ...later] = model.metadataHistory.since(Math.min(imageEnd, model.node(node).imageEnd))
  return [...first!.topics].flatMap(([id, name]) => (later.every(({ topics }) => topics.has(id)) ? name : []))
}

/** The parts of a response that have an authorization error, each with the topic that it belongs to. */
export function denialsIn(part: unknown, outer?: string, found: Denial[] = []): readonly Denial[] {
  if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return found
  const fields = part as Readonly<Record<string, string | undefined>>
  const name = fields['name'] || fields['topic'] || fields['resourceName'] || outer
  const type = deniedTypes.get(fields['errorCode'] ?? fields['partitionErrorCode'])
  if (type !== undefined) found.push({ type, name, part })
  if (Array.isArray(part)) for (const inner of part) denialsIn(inner, name, found)
  else for (const key in fields) denialsIn(fields[key], name, found)
  return found
}

/** The fields at any depth that have a value other than "none". */
function contentsOf(value: unknown, field = ''): readonly (readonly [field: string, value: unknown])[] {
  if (!value || value === ZERO_UUID || (typeof value === 'number' && value < 0) || NO_CONTENT.test(field)) return []
  if (value instanceof Uint8Array) return value.length > 0 ? [[field, value]] : []
  if (typeof value !== 'object') return [[field, value]]
  return Object.entries(value).flatMap(([key, inner]) => contentsOf(inner, Array.isArray(value) ? field : key))
}

/** The request that names the partitions which a fetch reads. Undefined if the broker did not get as far as the partitions. */
function checkedFetch(fetchSessions: FetchSessions, fact: FactOf<'Served'>): FetchRequest | undefined {
  const request = fact.request.body as FetchRequest
  const response = fact.body as FetchResponse
  if (request.clusterId !== null) return request
  if (request.sessionEpoch === 0) fetchSessions.set(fact.request.connection, request)
  if (response.errorCode !== errorCode.NONE || (response.throttleTimeMs > 0 && response.responses.length === 0))
    return undefined
  return request.sessionEpoch > 0 ? fetchSessions.get(fact.request.connection) : request
}

function describeNeed(need: Need): string {
  return need.map(({ operation, type, name }) => `${operation} on ${type} ${name ?? 'of any name'}`).join(' or ')
}
