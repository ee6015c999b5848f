/** The sentences that follow a timeout: stopped and paused brokers, the state and members of groups, open transactions, and names that were probably meant. */

import type { Client } from '../client/client.ts'
import type { GroupMember } from '../client/group/group-admin.ts'
import { nearestName } from '../world/nearest-name.ts'
import type { ClusterView } from './cluster-view.ts'
import { hasTransactions } from './topics/pending-markers.ts'

/** What a test was waiting for. */
export interface StatusSubject {
  readonly topic?: string
  /** Default: all groups are described. */
  readonly group?: string
}

/** How many names or members a message lists. */
const LISTED_MAX = 10

/** Returns one sentence for each finding. `client` should have a short timeout, because brokers may be down. */
export async function clusterStatus(cluster: ClusterView, client: Client, subject: StatusSubject): Promise<string[]> {
  const stopped = cluster.brokers
    .filter(({ isRunning, isPaused }) => !isRunning || isPaused)
    .map(({ id, isPaused }) => `Broker ${id} is ${isPaused ? 'paused' : 'not running'}.`)
  if (stopped.length === cluster.brokers.length) return stopped
  const topics = await topicStatus(cluster, subject.topic)
  const transactions = hasTransactions(cluster) ? await transactionsStatus(client) : []
  return [...topics, ...stopped, ...(await groupsStatus(client, subject)), ...transactions]
}

/** Returns `; did you mean orders?`, or an empty string if no name is close. */
export function suggestion(name: string, names: readonly string[]): string {
  const meant = nearestName(name, names)
  return meant === undefined || meant === name ? '' : `; did you mean ${meant}?`
}

async function topicStatus(cluster: ClusterView, topic: string | undefined): Promise<string[]> {
  if (topic === undefined) return []
  const topics = await cluster.topics()
  const found = topics.find(({ name }) => name === topic)
  const others = topics.map(({ name }) => name).filter((name) => name !== topic && !name.startsWith('__'))
  if (found === undefined) return [missing('topic', topic, others)]
  const leaderless = found.partitions.filter(({ leader }) => leader < 0).map(({ partition }) => `${topic}-${partition}`)
  // With auto.create.topics.enable, a misspelt topic exists as soon as a client has used it.
  const similar = nearestName(topic, others)
  return [
    ...(leaderless.length === 0 ? [] : [`These partitions have no leader: ${listed(leaderless)}.`]),
    ...(similar === undefined ? [] : [`There is also a topic ${similar}.`]),
  ]
}

async function groupsStatus(client: Client, { group, topic }: StatusSubject): Promise<string[]> {
  const listing = await client.groups()
  if (listing.kind === 'failed') {
    if (group === undefined) return [`The groups could not be listed: ${listing.message}`]
    return groupStatus(client, group, topic)
  }
  const names = listing.value.map(({ groupId }) => groupId)
  if (group !== undefined) {
    return names.includes(group) ? groupStatus(client, group, topic) : [missing('group', group, names)]
  }
  return (await Promise.all(names.slice(0, LISTED_MAX).map((name) => groupStatus(client, name, undefined)))).flat()
}

async function groupStatus(client: Client, group: string, topic: string | undefined): Promise<string[]> {
  const described = await client.describeGroup(group)
  if (described.kind === 'failed') return [`The group ${group} could not be described: ${described.message}`]
  const { state, members } = described.value
  if (members.length === 0) return [`The group ${group} is ${state} and has no members.`]
  const count = members.length === 1 ? '1 member' : `${members.length} members`
  const isRead = members.some(({ partitions }) => partitions.some((assigned) => assigned.topic === topic))
  const unread = topic !== undefined && state === 'Stable' && !isRead
  return [
    `The group ${group} is ${state} and has ${count}: ${listed(members.map(memberText))}.`,
    ...(unread ? [`No member is assigned a partition of ${topic}.`] : []),
  ]
}

async function transactionsStatus(client: Client): Promise<string[]> {
  const open = await client.transactions({ states: ['Ongoing'] })
  if (open.kind === 'failed') return [`The transactions could not be listed: ${open.message}`]
  const ids = open.value.map(({ transactionalId }) => transactionalId)
  return ids.length === 0 ? [] : [`These transactional ids have an open transaction: ${listed(ids)}.`]
}

function memberText({ clientId, partitions }: GroupMember): string {
  const assigned = partitions.map(({ topic, partition }) => `${topic}-${partition}`)
  return `${clientId} (${assigned.length === 0 ? 'no partitions' : listed(assigned)})`
}

function missing(kind: 'topic' | 'group', name: string, names: readonly string[]): string {
  const others = names.length === 0 ? `The cluster has no ${kind}s.` : `The ${kind}s are: ${listed(names)}.`
  return `There is no ${kind} ${name}${suggestion(name, names) || '.'} ${others}`
}

function listed(names: readonly string[]): string {
  const more = names.length > LISTED_MAX ? ` and ${names.length - LISTED_MAX} more` : ''
  return names.slice(0, LISTED_MAX).join(', ') + more
}
