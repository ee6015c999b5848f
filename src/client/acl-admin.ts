/**
 * Creates, lists and deletes ACLs. Requests go to any broker, which forwards changes to the controller. The cluster must have
 * an authorizer, or they fail with SECURITY_DISABLED.
 */

import {
  type AclBinding,
  ANY,
  aclName,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  CLUSTER_NAME,
  MATCH,
  WILDCARD,
} from '../protocol/acls.ts'
import { apis } from '../protocol/apis.ts'
import { errorCode } from '../protocol/errors.ts'
import type { Decoded, Message } from '../protocol/schema.ts'
import { checkedOptions } from '../world/checked-options.ts'
import type { FieldKinds } from '../world/field-problem.ts'
import { type ApiCall, askApi } from './api-call.ts'
import { afterIndefinite, amongOthers, failureOfCode, type Outcome } from './outcomes.ts'
import type { Services } from './services.ts'

/** Allows or denies an operation on some resources to a principal. */
export interface Acl {
  /** Such as `User:alice`. `User:*` is everybody. */
  readonly principal: string
  readonly operation: keyof typeof aclOperation
  readonly resourceType: keyof typeof aclResourceType
  /** A name, `*` for all resources of the type, or a prefix. The cluster needs none. */
  readonly resourceName?: string
  /** Default: `Literal`. */
  readonly patternType?: keyof typeof aclPatternType
  /** The client's IP address. Default: `*`, which is every address. */
  readonly host?: string
  /** Default: `Allow`. A Deny overrides every Allow. */
  readonly permissionType?: keyof typeof aclPermissionType
}

/** Selects the ACLs that have all of the given fields. */
export interface AclFilter extends Partial<Omit<Acl, 'patternType'>> {
  /** `Match` selects every ACL that applies to the resource `resourceName`: literal, prefixed and wildcard. */
  readonly patternType?: keyof typeof aclPatternType | 'Match'
}

const aclFields: FieldKinds<Acl> = {
  principal: 'text',
  operation: Object.keys(aclOperation),
  resourceType: Object.keys(aclResourceType),
  resourceName: 'text',
  patternType: Object.keys(aclPatternType),
  host: 'text',
  permissionType: Object.keys(aclPermissionType),
}

const filterFields: FieldKinds<AclFilter> = { ...aclFields, patternType: [...Object.keys(aclPatternType), 'Match'] }

/** The part of a response that says whether an entry succeeded. */
interface Result {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Returns the ACL with its defaults. @throws {TypeError} if a field is missing, unknown or of the wrong type. */
export function completeAcl(given: Acl): Required<Acl> {
  const acl = checkedOptions(given, 'an ACL', aclFields)
  const named = acl.resourceType === 'Cluster' ? { resourceName: CLUSTER_NAME, ...acl } : acl
  for (const field of ['principal', 'operation', 'resourceType', 'resourceName'] as const) {
    if (named[field] === undefined) throw new TypeError(`an ACL needs the field ${field}`)
  }
  return { resourceName: '', patternType: 'Literal', host: WILDCARD, permissionType: 'Allow', ...named }
}

/** See `Client.createAcls`. */
export function createAcls(services: Services, given: readonly Acl[]): Promise<Outcome<undefined>> {
  const acls = given.map(completeAcl)
  const creations = acls.map((acl) => ({
    ...acl,
    resourceType: aclResourceType[acl.resourceType],
    resourcePatternType: aclPatternType[acl.patternType],
    operation: aclOperation[acl.operation],
    permissionType: aclPermissionType[acl.permissionType],
  }))
  return call(services, {
    api: apis.createAcls,
    body: { creations },
    resultsOf: ({ results }) => results,
    what: (at) => `creating the ACL of ${acls[at]?.principal} on ${acls[at]?.resourceType} ${acls[at]?.resourceName}`,
    readValue: () => undefined,
  })
}

/** See `Client.listAcls`. */
export function listAcls(services: Services, filter: AclFilter): Promise<Outcome<Required<Acl>[]>> {
  return call(services, {
    api: apis.describeAcls,
    body: encodeFilter(filter),
    resultsOf: (response) => [response],
    what: () => 'listing ACLs',
    readValue: ({ resources }) =>
      resources.flatMap(({ acls, ...pattern }) => acls.flatMap((entry) => decodeAcl({ ...pattern, ...entry }))),
  })
}

/** See `Client.deleteAcls`. */
export function deleteAcls(services: Services, filter: AclFilter): Promise<Outcome<Required<Acl>[]>> {
  return call(services, {
    api: apis.deleteAcls,
    body: { filters: [encodeFilter(filter)] },
    resultsOf: ({ filterResults }) => filterResults.flatMap((result) => [result, ...result.matchingAcls]),
    what: () => 'deleting ACLs',
    readValue: ({ filterResults }) => filterResults.flatMap(({ matchingAcls }) => matchingAcls.flatMap(decodeAcl)),
  })
}

interface AclCall<Request extends Message, Response extends Message, Value>
  extends Pick<ApiCall<Request, Response>, 'api' | 'body'> {
  readonly resultsOf: (response: Decoded<Response>) => readonly Result[]
  /** What was done for the result at this index. */
  readonly what: (at: number) => string
  readonly readValue: (response: Decoded<Response>) => Value
}

/** Fails with the first error. That is indefinite if other entries have succeeded. */
function call<Request extends Message, Response extends Message, Value>(
  services: Services,
  { api, body, resultsOf, what, readValue }: AclCall<Request, Response, Value>,
): Promise<Outcome<Value>> {
  const isFinal = (response: Decoded<Response>): boolean =>
    resultsOf(response).every((result) => result.errorCode !== errorCode.NOT_CONTROLLER)
  return askApi(services, { api, body, isFinal }, (response, isUnknown) => {
    const results = resultsOf(response)
    const at = results.findIndex((result) => result.errorCode !== errorCode.NONE)
    if (at < 0) return { kind: 'ok', value: readValue(response) }
    const refused = failureOfCode(results[at]!.errorCode, what(at), results[at]!.errorMessage)
    const codes = results.map((result) => result.errorCode)
    return isUnknown ? afterIndefinite(refused) : amongOthers(refused, codes)
  })
}

function encodeFilter(given: AclFilter) {
  const filter = checkedOptions(given, 'a filter of ACLs', filterFields)
  const { resourceType, patternType, operation, permissionType } = filter
  return {
    resourceTypeFilter: resourceType === undefined ? ANY : aclResourceType[resourceType],
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: patternType === undefined ? ANY : patternType === 'Match' ? MATCH : aclPatternType[patternType],
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: operation === undefined ? ANY : aclOperation[operation],
    permissionType: permissionType === undefined ? ANY : aclPermissionType[permissionType],
  }
}

/** An ACL with a code that Kafka 4.4 does not have is left out. */
function decodeAcl({ principal, resourceName, host, ...codes }: AclBinding): Required<Acl>[] {
  const operation = aclName(aclOperation, codes.operation)
  const resourceType = aclName(aclResourceType, codes.resourceType)
  const patternType = aclName(aclPatternType, codes.patternType)
  const permissionType = aclName(aclPermissionType, codes.permissionType)
  if (!operation || !resourceType || !patternType || !permissionType) return []
  return [{ principal, operation, resourceType, resourceName, patternType, host, permissionType }]
}
