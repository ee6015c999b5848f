/** Finds the brokers for an actor's requests, and sends each request once, at the version that the caller chooses. */

import type { TopicPartition } from '../../../client/topic-partition.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { MetadataResponse } from '../../../protocol/messages/03-metadata.ts'
import type { Decoded, Encodable, Message } from '../../../protocol/schema.ts'
import { promised } from '../../../world/promises.ts'
import { drawBelow } from '../../../world/random.ts'
import { sleep } from '../../../world/sleep.ts'
import { Requester } from '../../actor/requester.ts'
import type { ActorSession } from '../../workload.ts'

/** Short, so that actors give up on requests that later take effect. */
const REQUEST_TIMEOUT_MS = 1500
const PATIENCE_MS_MIN = 100

/** The leader of a partition, or the coordinator of a group or a transactional id. */
export type Target = TopicPartition | { readonly keyType: 0 | 1; readonly key: string }

/** A request that can be sent again. Its result is undefined if there is no response. */
export type Request<Result> = (connection?: Connection) => Promise<Result | undefined>

/** A request on the `side` connection can overtake those on the `main` one, or be overtaken. */
type Connection = 'main' | 'side'

export class ClusterView {
  readonly world: ActorSession['world']
  /** Whether the topic needs records with keys. */
  readonly isCompacted: boolean
  readonly #connections: Readonly<Record<Connection, Requester>>
  readonly #coordinators = new Map<string, number>()
  readonly #inFlight: Promise<unknown>[] = []
  #patienceMs = PATIENCE_MS_MIN
  #metadata: MetadataResponse | undefined

  constructor({ client, world, cleanup }: ActorSession) {
    this.world = world
    this.isCompacted = cleanup.compacts
    const connect = () => new Requester(client, REQUEST_TIMEOUT_MS)
    this.#connections = { main: connect(), side: connect() }
  }

  below(bound: number): number {
    return drawBelow(this.world.random, bound)
  }

  pick<T>(...items: readonly T[]): T {
    return items[this.below(items.length)]!
  }

  pause(ms: number): Promise<void> {
    return sleep(this.world, ms)
  }

  /** Forgets the coordinators, and looks up the leaders. Returns whether that succeeded. */
  async refresh(): Promise<boolean> {
    this.#coordinators.clear()
    const metadata = await this.#connections.main.describeCluster()
    if (metadata === undefined) return false
    this.#connections.side.learn(metadata)
    this.#metadata = metadata
    return true
  }

  /** The finalized `transaction.version`, or undefined if no broker responds. */
  async transactionVersion(): Promise<number | undefined> {
    const software = { clientSoftwareName: 'samsa', clientSoftwareVersion: '1' }
    const features = (await this.#connections.main.send(apis.apiVersions, software))?.finalizedFeatures
    return features && (features.find(({ name }) => name === 'transaction.version')?.maxVersionLevel ?? 0)
  }

  request<Body extends Message, Response extends Message>(
    target: Target,
    api: Api<Body, Response>,
    version: number,
    body: Encodable<Body>,
  ): Request<Decoded<Response>> {
    return async (connection = 'main') => {
      const requester = this.#connections[connection]
      const node = 'key' in target ? await this.#coordinatorOf(target, requester) : this.#leaderOf(target)
      return node < 0 ? undefined : await requester.send(api, body, { node, version })
    }
  }

  /**
   * Makes a request give up if it takes much longer than recent ones. Its connection stays open, so the broker continues to work
   * on it.
   */
  impatient<Result>(request: Request<Result>): Request<Result> {
    const { promises, clock } = this.world
    return () =>
      promised(promises, (done) => {
        let isSettled = false
        const settle = (result?: Result): void => {
          if (isSettled) return
          isSettled = true
          timer.cancel()
          const patienceMs = Math.floor(this.#patienceMs * (result === undefined ? 2 : 0.9))
          this.#patienceMs = Math.min(Math.max(patienceMs, PATIENCE_MS_MIN), REQUEST_TIMEOUT_MS)
          done(undefined, result)
        }
        const timer = clock.setTimer(this.#patienceMs * 1000, () => settle())
        this.#inFlight.push(request('side').then(settle))
      })
  }

  async close(): Promise<void> {
    await Promise.all(this.#inFlight)
    for (const connection of Object.values(this.#connections)) connection.close()
  }

  #leaderOf({ topic, partition }: TopicPartition): number {
    const partitions = this.#metadata?.topics.find(({ name }) => name === topic)?.partitions
    return partitions?.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId ?? -1
  }

  async #coordinatorOf({ keyType, key }: Exclude<Target, TopicPartition>, requester: Requester): Promise<number> {
    const known = this.#coordinators.get(`${keyType}/${key}`)
    if (known !== undefined) return known
    const found = (await requester.send(apis.findCoordinator, { keyType, coordinatorKeys: [key] }))?.coordinators[0]
    if (found?.errorCode !== errorCode.NONE) return -1
    this.#coordinators.set(`${keyType}/${key}`, found.nodeId)
    return found.nodeId
  }
}
