/** Checks a new target assignment of a share group. Source: the `simple` assignor of KIP-932. */

import type { Catalog, PartitionKeys } from '../../model/groups/catalog.ts'
import type { ShareGroup } from '../../model/groups/share-group.ts'
import { without } from '../../model/metadata/node-lists.ts'
import { type Finding, findProblem } from '../findings.ts'
import type { Written } from './listeners.ts'

/** If all members can get all partitions, they are spread together, and otherwise those of each topic are. */
export function problemOfShareTarget({ term: { catalog } }: Written, group: ShareGroup, before?: ShareGroup): Finding {
  if (group.targetEpoch === before?.targetEpoch || group.members.size === 0) return undefined
  const all = group.assignable(catalog)
  const isUniform = group.all.every((member) => group.assignable(catalog, [member]).length === all.length)
  const pools = isUniform ? [all] : catalog.topics.map(({ keys }) => keys.filter((key) => all.includes(key)))
  const problem =
    findProblem(group.all, (member) => {
      if (!group.targets.has(member.id)) return `${member.clientId} has no target`
      const foreign = without(group.targetOf(member), group.assignable(catalog, [member]))
      return (
        foreign.length > 0 &&
        `${member.clientId} is to get ${catalog.namesOf(foreign)} without a subscription or a state`
      )
    }) || findProblem(pools, (pool) => pool.length > 0 && problemOfSpread(catalog, pool, group, before))
  return problem && `the simple assignor is wrong in epoch ${group.targetEpoch}: ${problem}`
}

function problemOfSpread(catalog: Catalog, pool: PartitionKeys, group: ShareGroup, before?: ShareGroup): Finding {
  const inPool = (keys: PartitionKeys = []) => keys.filter((key) => pool.includes(key))
  const loads = group.all
    .filter((member) => inPool(group.assignable(catalog, [member])).length > 0)
    .map((member) => ({
      name: member.clientId,
      target: inPool(group.targetOf(member)),
      previous: inPool(before?.targetOf(member)),
    }))
  const sharingMax = Math.ceil(loads.length / pool.length)
  const least = Math.floor((sharingMax * pool.length) / loads.length)
  const holdersOf = (key: string, of: 'target' | 'previous') => loads.filter((load) => load[of].includes(key)).length
  return (
    findProblem(pool, (key) => {
      const holders = holdersOf(key, 'target')
      return (
        (holders === 0 || holders > sharingMax) &&
        `${holders} of ${loads.length} members are to get ${catalog.namesOf([key])}`
      )
    }) ||
    findProblem(loads, ({ name, target, previous }) => {
      if (target.length < least || target.length > least + 1)
        return `${name} is to get ${target.length} partitions, but its share is ${least}`
      const lost = without(previous, target).filter((key) => holdersOf(key, 'previous') <= sharingMax)
      const gained = without(target, previous)
      return (
        lost.length > 0 &&
        gained.length > 0 &&
        `${name} needlessly exchanges ${catalog.namesOf(lost)} for ${catalog.namesOf(gained)}`
      )
    })
  )
}
