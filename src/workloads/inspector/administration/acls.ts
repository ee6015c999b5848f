/** Creates, describes and deletes the ACLs of principals that no client has. Each deletion names one of them, so no other ACL goes. */

import {
  ANY,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  CLUSTER_NAME,
  MATCH,
} from '../../../protocol/acls.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Dice } from '../dice.ts'
import type { Inspection } from '../inspection.ts'

const { Allow, Deny } = aclPermissionType
const { Literal, Prefixed } = aclPatternType
const DESCRIPTIONS = 4
const DELETIONS = 3

const names = ['scratch-acl', 'scratch-acl-a']
const valuesByField = {
  resourceType: [aclResourceType.Topic, aclResourceType.Group],
  principal: ['User:scratch-a', 'User:scratch-b'],
  host: ['*', '10.1.2.3', '2001:db8:0:0:0:0:0:7'],
  operation: [aclOperation.All, aclOperation.Read],
  permissionType: [Allow, Deny],
}

/** Each makes an ACL invalid or ineffective, or nearly so. */
const flaws: readonly Partial<Creation>[] = [
  ...['', '10.1.2.0/33', '10.1.2.0/31'].map((host) => ({ host, permissionType: Allow })),
  ...['localhost', '0.0.0.0', '2001:db8::7'].flatMap((host) =>
    [Allow, Deny].map((permissionType) => ({ host, permissionType })),
  ),
  ...(['resourceType', 'resourcePatternType', 'operation', 'permissionType'] as const).map((field) => ({
    [field]: ANY,
  })),
  { resourceName: '' },
  { resourceType: aclResourceType.Cluster },
  { principal: 'scratch-a' },
  { principal: 'Group:scratch-a' },
  { resourceType: aclResourceType.User },
  { resourceType: aclResourceType.DelegationToken },
  { resourceType: aclResourceType.Group, operation: aclOperation.Write, permissionType: Deny },
  { resourceType: aclResourceType.Group, resourceName: 'scratch *' },
  { resourceType: aclResourceType.Topic, resourceName: 'scratch-*', resourcePatternType: Literal },
  { resourceType: aclResourceType.Topic, resourceName: '*', resourcePatternType: Prefixed },
  { resourceType: aclResourceType.Cluster, resourceName: CLUSTER_NAME, resourcePatternType: Literal },
]

type Creation = ReturnType<typeof newAcl>

export async function administerAcls(at: Inspection): Promise<void> {
  const { dice } = at
  const acls = similarAcls(dice)
  const flawed = flaws.map((flaw) => ({ ...newAcl(dice), resourceName: 'scratch-flawed', ...flaw }))
  const created = await at.send(apis.createAcls, () => ({ creations: [...acls, acls[0]!, ...flawed] }))
  if (created?.results[0]?.errorCode !== errorCode.NONE) return
  for (let count = 0; count < DESCRIPTIONS; count++) await at.send(apis.describeAcls, () => filterNear(dice, acls))
  const filters = Array.from({ length: DELETIONS }, () => ({
    ...filterNear(dice, acls),
    principalFilter: dice.pick(acls).principal,
  }))
  await at.send(apis.deleteAcls, () => ({ filters }))
  await at.send(apis.describeAcls, () => filters[0]!)
  await at.send(apis.createAcls, () => ({ creations: acls }))
}

/** Some differ only in their patterns, and the others from those in one field, so a filter that ignores any field selects too much. */
function similarAcls(dice: Dice): readonly Creation[] {
  const first = newAcl(dice)
  const overlapping = names.flatMap((resourceName) =>
    [Literal, Prefixed].map((resourcePatternType) => ({ ...first, resourceName, resourcePatternType })),
  )
  // A wildcard of another type would leave none of the cluster's resources without an ACL.
  const wildcard = { ...first, resourceType: aclResourceType.User, resourceName: '*', resourcePatternType: Literal }
  const others = Object.entries(valuesByField).map(([field, values]) => ({
    ...dice.pick(overlapping),
    [field]: values.find((value) => value !== first[field as keyof Creation]),
  }))
  return [...overlapping, wildcard, ...others]
}

function newAcl(dice: Dice) {
  return {
    resourceName: dice.pick(names),
    resourcePatternType: dice.pick<number>([Literal, Prefixed]),
    resourceType: dice.pick<number>(valuesByField.resourceType),
    principal: dice.pick(valuesByField.principal),
    host: dice.pick(valuesByField.host),
    operation: dice.pick<number>(valuesByField.operation),
    permissionType: dice.pick<number>(valuesByField.permissionType),
  }
}

/** A filter with some of the fields of an ACL. */
function filterNear(dice: Dice, acls: readonly Creation[]) {
  const acl = dice.pick(acls)
  const sometimes = <Value, Open>(value: Value, open: Open) => (dice.oneIn(2) ? value : open)
  return {
    resourceTypeFilter: sometimes(acl.resourceType, ANY),
    resourceNameFilter: dice.mostly<string | null>(acl.resourceName, [null, 'scratch-acl-ab'], 3),
    patternTypeFilter: dice.pick([ANY, MATCH, acl.resourcePatternType]),
    principalFilter: sometimes(acl.principal, null),
    hostFilter: sometimes(acl.host, null),
    operation: sometimes(acl.operation, ANY),
    permissionType: sometimes(acl.permissionType, ANY),
  }
}
