import type { AclBinding } from '../../../protocol/acls.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Decoded, Message } from '../../../protocol/schema.ts'
import type { FactOf } from '../../model/facts.ts'
import { quotaName, type SecurityState } from '../../model/security/security-state.ts'
import { ADMINISTRATOR } from '../../plan/security.ts'
import type { Invariant, Outcome } from '../invariant.ts'
import { checkEquals } from '../responses/codes.ts'

type Served = FactOf<'Served'>
type Check = (fact: Served) => Outcome

/** For a request with one change. `isApplied` returns undefined if the response is an error. */
function change<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  isApplied: (request: Decoded<Request>, response: Decoded<Response>, state: SecurityState) => boolean | undefined,
): [number, Check] {
  const check: Check = ({ request, body, committedStates }) => {
    const verdicts = committedStates().map((state) =>
      isApplied(request.body as Decoded<Request>, body as Decoded<Response>, state),
    )
    if (verdicts.includes(undefined)) return undefined
    return verdicts.includes(true) || `${api.name} succeeded, but its change is not committed`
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
const ifSucceeded = (result: { readonly errorCode: number } | undefined, isApplied: boolean) =>
  result?.errorCode === errorCode.NONE ? isApplied : undefined

const checks: ReadonlyMap<number, Check> = new Map([
  change(apis.createAcls, ({ creations }, { results }, state) => {
    const acl = creations[0]!
    return ifSucceeded(results[0], aclsIn(state).includes(aclText({ ...acl, patternType: acl.resourcePatternType })))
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
    return ifSucceeded(filterResults[0], !aclsIn(state).includes(text))
  }),
  change(apis.alterClientQuotas, ({ entries }, response, { quotas }) => {
    const { entity, ops } = entries[0]!
    const isApplied = ops.every(
      ({ key, value, remove }) => quotas.get(quotaName(key, entity)) === (remove ? undefined : value),
    )
    return ifSucceeded(response.entries[0], isApplied)
  }),
  change(apis.alterUserScramCredentials, ({ upsertions: [upsertion], deletions }, { results }, { credentials }) => {
    const { name, mechanism } = upsertion ?? deletions[0]!
    return ifSucceeded(results[0], credentials.get(`${name}/${mechanism}`)?.salt.join() === upsertion?.salt.join())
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

export const securityChangesTakeEffect: Invariant = {
  name: 'S43 security changes take effect',
  statement:
    'An acknowledged change of ACLs, quotas or SCRAM credentials is committed. A node describes them as its metadata has them.',
  source: 'KIP-140; KIP-546; KIP-554',
  on: {
    Served: (_, fact) =>
      fact.request.clientId === ADMINISTRATOR ? checks.get(fact.request.api.key)?.(fact) : undefined,
  },
}
