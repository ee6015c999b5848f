/** `samsa groups`: lists groups with their lag and members, resets their offsets, and deletes them. */

import type { Client } from '../../client/client.ts'
import type { GroupDescription, GroupMember } from '../../client/group/group-admin.ts'
import type { Outcome } from '../../client/outcomes.ts'
import type { EndOffset, TopicPartition } from '../../client/topic-partition.ts'
import { counted } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { operatingFailure } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type BootstrapOptions, failed, resultOf, withClient } from './connection.ts'
import { knownOffsets } from './partition-offsets.ts'
import { offsetsAt, type Place, partitionKey, selectedPartitions } from './places.ts'
import { type FormatOptions, printRows } from './rows.ts'
import { groupListing } from './whole-list.ts'

export interface GroupsOptions extends BootstrapOptions, FormatOptions {}

export interface ResetGroupOptions extends GroupsOptions {
  readonly topic: string
  /** Default: all. */
  readonly partition?: number
  readonly to: Place
  /** Whether a group that does not exist becomes a share group. */
  readonly share?: boolean
}

/** Only a share group reports its `lag`, because it may have finished records above its offset. */
type Position = EndOffset & { readonly lag?: number | null }

interface Group extends GroupDescription {
  readonly committed: readonly Position[]
}

/** How many groups are described concurrently. */
const GROUPS_AT_ONCE = 50

/** A group that cannot be described still gets a row. The command then fails, as it does if the list is not whole. */
export function listGroups(options: GroupsOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const { listed, gap } = await groupListing(client)
    const outcomes: Outcome<Group>[] = []
    for (let from = 0; from < listed.length; from += GROUPS_AT_ONCE) {
      const some = listed.slice(from, from + GROUPS_AT_ONCE)
      outcomes.push(...(await Promise.all(some.map(({ groupId }) => groupOf(client, groupId)))))
    }
    const groups = outcomes.map((outcome) => (outcome.kind === 'ok' ? outcome.value : undefined))
    const ends = await endsOf(
      client,
      groups.flatMap((group) => group?.committed ?? []),
    )
    const rows = listed.map(({ groupId, state, type = 'consumer' }, index) => {
      const group = groups[index]
      const behind = group === undefined ? null : totalLag(group.committed, ends)
      return {
        group: groupId,
        state: state || group?.state || null,
        members: group?.members.length ?? null,
        behind,
        type,
      }
    })
    const headings = { group: 'GROUP', state: 'STATE', members: 'MEMBERS', behind: 'BEHIND' }
    if (listed.some(({ type }) => type !== undefined)) printRows(options, { ...headings, type: 'TYPE' }, rows)
    else printRows(options, headings, rows)
    if (gap !== undefined) throw gap
    const failure = outcomes.find((outcome) => outcome.kind === 'failed')
    if (failure !== undefined) throw failed(failure)
    return ExitCode.ok
  })
}

export function showGroup(groupId: string, options: GroupsOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const { state, members, committed } = resultOf(await groupOf(client, groupId))
    if (state === 'Dead' && committed.length === 0) {
      throw operatingFailure(`there is no group ${printable(groupId)}; see samsa groups`)
    }
    const owners = new Map<string, GroupMember[]>()
    for (const member of members)
      for (const key of member.partitions.map(partitionKey)) owners.set(key, [...(owners.get(key) ?? []), member])
    const offsets = new Map(committed.map((each) => [partitionKey(each), each]))
    const named = [...committed, ...members.flatMap(({ partitions }) => partitions)]
    const all = [...new Map(named.map((each) => [partitionKey(each), each])).values()].sort(byPartition)
    const ends = await endsOf(client, all)
    const rows = all.flatMap(({ topic, partition }) => {
      const key = partitionKey({ topic, partition })
      const at = offsets.get(key)
      const end = ends.get(key)
      const place = { committed: at?.offset ?? null, end: end ?? null, behind: lag(at, end) }
      return (owners.get(key) ?? [undefined]).map((owner) => ({
        topic,
        partition,
        ...place,
        client: owner?.clientId ?? null,
        host: owner?.clientHost ?? null,
      }))
    })
    const headings = { topic: 'TOPIC', partition: 'PARTITION', committed: 'COMMITTED', end: 'END', behind: 'BEHIND' }
    printRows(options, { ...headings, client: 'CLIENT', host: 'HOST' }, rows)
    return ExitCode.ok
  })
}

export function resetGroup(groupId: string, { topic, to, ...options }: ResetGroupOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const { type } = await refuseWithMembers(client, groupId)
    const partitions = selectedPartitions(resultOf(await client.describeTopics([topic])), options)
    const offsets = await offsetsAt(client, partitions, to)
    if (type === 'share' || options.share) resultOf(await client.setShareGroupOffsets(groupId, offsets))
    else resultOf(await client.setCommittedOffsets(groupId, offsets))
    const rows = offsets.map(({ partition, offset }) => ({ topic, partition, committed: offset }))
    printRows(options, { topic: 'TOPIC', partition: 'PARTITION', committed: 'COMMITTED' }, rows)
    return ExitCode.ok
  })
}

export function deleteGroup(groupId: string, options: BootstrapOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    await refuseWithMembers(client, groupId)
    resultOf(await client.deleteGroup(groupId))
    return ExitCode.ok
  })
}

/** The coordinator refuses too, but a reset with UNKNOWN_MEMBER_ID, which does not say what to do. */
async function refuseWithMembers(client: Client, groupId: string): Promise<GroupDescription> {
  const group = resultOf(await client.describeGroup(groupId))
  const { members } = group
  if (members.length === 0) return group
  throw operatingFailure(
    `the group ${printable(groupId)} has ${counted(members.length, 'member')}, so nothing was changed. Stop its consumers first ` +
      '(samsa groups show lists them); a crashed consumer stays a member until its session times out',
  )
}

async function groupOf(client: Client, groupId: string): Promise<Outcome<Group>> {
  const described = await client.describeGroup(groupId)
  if (described.kind === 'failed') return described
  const committed = await (described.value.type === 'share'
    ? client.shareGroupOffsets(groupId)
    : client.committedOffsets(groupId, { requireStable: false }))
  if (committed.kind === 'failed') return committed
  return { kind: 'ok', value: { ...described.value, committed: committed.value } }
}

async function endsOf(client: Client, partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, number>> {
  if (partitions.length === 0) return new Map()
  return knownOffsets(client, resultOf(await client.describeTopics()), partitions, 'end')
}

/** Returns null if the lag of any partition is unknown, because a partial sum would understate it. */
function totalLag(committed: readonly Position[], ends: ReadonlyMap<string, number>): number | null {
  let sum = 0
  for (const each of committed) {
    const behind = lag(each, ends.get(partitionKey(each)))
    if (behind === null) return null
    sum += behind
  }
  return sum
}

function lag(at: Position | undefined, end: number | undefined): number | null {
  if (at?.lag !== undefined) return at.lag
  return at === undefined || end === undefined ? null : Math.max(0, end - at.offset)
}

function byPartition(one: TopicPartition, other: TopicPartition): number {
  if (one.topic === other.topic) return one.partition - other.partition
  return one.topic < other.topic ? -1 : 1
}
