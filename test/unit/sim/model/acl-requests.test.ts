import { expect, test } from 'vitest'
import {
  ANY,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  MATCH,
} from '../../../../src/protocol/acls.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { creationErrors, flawOf, selects } from '../../../../src/sim/model/security/acl-requests.ts'

const { Literal, Prefixed } = aclPatternType
const acl = {
  resourceType: aclResourceType.Topic,
  resourceName: 'order',
  patternType: Prefixed,
  principal: 'User:alice',
  host: '*',
  operation: aclOperation.Read,
  permissionType: aclPermissionType.Allow,
}
const open = { resourceTypeFilter: ANY, principalFilter: null, hostFilter: null, operation: ANY, permissionType: ANY }

test.each([
  [MATCH, 'orders', true],
  [ANY, 'orders', false],
  [ANY, 'order', true],
  [Literal, 'order', false],
  [Prefixed, null, true],
])('a filter of the pattern type %i for the name %s selects a prefix: %s', (type, name, isSelected) => {
  expect(selects({ ...open, patternTypeFilter: type, resourceNameFilter: name }, acl)).toBe(isSelected)
})

test('an Allow for an impossible host is stored without effect, and such a Deny is refused', () => {
  const misspelt = { ...acl, host: '2001:db8::7' }
  expect(flawOf(acl)).toBeUndefined()
  expect(flawOf(misspelt)).toBe('compared as text')
  expect(creationErrors(misspelt, 29)).toEqual([])
  expect(creationErrors({ ...misspelt, permissionType: aclPermissionType.Deny }, 29)).toEqual([
    errorCode.INVALID_REQUEST,
  ])
})

test('a subnet needs metadata.version 32', () => {
  const ofSubnet = { ...acl, host: '10.0.0.0/8' }
  expect(creationErrors(ofSubnet, 31)).toEqual([errorCode.UNSUPPORTED_VERSION])
  expect(creationErrors(ofSubnet, 32)).toEqual([])
})
