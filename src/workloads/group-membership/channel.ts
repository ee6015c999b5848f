/** Sends single requests about groups over its own connections. Unlike the client, it never retries and lets the caller choose the version. */

import { Client } from '../../client/client.ts'
import type { Services } from '../../client/services.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { promised } from '../../world/promises.ts'
import { drawBelow } from '../../world/random.ts'
import { sleep } from '../../world/sleep.ts'
import type { ActorSession } from '../workload.ts'

/** Longer than a rebalance in this workload, and than a commit. */
const REQUEST_TIMEOUT_MS = 6000
/** After this many lookups in a row have failed, each further one waits. Overdue operations would otherwise flood the broker. */
const IMMEDIATE_LOOKUPS = 20
const LOOKUP_BACKOFF_MS = 20

export interface KnownTopic {
  readonly name: string
  readonly topicId: Uuid
  readonly partitions: number
}

export class Channel {
  /** As of the last `refreshTopics`. */
  topics: readonly KnownTopic[] = []
  readonly #session: ActorSession
  readonly #services: Services
  readonly #coordinators = new Map<string, number>()
  #failedLookups = 0

  constructor(session: ActorSession) {
    this.#session = session
    this.#services = Client.openServices(session.client)
  }

  get nowMs(): number {
    return this.#session.world.clock.monotonicUs() / 1000
  }

  below(bound: number): number {
    return drawBelow(this.#session.world.random, bound)
  }

  pick<T>(...items: readonly T[]): T {
    return items[this.below(items.length)]!
  }

  /** Any version that the broker serves. */
  versionOf({ versions }: Api): number {
    return versions.min + this.below(versions.max - versions.min + 1)
  }

  pause(ms: number): Promise<void> {
    return sleep(this.#session.world, ms)
  }

  /** Asks the coordinator of the group. Resolves to undefined if there is no response. */
  async ask<Request extends Message, Response extends Message>(
    groupId: string,
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
  ): Promise<Decoded<Response> | undefined> {
    const node = this.#coordinators.get(groupId) ?? (await this.#find(groupId))
    const response = node === undefined ? undefined : await this.askBroker(api, version, body, node)
    // The error is in a different place in each API. Looking up the coordinator now and then covers those that nest it.
    const { errorCode: error = this.below(4) === 0 ? errorCode.NOT_COORDINATOR : 0 } = (response ?? {}) as {
      errorCode?: number
    }
    if (response === undefined || error === errorCode.NOT_COORDINATOR) this.#coordinators.delete(groupId)
    return response
  }

  askBroker<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
    node = this.#services.connections.pickNode(),
  ): Promise<Decoded<Response> | undefined> {
    return promised(this.#session.world.promises, (done) => {
      const options = { versionMax: version, timeoutMs: REQUEST_TIMEOUT_MS }
      this.#services.connections.request(
        node,
        api,
        () => body,
        options,
        (_error, response) => done(undefined, response),
      )
    })
  }

  async refreshTopics(): Promise<void> {
    const response = await this.askBroker(apis.metadata, apis.metadata.versions.max, { topics: null })
    if (response === undefined) return
    for (const broker of response.brokers) this.#services.metadata.learnNode(broker)
    this.topics = response.topics.map(({ name, topicId, partitions }) => ({
      name: name ?? '',
      topicId,
      partitions: partitions.length,
    }))
  }

  close(): void {
    this.#services.connections.close()
  }

  async #find(groupId: string): Promise<number | undefined> {
    if (this.#failedLookups >= IMMEDIATE_LOOKUPS) await this.pause(LOOKUP_BACKOFF_MS)
    const version = this.versionOf(apis.findCoordinator)
    const response = await this.askBroker(
      apis.findCoordinator,
      version,
      version < 4 ? { key: groupId } : { coordinatorKeys: [groupId] },
    )
    const found = response?.coordinators[0] ?? response
    if (found?.errorCode !== errorCode.NONE) {
      this.#failedLookups++
      return undefined
    }
    this.#failedLookups = 0
    this.#services.metadata.learnNode(found)
    this.#coordinators.set(groupId, found.nodeId)
    return found.nodeId
  }
}
