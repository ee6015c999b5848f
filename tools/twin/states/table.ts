/** Sends every request from every sender in one state of a coordinator. Each cell of the table has its own transactional id or group. */

import type { NewRecord } from '../../../src/broker/coordinator/shard.ts'
import { sleep } from '../../../src/world/sleep.ts'
import type { HeldCluster, InternalTopic } from './held-cluster.ts'
import { errorOf, leaveWaiting, type Requester } from './requester.ts'

/** A response that takes this long waits for other members. A coordinator gives up on a group's write after 5 s. */
const PATIENCE_MS = 12_000
const LOADS_MAX = 9

export interface State<Client> {
  /** What the coordinator loads before `enter`. */
  readonly stored?: (id: string, ordinal: number) => NewRecord
  readonly enter?: (client: Client) => Promise<unknown>
  /** A request after `enter`, whose record is appended but not committed. `ids` are those of all cells. */
  readonly pending?: (client: Client, ids: readonly string[]) => Promise<unknown>
  /** Whether the pending request times out, after which its record is committed. */
  readonly timesOut?: true
  /** What happens to the coordinator after `enter`. */
  readonly coordinator?: 'reloaded' | 'resigned' | 'loading' | 'below-min-isr'
  /** The cluster's `transaction.version`. Default: 2. */
  readonly level?: number
}

export interface Table<Client> {
  readonly name: string
  readonly topic: InternalTopic
  readonly newClient: (broker: Requester, id: string) => Client
  /** A record without effect, many of which make a load slow. */
  readonly filler: NewRecord
  /** Whether each kind of request waits for the responses to the one before. */
  readonly separatesRequests: boolean
  readonly states: Readonly<Record<string, State<Client>>>
  /** Each changes whom the client claims to be. */
  readonly senders: Readonly<Record<string, (client: Client) => unknown>>
  readonly requests: Requests<Client>
  /** The requests that do not name their sender. */
  readonly anonymousRequests: Requests<Client>
}

type Requests<Client> = Readonly<Record<string, (client: Client) => Promise<unknown>>>

export interface Cell {
  readonly request: string
  readonly sender: string
}

export interface Result extends Cell {
  /** The name of the response's error, or `waits`. */
  readonly error: string
}

/** A request for each of the versions. */
export function versions<Client>(
  name: string,
  all: readonly number[],
  send: (client: Client, version: number) => Promise<unknown>,
): Requests<Client> {
  return Object.fromEntries(all.map((version) => [`${name} v${version}`, (client: Client) => send(client, version)]))
}

export function cellsOf<Client>({ requests, anonymousRequests, senders }: Table<Client>): readonly Cell[] {
  return [
    ...Object.keys(requests).flatMap((request) => Object.keys(senders).map((sender) => ({ request, sender }))),
    ...Object.keys(anonymousRequests).map((request) => ({ request, sender: 'anyone' })),
  ]
}

export async function resultsIn<Client>(
  cluster: HeldCluster,
  table: Table<Client>,
  stateName: string,
  cells: readonly Cell[],
): Promise<readonly Result[]> {
  const { topic } = table
  const { stored, enter, pending, timesOut, coordinator, level = 2 } = table.states[stateName]!
  const first = 1000 * Object.keys(table.states).indexOf(stateName)
  const ids = cells.map((_, at) => `${table.name}-${first + at}.`)
  const clients = ids.map((id) => table.newClient(cluster.broker, id))
  const follower = cluster.followers[topic]
  await cluster.setTransactionVersion(level)
  if (stored !== undefined) {
    await cluster.store(
      topic,
      ids.map((id, at) => stored(id, first + at)),
    )
    await cluster.reload(topic)
  }
  if (enter !== undefined) await Promise.all(clients.map(enter))
  await follower.catchUp()
  if (pending !== undefined) {
    follower.isPaused = true
    const responses = Promise.all(clients.map((client) => pending(client, ids)))
    leaveWaiting(responses)
    await follower.awaitUncommitted(ids)
    if (timesOut) await responses.then(() => follower.catchUp())
  }
  for (const [at, { sender }] of cells.entries()) table.senders[sender]?.(clients[at]!)
  const results = await whileCoordinator(cluster, table, coordinator, () => sendAll(cluster, table, cells, clients))
  cluster.broker.abandon()
  await follower.catchUp()
  return results
}

async function sendAll<Client>(
  { broker }: HeldCluster,
  table: Table<Client>,
  cells: readonly Cell[],
  clients: readonly Client[],
): Promise<readonly Result[]> {
  const requests = { ...table.requests, ...table.anonymousRequests }
  const results: Promise<Result>[] = []
  for (const [at, cell] of cells.entries()) {
    if (table.separatesRequests && cell.request !== cells[at - 1]?.request) await Promise.all(results)
    const response = requests[cell.request]!(clients[at]!).then(errorOf)
    const patience = sleep(broker.world, PATIENCE_MS).then(() => 'waits')
    results.push(Promise.race([response, patience]).then((error) => ({ ...cell, error })))
  }
  return Promise.all(results)
}

async function whileCoordinator<Client, T>(
  cluster: HeldCluster,
  { topic, filler }: Table<Client>,
  coordinator: State<Client>['coordinator'],
  send: () => Promise<T>,
): Promise<T> {
  if (coordinator === 'loading') return whileLoading(cluster, topic, filler, send)
  if (coordinator === 'reloaded') await cluster.reload(topic)
  if (coordinator === 'resigned') await cluster.resign(topic)
  if (coordinator === 'below-min-isr') await cluster.setMinIsr(topic, 3)
  const results = await send()
  if (coordinator === 'resigned') await cluster.reelect(topic)
  if (coordinator === 'below-min-isr') await cluster.setMinIsr(topic, 1)
  await cluster.awaitPhase(topic, 'serving')
  return results
}

/** A load cannot be paused, so the log grows until a load outlasts the requests. */
async function whileLoading<T>(
  cluster: HeldCluster,
  topic: InternalTopic,
  filler: NewRecord,
  send: () => Promise<T>,
): Promise<T> {
  for (let load = 0, count = 100; load < LOADS_MAX; load++, count *= 4) {
    const batchRecords = Math.min(count >> 4, 10_000)
    for (let done = 0; done < count; done += batchRecords) await cluster.store(topic, Array(batchRecords).fill(filler))
    await cluster.resign(topic)
    await cluster.reelect(topic)
    await cluster.awaitPhase(topic, 'loading', 'serving')
    if ((await cluster.phaseOf(topic)) !== 'loading') continue
    const results = await send()
    const wasLoading = (await cluster.phaseOf(topic)) === 'loading'
    await cluster.awaitPhase(topic, 'serving')
    if (wasLoading) return results
  }
  throw new Error(`${topic} is loaded too quickly`)
}
