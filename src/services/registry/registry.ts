/**
 * One instance of the schema registry. It routes each request.
 *
 * Look-ups are served from the local copy of the topic. Before the instance responds with "not found", it catches up,
 * because a consumer may ask for an id that another instance assigned a moment ago. Changes go to the elected writer,
 * which is this instance or is reached through `forward`. A change is retried only if it has certainly had no effect.
 */

import { Client } from '../../client/client.ts'
import type { Outcome } from '../../client/outcomes.ts'
import { drawBelow } from '../../world/random.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import { ChangeQueue, type Retry } from './change-queue.ts'
import { type ElectedWriter, Election } from './election.ts'
import { type Answer, isRefusal, refusal } from './requests/answers.ts'
import { answerLookUp, isChange, type RegistryRequest } from './requests/dispatch.ts'
import { type RegistryOptions, type RegistrySettings, registrySettings } from './settings.ts'
import { BatchProducer } from './topic/batch-producer.ts'
import { prepareTopic } from './topic/schema-topic.ts'
import { TopicReader } from './topic/topic-reader.ts'
import { TopicWriter } from './topic/topic-writer.ts'
import { Deadline } from './waiting.ts'

/** The most changes, and the most look-ups, that may wait at a time. */
const WAITING_MAX = 1000
const CATCH_UP_MS = 5000
/** The pause before a retry is between this and twice as long, so that two writers do not keep fencing each other. */
const RETRY_MS = 100

/** A running instance. */
export class Registry {
  readonly #world: World
  readonly #settings: RegistrySettings
  readonly #reader: TopicReader
  readonly #writer: TopicWriter
  readonly #changes: ChangeQueue
  readonly #election: Election
  readonly #waiting = { changes: 0, 'look-ups': 0 }
  #isClosed = false

  private constructor(world: World, client: Client, settings: RegistrySettings) {
    this.#world = world
    this.#settings = settings
    this.#reader = new TopicReader(world, client, settings)
    const producer = new BatchProducer(Client.openServices(client), settings.topic)
    this.#writer = new TopicWriter(producer, this.#reader, settings.rules)
    this.#changes = new ChangeQueue(this.#writer, this.#reader, settings)
    this.#election = new Election(Client.openServices(client), settings)
  }

  /** Creates the topic if it is missing, reads it and joins the group. The caller keeps the client and closes it last. */
  static async start(world: World, client: Client, options: RegistryOptions): Promise<Outcome<Registry>> {
    const settings = registrySettings(options)
    const prepared = await prepareTopic(client, settings.topic)
    if (prepared.kind === 'failed') return prepared
    const registry = new Registry(world, client, settings)
    const failure =
      (await registry.#reader.start()) ??
      (await registry.#election.start(new Deadline(world, settings.changeTimeoutMs)))
    if (failure === undefined) return { kind: 'ok', value: registry }
    await registry.close()
    return failure
  }

  /** Handles a request. A change is acknowledged once it is committed to the topic. */
  async handle(request: RegistryRequest): Promise<Answer> {
    this.#world.promises.mark()
    if (isChange(request)) return this.#bounded('changes', () => this.#change(request))
    const answer = answerLookUp(this.#reader.state, request, this.#settings)
    const isMissing = isRefusal(answer, 'subjectNotFound', 'versionNotFound', 'schemaNotFound')
    return isMissing ? this.#bounded('look-ups', () => this.#lookUpAgain(request)) : answer
  }

  /** Leaves the group. A change in progress may or may not reach the topic. */
  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#writer.close()
    this.#reader.close()
    await this.#election.close()
  }

  async #bounded(kind: 'changes' | 'look-ups', work: () => Promise<Answer>): Promise<Answer> {
    const waitingMax = this.#world.sizes?.registryWaitingRequests ?? WAITING_MAX
    if (this.#waiting[kind] >= waitingMax)
      return refusal('timedOut', `${waitingMax} ${kind} are waiting; try again later`)
    this.#waiting[kind]++
    return work().finally(() => this.#waiting[kind]--)
  }

  get #catchUpMs(): number {
    return this.#world.sizes?.registryCatchUpMs ?? CATCH_UP_MS
  }

  async #lookUpAgain(request: RegistryRequest): Promise<Answer> {
    const failure = await this.#reader.catchUp(new Deadline(this.#world, this.#catchUpMs))
    if (failure === undefined) return answerLookUp(this.#reader.state, request, this.#settings)
    return refusal('topicFailed', `not found here, but this instance may be behind; try again: ${failure.message}`)
  }

  async #change(request: RegistryRequest): Promise<Answer> {
    const deadline = new Deadline(this.#world, this.#settings.changeTimeoutMs)
    for (;;) {
      const attempt = await this.#attempt(request, deadline)
      if ('status' in attempt) return attempt
      if (this.#isClosed || deadline.leftMs <= 2 * RETRY_MS) return attempt.retry
      await sleep(this.#world, RETRY_MS + drawBelow(this.#world.random, RETRY_MS))
    }
  }

  async #attempt(request: RegistryRequest, deadline: Deadline): Promise<Answer | Retry> {
    const { writer } = this.#election
    const { forwardedTo } = request
    if (forwardedTo !== undefined && !(writer?.isThisInstance === true && writer.memberId === forwardedTo)) {
      return refusal(
        'noWriter',
        'the change was forwarded to an instance that is not the writer; check the advertised addresses',
      )
    }
    if (writer === undefined) {
      return {
        retry: refusal('noWriter', `the group ${this.#settings.group} has not elected a writer; check the cluster`),
      }
    }
    return writer.isThisInstance ? this.#changes.enqueue(request, deadline) : this.#forward(writer, request, deadline)
  }

  async #forward(
    { address, memberId }: ElectedWriter,
    request: RegistryRequest,
    deadline: Deadline,
  ): Promise<Answer | Retry> {
    const outcome = await this.#settings.forward(address, { ...request, forwardedTo: memberId }, deadline.leftMs)
    if (outcome.kind === 'failed') {
      const what = `the writer at ${address.host}:${address.port} did not respond (${outcome.message})`
      if (outcome.certainty === 'definite')
        return { retry: refusal('forwardingFailed', `${what}; check its advertised address`) }
      return refusal('forwardingFailed', `${what}; the change may or may not have been written, try again`)
    }
    if (isRefusal(outcome.value, 'noWriter')) return { retry: outcome.value }
    // Lets the caller read its own change here. The change is committed even if this fails.
    if (outcome.value.status === 200)
      await this.#reader.catchUp(new Deadline(this.#world, Math.min(this.#catchUpMs, deadline.leftMs)))
    return outcome.value
  }
}
