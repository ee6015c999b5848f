import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import { isTenant } from '../../facts/tenants.ts'
import type { FactOf } from '../../model/facts.ts'
import { isAllowed } from '../../model/security/permissions.ts'
import { guarantee } from '../invariant.ts'
import { hasCode } from '../responses/codes.ts'
import { type Alternatives, neededPermissions } from './needed-permissions.ts'

const DENIALS = [
  errorCode.TOPIC_AUTHORIZATION_FAILED,
  errorCode.GROUP_AUTHORIZATION_FAILED,
  errorCode.CLUSTER_AUTHORIZATION_FAILED,
  errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
]

/** With these, no controller has looked at the ACLs. */
const UNDECIDED = [
  errorCode.REQUEST_TIMED_OUT,
  errorCode.NOT_CONTROLLER,
  // The controller has not loaded the ACLs yet.
  errorCode.UNKNOWN_SERVER_ERROR,
  // Kafka's controller checks `delete.topic.enable` first.
  errorCode.TOPIC_DELETION_DISABLED,
]

/** By connection, the full fetch that began its fetch session. */
type FetchSessions = Map<number, FetchRequest>

export const aclsAreEnforced = guarantee<FetchSessions>('S41 ACLs are enforced', {
  statement:
    'No request succeeds that the ACLs deny, as the deciding node has them, and no request is denied that they allow.',
  source: 'KIP-11; KIP-590; KIP-801',
  initial: () => new Map(),
  on: {
    Served(fetchSessions, fact, model) {
      const { request, body, session } = fact
      const { name, options } = model.node(fact.node)
      if (session === undefined || !fact.isFromClient) return undefined
      const isDenied = hasCode(body, ...DENIALS)
      const what = `the ${request.api.name} request of ${session.user} (${request.clientId})`
      if (!isTenant(request.clientId))
        return !isDenied || { about: 'denied', message: `${name} denied ${what}, who may do everything` }
      const needs = neededPermissions.get(request.api.key)
      const asked = request.api === apis.fetch ? checkedFetch(fetchSessions, fact) : request.body
      if (needs === undefined || asked === undefined) return undefined
      if (needs.isForwarded && hasCode(body, ...UNDECIDED)) return undefined
      const alternatives = needs.of(asked)
      const states = needs.isForwarded ? [...fact.states, ...fact.statesOfControllers()] : fact.states
      const verdicts = states.map((state) =>
        alternatives.some((all) => all.every((each) => isAllowed(state, options.settings, session.user, each))),
      )
      if (verdicts.includes(!isDenied)) return true
      const [about, verdict] = isDenied ? ['denied', 'allow'] : ['served', 'do not allow']
      return { about, message: `${name} ${about} ${what}, although the ACLs ${verdict} ${textOf(alternatives)}` }
    },
  },
})

/** The request that names the partitions which a fetch reads. Undefined if the broker did not get as far as the partitions. */
function checkedFetch(fetchSessions: FetchSessions, fact: FactOf<'Served'>): FetchRequest | undefined {
  const [request, response] = [fact.request.body as FetchRequest, fact.body as FetchResponse]
  if (request.sessionEpoch === 0) fetchSessions.set(fact.request.connection, request)
  if (response.errorCode !== errorCode.NONE || (response.throttleTimeMs > 0 && response.responses.length === 0))
    return undefined
  return request.sessionEpoch > 0 ? fetchSessions.get(fact.request.connection) : request
}

function textOf(alternatives: Alternatives): string {
  return alternatives
    .map((all) => all.map(({ operation, type, name }) => `${operation} on ${type} ${name}`).join(' and '))
    .join(', or ')
}
