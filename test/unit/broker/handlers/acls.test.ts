import { expect, it } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { PartitionFixture } from './partition-fixture.ts'

const access = { operation: 3, permissionType: 3 }
const filter = { resourceTypeFilter: 2, resourceNameFilter: null, principalFilter: null, hostFilter: null, ...access }
const acl = { resourceType: 2, resourceName: 'orders', principal: 'User:ann', host: '*', ...access }
const disabled = { errorCode: errorCode.SECURITY_DISABLED }

it.each([1, 2, 3])('the ACL APIs of version %i report that security is disabled', async (version) => {
  const broker = await PartitionFixture.start()
  expect(await broker.ask(apis.describeAcls, version, filter)).toMatchObject({ ...disabled, resources: [] })
  const { results } = await broker.ask(apis.createAcls, version, { creations: [acl, acl] })
  expect(results).toMatchObject([disabled, disabled])
  const { filterResults } = await broker.ask(apis.deleteAcls, version, { filters: [filter] })
  expect(filterResults).toMatchObject([{ ...disabled, matchingAcls: [] }])
})
