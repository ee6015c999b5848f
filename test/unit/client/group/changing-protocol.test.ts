/** A running application changes to the new protocol member by member, and back, on whole brokers. */

import { beforeEach, describe, expect, test } from 'vitest'
import type { GroupConsumerOptions } from '../../../../src/client/group/group-options.ts'
import { GroupOnCluster, isShared, type Member } from '../../../../src/properties/fixtures/group-on-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'

type Options = Partial<GroupConsumerOptions>

const eager: Options = { heartbeatIntervalMs: 200, sessionTimeoutMs: 6000, assignors: ['range'] }
const cooperative: Options = { ...eager, assignors: ['cooperative-sticky'] }
const ofNewProtocol: Options = { protocol: 'consumer' }

let group: GroupOnCluster

beforeEach(async () => {
  const settings = { 'group.initial.rebalance.delay.ms': '100', 'group.consumer.heartbeat.interval.ms': '200' }
  group = await GroupOnCluster.start(settings, {})
})

async function typeOfGroup(): Promise<string> {
  const { groups } = await group.cluster.ask(1, apis.listGroups, {})
  return groups.map(({ groupType }) => groupType).join()
}

/** One member after the other is stopped, and started again with other options; records come all the while. */
async function roll(members: Member[], options: Options, from: number): Promise<void> {
  for (const [index, member] of members.entries()) {
    await group.send(from + 4 * index, from + 4 * index + 4)
    await group.cluster.run(member.consumer.commit())
    await group.cluster.run(member.consumer.leave())
    members[index] = group.join(options)
    await group.pollUntil(() => isShared(...members), ...members)
  }
}

describe.each([
  ['eager', eager],
  ['cooperative', cooperative],
])('a group of %s members', (_, classic) => {
  test('changes to the new protocol while it reads, and back', async () => {
    const members = [group.join(classic), group.join(classic)]
    const all = [...members]
    await group.pollUntil(() => isShared(...members), ...members)
    await roll(members, ofNewProtocol, 20)
    all.push(...members)
    expect(await typeOfGroup()).toBe('consumer')
    await roll(members, classic, 28)
    all.push(...members)
    expect(await typeOfGroup()).toBe('classic')
    const read = () => new Set(all.flatMap((member) => member.read))
    await group.pollUntil(() => read().size === 36, ...members)
  })

  test('shares its partitions with members of the new protocol', async () => {
    const first = group.join(classic)
    await group.pollUntil(() => isShared(first), first)
    const second = group.join(ofNewProtocol)
    await group.pollUntil(() => isShared(first, second), first, second)
    expect([...first.partitions, ...second.partitions].sort()).toEqual([0, 1, 2, 3])
    await group.cluster.run(second.consumer.leave())
    await group.pollUntil(() => isShared(first), first)
    expect(await typeOfGroup()).toBe('classic')
  })

  test('goes on with both kinds of members after its coordinator was restarted', async () => {
    const members = [group.join(classic), group.join(ofNewProtocol)]
    await group.pollUntil(() => isShared(...members), ...members)
    group.cluster.end(1, 'kill')
    await group.cluster.restart(1)
    await group.send(20, 24)
    const read = () => new Set(members.flatMap((member) => member.read))
    await group.pollUntil(() => read().size === 24 && isShared(...members), ...members)
    expect(await typeOfGroup()).toBe('consumer')
  })
})
