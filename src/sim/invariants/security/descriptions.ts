/** Compares the lists of ACLs, quotas and SCRAM credentials that a node returns with its metadata. */

import { errorCode } from '../../../protocol/errors.ts'
import { codesIf, firstCode } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { aclText, selects } from '../../model/security/acl-requests.ts'
import { entityName, quotaName } from '../../model/security/security-state.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { checkCode, checkEquals } from '../responses/codes.ts'
import { Intervals, ofImages } from '../responses/intervals.ts'

type States = readonly PastState[]

/** The `matchType` of a filter of quotas. */
const MATCH_NAME = 0
const MATCH_ANY = 2

export const describedSecurity = protocolRule<Intervals>('S43 described security', {
  statement: 'A node lists exactly the ACLs, quotas and SCRAM credentials of its image that the request selects.',
  source: 'KIP-140; KIP-290; KIP-546; KIP-554',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofImages('DescribeAcls', (fact, states, model) =>
    model.node(fact.node).hasAuthorizer ? checkAcls(fact, states) : undefined,
  ),
  ...ofImages('DescribeClientQuotas', checkQuotas),
  ...ofImages('DescribeUserScramCredentials', checkCredentials),
})

function checkAcls({ request, body }: FactOf<'DescribeAclsResponse'>, states: States): Outcome {
  const what = `DescribeAcls for ${JSON.stringify(request.body)}`
  if (body.errorCode !== errorCode.NONE) return checkCode(what, body.errorCode, [])
  const listed = body.resources.flatMap((resource) => resource.acls.map((acl) => aclText({ ...resource, ...acl })))
  const expected = states.map(({ security }) =>
    [...security.acls.values()].flatMap((acl) => (selects(request.body, acl) ? aclText(acl) : [])).sort(),
  )
  return checkEquals(what, listed.sort(), expected)
}

function checkQuotas({ request, body }: FactOf<'DescribeClientQuotasResponse'>, states: States): Outcome {
  const { components, strict } = request.body
  const what = `DescribeClientQuotas for ${JSON.stringify(request.body)}`
  const types = components.map(({ entityType }) => entityType)
  const refusals = codesIf({
    INVALID_REQUEST:
      new Set(types).size < types.length ||
      types.includes('') ||
      (types.includes('ip') && types.length > 1) ||
      components.some(
        ({ matchType, match }) =>
          matchType < MATCH_NAME || matchType > MATCH_ANY || (matchType === MATCH_NAME) !== (match !== null),
      ),
    UNSUPPORTED_VERSION: types.some((type) => !['user', 'client-id', 'ip', ''].includes(type)),
  })
  if (refusals.length > 0 || body.errorCode !== errorCode.NONE) return checkCode(what, body.errorCode, refusals)
  const isSelected = (name: string) => {
    const parts = name.slice(name.indexOf(' of ') + ' of '.length).split(', ')
    const has = ({ entityType, matchType, match }: (typeof components)[number]) =>
      matchType === MATCH_ANY
        ? parts.some((part) => part.startsWith(`${entityType} `))
        : parts.includes(entityName([{ entityType, entityName: match }]))
    return components.every(has) && (!strict || parts.length === components.length)
  }
  const listed = (body.entries ?? []).flatMap(({ entity, values }) =>
    values.length === 0 ? entityName(entity) : values.map(({ key, value }) => `${quotaName(key, entity)}: ${value}`),
  )
  const expected = states.map(({ security }) =>
    [...security.quotas].flatMap(([name, value]) => (isSelected(name) ? `${name}: ${value}` : [])).sort(),
  )
  return checkEquals(what, listed.sort(), expected)
}

function checkCredentials({ request, body }: FactOf<'DescribeUserScramCredentialsResponse'>, states: States): Outcome {
  const what = 'DescribeUserScramCredentials'
  if (body.errorCode !== errorCode.NONE) return checkCode(what, body.errorCode, [])
  const asked = request.body.users?.map(({ name }) => name) ?? []
  const listed = body.results.map(({ user, errorCode: code, credentialInfos }) => [
    user,
    code,
    credentialInfos.map(({ mechanism, iterations }) => [mechanism, iterations]).sort(),
  ])
  const expected = states.map(({ security: { credentials } }) => {
    const users = asked.length > 0 ? asked : [...credentials.keys()].map((key) => key.slice(0, key.lastIndexOf('/')))
    const results = [...new Set(users)].map((user) => {
      const own = [1, 2].flatMap((mechanism) => {
        const stored = credentials.get(`${user}/${mechanism}`)
        return stored === undefined ? [] : [[mechanism, stored.iterations]]
      })
      const isRepeated = asked.indexOf(user) !== asked.lastIndexOf(user)
      const code = firstCode({ DUPLICATE_RESOURCE: isRepeated, RESOURCE_NOT_FOUND: own.length === 0 })
      return [user, code, isRepeated ? [] : own]
    })
    return results.sort()
  })
  return checkEquals(`${what}, as user, error code, mechanisms and iterations,`, listed.sort(), expected)
}
