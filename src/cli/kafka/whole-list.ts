/**
 * Lists groups or transactions, and says whether the list is whole. Each broker lists only the ids that it serves, so without an
 * error a list lacks those whose coordinator is down, has a damaged log, or moves while the brokers are asked.
 */

import { type InternalTopicKind, internalTopics } from '../../broker/coordinator/internal-topics.ts'
import type { Client } from '../../client/client.ts'
import type { GroupListing } from '../../client/group/group-admin.ts'
import type { Outcome } from '../../client/outcomes.ts'
import type { TransactionFilter, TransactionListing } from '../../client/transactions/transaction-admin.ts'
import { abridged } from '../../render/figures.ts'
import { probeIds } from '../../verify/probe-ids.ts'
import { type CommandError, operatingFailure } from '../command-error.ts'
import { resultOf } from './connection.ts'

export interface Listing<Row> {
  readonly listed: readonly Row[]
  /** Set if the list may not be whole. */
  readonly gap: CommandError | undefined
}

/** @throws {CommandError} if a broker does not respond */
export function groupListing(client: Client): Promise<Listing<GroupListing>> {
  return listing(client, internalTopics.offsets, {
    list: () => client.groups(),
    describe: (id) => client.describeGroup(id),
  })
}

/** @throws {CommandError} if a broker does not respond */
export function transactionListing(client: Client, filter: TransactionFilter): Promise<Listing<TransactionListing>> {
  return listing(client, internalTopics.transactions, {
    list: () => client.transactions(filter),
    describe: (id) => client.describeTransaction(id),
  })
}

interface Calls<Row> {
  readonly list: () => Promise<Outcome<readonly Row[]>>
  readonly describe: (id: string) => Promise<Outcome<unknown>>
}

/** The failures that only a coordinator that serves gives, or that say nothing about it. */
const NO_GAP: readonly string[] = [
  'TRANSACTIONAL_ID_NOT_FOUND',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'GROUP_AUTHORIZATION_FAILED',
]

async function listing<Row>(client: Client, kind: InternalTopicKind, calls: Calls<Row>): Promise<Listing<Row>> {
  const before = await leadersOf(client, kind)
  const ids = probeIds(before.length)
  const problems = await Promise.all(
    before.map(async ({ partition, leader }) => {
      if (leader < 0) return `${kind.name}-${partition} has no leader`
      const outcome = await calls.describe(ids.get(partition)!)
      if (outcome.kind === 'ok' || NO_GAP.includes(outcome.error)) return []
      return `broker ${leader} does not serve ${kind.name}-${partition}`
    }),
  ).then((all) => all.flat())
  const listed = resultOf(await calls.list())
  const gap = (reason: string) => operatingFailure(`the list of ${kind.stores} is not whole: ${reason}`)
  if (problems.length > 0)
    return {
      listed,
      gap: gap(`${abridged(problems, 3)}; start the brokers that are down, or see samsa doctor HOST:PORT`),
    }
  const after = await leadersOf(client, kind)
  // A topic that has only just been created has nothing that the list should have had.
  const hasMoved = before.some(
    ({ leader, leaderEpoch }, at) => after[at]?.leader !== leader || after[at].leaderEpoch !== leaderEpoch,
  )
  return { listed, gap: hasMoved ? gap('a coordinator has moved meanwhile; try again') : undefined }
}

/** Empty if the topic does not exist yet. */
async function leadersOf(client: Client, { name }: InternalTopicKind) {
  return resultOf(await client.describeTopics()).find((topic) => topic.name === name)?.partitions ?? []
}
