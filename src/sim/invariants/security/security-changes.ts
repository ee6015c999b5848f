import type { AclBinding } from '../../../protocol/acls.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { firstError, undecidedCodes } from '../../../protocol/response-outcome.ts'
import type { Decoded, Message } from '../../../protocol/schema.ts'
import type { FactOf } from '../../model/facts.ts'
import { quotaName, type SecurityState } from '../../model/security/security-state.ts'
import { ADMINISTRATOR } from '../../plan/security.ts'
import { guarantee, type Outcome } from '../invariant.ts'
import { checkEquals } from '../responses/codes.ts'

type Served = FactOf<'Served'>
type Check = (fact: Served) => Outcome

/** A controller that has not loaded its ACLs yet responds with UNKNOWN_SERVER_ERROR. */
const UNDECIDED = [...undecidedCodes, errorCode.UNKNOWN_SERVER_ERROR]

/** Whether the result of a change is right in a state. Undefined if the result says nothing about the state. */
type Verdict = boolean | undefined | 'no result'

/** For a request with one change. */
function change<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  verdictIn: (request: Decoded<Request>, response: Decoded<Response>, state: SecurityState) => Verdict,
): [number, Check] {
  const check: Check = ({ request, body, committedStates }) => {
    const code = firstError(body)
    if (UNDECIDED.includes(code)) return undefined
    const verdicts = committedStates().map((state) =>
      verdictIn(request.body as Decoded<Request>, body as Decoded<Response>, state),
    )
    if (verdicts.includes(undefined)) return undefined
    if (verdicts.includes(true)) return true
    if (verdicts.includes('no result')) return `the response to ${api.name} has no result`
    return code === errorCode.NONE
      ? `${api.name} succeeded, but its change is not committed`
      : `${api.name} was refused with ${errorName(code)}, although it is valid`
  }
  return [api.key, check]
}

/** For a request that lists everything. Both functions give one line for each item. */
function description<Response extends Message>(
  api: Api<Message, Response>,
  described: (response: Decoded<Response>) => readonly string[],
  expected: (state: SecurityState) => readonly string[],
): [number, Check] {
  const check: Check = ({ body, states }) =>
    checkEquals(
      api.name,
      described(body as Decoded<Response>).toSorted(),
      states.map((state) => expected(state).toSorted()),
    )
  return [api.key, check]
}

function aclText(acl: AclBinding): string {
  return [
    acl.resourceType,
    acl.patternType,
    acl.resourceName,
    acl.principal,
    acl.host,
    acl.operation,
    acl.permissionType,
  ].join(' ')
}

const aclsIn = ({ acls }: SecurityState) => [...acls.values()].map(aclText)

/** A plan may have invalid ACLs and quotas, and a cluster without an authorizer has no ACLs. */
function verdictOf(result: { readonly errorCode: number } | undefined, isApplied: boolean): Verdict {
  if (result === undefined) return 'no result'
  if (result.errorCode === errorCode.INVALID_REQUEST || result.errorCode === errorCode.SECURITY_DISABLED)
    return undefined
  return result.errorCode === errorCode.NONE && isApplied
}

const checks: ReadonlyMap<number, Check> = new Map([
  change(apis.createAcls, ({ creations }, { results }, state) => {
    const acl = creations[0]!
    // The upgrade that subnets need may have failed.
    if (acl.host.includes('/') && results[0]?.errorCode === errorCode.UNSUPPORTED_VERSION) return undefined
    return verdictOf(results[0], aclsIn(state).includes(aclText({ ...acl, patternType: acl.resourcePatternType })))
  }),
  change(apis.deleteAcls, ({ filters }, { filterResults }, state) => {
    const {
      resourceTypeFilter,
      patternTypeFilter,
      resourceNameFilter,
      principalFilter,
      hostFilter,
      operation,
      permissionType,
    } = filters[0]!
    const text = [
      resourceTypeFilter,
      patternTypeFilter,
      resourceNameFilter,
      principalFilter,
      hostFilter,
      operation,
      permissionType,
    ].join(' ')
    return verdictOf(filterResults[0], !aclsIn(state).includes(text))
  }),
  change(apis.alterClientQuotas, ({ entries }, response, { quotas }) => {
    const { entity, ops } = entries[0]!
    const isApplied = ops.every(
      ({ key, value, remove }) => quotas.get(quotaName(key, entity)) === (remove ? undefined : value),
    )
    return verdictOf(response.entries[0], isApplied)
  }),
  change(apis.alterUserScramCredentials, ({ upsertions: [upsertion], deletions }, { results }, { credentials }) => {
    const { name, mechanism } = upsertion ?? deletions[0]!
    const stored = credentials.get(`${name}/${mechanism}`)
    if (upsertion === undefined && results[0]?.errorCode === errorCode.RESOURCE_NOT_FOUND) return stored === undefined
    return verdictOf(results[0], stored?.salt.join() === upsertion?.salt.join())
  }),
  description(
    apis.describeAcls,
    ({ resources }) => resources.flatMap((resource) => resource.acls.map((acl) => aclText({ ...resource, ...acl }))),
    aclsIn,
  ),
  description(
    apis.describeClientQuotas,
    ({ entries }) =>
      (entries ?? []).flatMap(({ entity, values }) =>
        values.map(({ key, value }) => `${quotaName(key, entity)}: ${value}`),
      ),
    ({ quotas }) => [...quotas].map(([name, value]) => `${name}: ${value}`),
  ),
  description(
    apis.describeUserScramCredentials,
    ({ results }) =>
      results.flatMap(({ user, credentialInfos }) =>
        credentialInfos.map((each) => `${user}/${each.mechanism}: ${each.iterations}`),
      ),
    ({ credentials }) => [...credentials].map(([name, { iterations }]) => `${name}: ${iterations}`),
  ),
])

export const securityChangesTakeEffect = guarantee('S43 security changes take effect', {
  statement:
    'A change of ACLs, quotas or SCRAM credentials is acknowledged after its commit, or refused for a reason. A node describes them as its metadata has them.',
  source: 'KIP-140; KIP-546; KIP-554',
  Served: (_, fact) => (fact.request.clientId === ADMINISTRATOR ? checks.get(fact.request.api.key)?.(fact) : undefined),
})
