/** Changes of quotas, credentials and ACLs that the active controller must refuse or accept. KIP-140, KIP-546, KIP-554. */

import { ANY, aclOperation, aclPatternType, aclPermissionType, aclResourceType } from '../../../protocol/acls.ts'
import { apis } from '../../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { adminRequest } from './admin-request.ts'

const { INVALID_REQUEST, NONE, SECURITY_DISABLED, UNACCEPTABLE_CREDENTIAL } = errorCode

const name = 'stranger'
const user = { entityType: 'user', entityName: name }
const byteRate = { key: 'producer_byte_rate', value: 1, remove: false }

function quota(expected: ErrorCode, ...flaws: readonly object[]) {
  const entries = flaws.map((flaw) => ({ entity: [user], ops: [byteRate], ...flaw }))
  return adminRequest(apis.alterClientQuotas, expected, { entries, validateOnly: true })
}

function quotaValue(expected: ErrorCode, flaw: object) {
  return quota(expected, { ops: [{ ...byteRate, ...flaw }] })
}

function credential(expected: ErrorCode, ...flaws: readonly object[]) {
  const valid = { name, mechanism: 1, iterations: 4096, salt: new Uint8Array(16), saltedPassword: new Uint8Array(32) }
  const upsertions = flaws.map((flaw) => ({ ...valid, ...flaw }))
  return adminRequest(apis.alterUserScramCredentials, expected, { deletions: [], upsertions })
}

function invalidAcl(flaw: object) {
  const resource = {
    resourceType: aclResourceType.Topic,
    resourceName: name,
    resourcePatternType: aclPatternType.Literal,
  }
  const permission = { operation: aclOperation.Read, permissionType: aclPermissionType.Allow }
  const creations = [{ ...resource, ...permission, principal: `User:${name}`, host: '*', ...flaw }]
  return adminRequest(apis.createAcls, INVALID_REQUEST, { creations }, [SECURITY_DISABLED])
}

/** The filter matches no ACL. */
function aclDeletion(expected: ErrorCode, flaw: object) {
  const resource = { resourceTypeFilter: ANY, resourceNameFilter: null, patternTypeFilter: ANY }
  const permission = { principalFilter: `User:${name}`, hostFilter: null, operation: ANY, permissionType: ANY }
  return adminRequest(apis.deleteAcls, expected, { filters: [{ ...resource, ...permission, ...flaw }] }, [
    SECURITY_DISABLED,
  ])
}

export const accessRequests = {
  'valid-quota': quota(NONE, { entity: [user, { entityType: 'client-id', entityName: null }] }),
  'valid-request-quota': quotaValue(NONE, { key: 'request_percentage', value: 0.5 }),
  'valid-quota-removal': quotaValue(NONE, { value: 0, remove: true }),
  'quota-of-nobody': quota(INVALID_REQUEST, { entity: [] }),
  'quota-of-unknown-type': quota(INVALID_REQUEST, { entity: [{ ...user, entityType: 'team' }] }),
  'quota-of-empty-name': quota(INVALID_REQUEST, { entity: [{ ...user, entityName: '' }] }),
  'quota-of-user-and-address': quota(INVALID_REQUEST, { entity: [user, { ...user, entityType: 'ip' }], ops: [] }),
  'quota-of-address': quota(INVALID_REQUEST, { entity: [{ entityType: 'ip', entityName: null }] }),
  'valid-largest-quota': quotaValue(NONE, { value: 0x8000_0000 * 0x1_0000_0000 }),
  'quota-of-entity-twice': quota(INVALID_REQUEST, {}, {}),
  'quota-twice': quota(INVALID_REQUEST, { ops: [byteRate, byteRate] }),
  'unknown-quota': quotaValue(INVALID_REQUEST, { key: 'no_such_rate' }),
  'zero-quota': quotaValue(INVALID_REQUEST, { value: 0 }),
  'fractional-quota': quotaValue(INVALID_REQUEST, { value: 1.5 }),
  'huge-quota': quotaValue(INVALID_REQUEST, { value: 1e20 }),
  'credential-without-user': credential(UNACCEPTABLE_CREDENTIAL, { name: '' }),
  'credential-of-unknown-mechanism': credential(errorCode.UNSUPPORTED_SASL_MECHANISM, { mechanism: 3 }),
  'credential-with-few-iterations': credential(UNACCEPTABLE_CREDENTIAL, { iterations: 4095 }),
  'credential-with-many-iterations': credential(UNACCEPTABLE_CREDENTIAL, { iterations: 16_385 }),
  'credential-without-password': credential(UNACCEPTABLE_CREDENTIAL, { saltedPassword: new Uint8Array(0) }),
  'credential-with-long-salt': credential(UNACCEPTABLE_CREDENTIAL, { salt: new Uint8Array(1025) }),
  'invalid-credential-twice': credential(UNACCEPTABLE_CREDENTIAL, { iterations: 1 }, {}),
  // The first entry is valid, or its own error would be returned.
  'credential-twice': credential(errorCode.DUPLICATE_RESOURCE, { iterations: 16_384, salt: new Uint8Array(1024) }, {}),
  'deletion-of-unknown-credential': adminRequest(apis.alterUserScramCredentials, errorCode.RESOURCE_NOT_FOUND, {
    deletions: [{ name, mechanism: 1 }],
    upsertions: [],
  }),
  'acl-of-other-cluster': invalidAcl({ resourceType: aclResourceType.Cluster }),
  'acl-without-resource': invalidAcl({ resourceName: '' }),
  'acl-of-any-type': invalidAcl({ resourceType: ANY }),
  'acl-of-any-pattern': invalidAcl({ resourcePatternType: ANY }),
  'acl-of-any-operation': invalidAcl({ operation: ANY }),
  'acl-of-any-permission': invalidAcl({ permissionType: ANY }),
  'acl-of-untyped-principal': invalidAcl({ principal: name }),
  'valid-acl-filter': aclDeletion(NONE, {}),
  'acl-filter-of-unknown-operation': aclDeletion(INVALID_REQUEST, { operation: 99 }),
}
