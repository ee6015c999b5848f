/**
 * Follows the schema topic and folds it into the registry's state.
 *
 * If records vanish from the topic or cannot be read, it reads everything again into a new state. The old state keeps serving
 * look-ups until the new one has caught up.
 */

import type { Client } from '../../../client/client.ts'
import type { Consumer } from '../../../client/consumer.ts'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { clientFailure, type Failure } from '../../../client/outcomes.ts'
import { decodeUtf8OrEmpty } from '../../../protocol/utf8.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import { RegistryState } from '../registry-state.ts'
import type { RegistrySettings } from '../settings.ts'
import { Condition, Deadline } from '../waiting.ts'
import { parseRecord } from './topic-records.ts'

const POLL_MS = 1000
const RETRY_MS = 1000

/** Owns the registry's state and the consumer that feeds it. */
export class TopicReader {
  readonly #world: World
  readonly #client: Client
  readonly #settings: RegistrySettings
  readonly #consumer: Consumer
  readonly #progress: Condition
  #state = new RegistryState()
  /** The same as `#state`, except while the topic is read again. */
  #reading = this.#state
  /** `#reading` holds every record below this offset. */
  #position = 0
  /** Queries for the end offset run one at a time, numbered from 1; callers share them. */
  readonly #queries = { wanted: 0, started: 0, answered: 0 }
  #end: number | Failure = 0

  constructor(world: World, client: Client, settings: RegistrySettings) {
    this.#world = world
    this.#client = client
    this.#settings = settings
    this.#consumer = client.consumer()
    this.#progress = new Condition(world)
  }

  get state(): RegistryState {
    return this.#state
  }

  /** Starts to follow the topic and reads it to its end, for as long as that makes progress. */
  async start(): Promise<Failure | undefined> {
    void this.#follow()
    for (;;) {
      const before = this.#position
      const failure = await this.catchUp(new Deadline(this.#world, this.#settings.changeTimeoutMs))
      if (failure === undefined || this.#position <= before) return failure
    }
  }

  /** Waits until the state holds everything that the partition's leader has committed by now. */
  async catchUp(deadline: Deadline): Promise<Failure | undefined> {
    const queries = this.#queries
    // A query that is already under way may return an older end.
    const wanted = queries.started + 1
    queries.wanted = wanted
    if (queries.started === queries.answered) void this.#queryEnd()
    if (!(await this.#progress.until(() => queries.answered >= wanted, deadline))) return this.#timedOut()
    return typeof this.#end === 'number' ? this.readTo(this.#end, deadline) : this.#end
  }

  /** Waits until the state holds every record below the offset. */
  async readTo(endOffset: number, deadline: Deadline): Promise<Failure | undefined> {
    await this.#progress.until(() => this.#position >= endOffset || this.#consumer.isClosed, deadline)
    if (this.#position < endOffset) return this.#timedOut()
    this.#state = this.#reading
    return undefined
  }

  close(): void {
    this.#consumer.close()
    this.#progress.notify()
  }

  async #queryEnd(): Promise<void> {
    while (this.#queries.started < this.#queries.wanted) {
      this.#queries.started++
      const ends = await this.#client.offsets([{ topic: this.#settings.topic, partition: 0 }], 'latest')
      this.#end = ends.kind === 'ok' ? ends.value[0]!.offset : ends
      this.#queries.answered++
      this.#progress.notify()
    }
  }

  async #follow(): Promise<void> {
    const { topic, log } = this.#settings
    const assignment = [{ topic, partition: 0, from: 'earliest' }] as const
    this.#consumer.assign(assignment)
    for (;;) {
      const outcome = await this.#consumer.poll(POLL_MS)
      if (this.#consumer.isClosed) return
      if (outcome.kind === 'records') {
        for (const record of outcome.records) this.#apply(record)
        this.#position = this.#consumer.position(topic, 0) ?? 0
        this.#progress.notify()
        continue
      }
      log('warn', `${outcome.message}; reading the topic ${topic} again from its beginning`)
      const isRecovering = this.#reading !== this.#state
      this.#reading = new RegistryState()
      this.#position = 0
      await sleep(this.#world, RETRY_MS)
      this.#consumer.assign(assignment)
      if (!isRecovering) void this.#recover()
    }
  }

  async #recover(): Promise<void> {
    while (!this.#consumer.isClosed && this.#reading !== this.#state) {
      await this.catchUp(new Deadline(this.#world, this.#settings.changeTimeoutMs))
      await sleep(this.#world, RETRY_MS)
    }
  }

  #apply({ key, value, offset, topic }: ConsumedRecord): void {
    const record = parseRecord({ key: decodeUtf8OrEmpty(key), value: value === null ? null : decodeUtf8OrEmpty(value) })
    const problem = typeof record === 'object' ? this.#reading.apply(record) : record
    if (problem !== undefined) this.#settings.log('warn', `record ${offset} of ${topic} is ignored: ${problem}`)
  }

  #timedOut(): Failure {
    return clientFailure(
      'definite',
      'API_TIMED_OUT',
      `the topic ${this.#settings.topic} was not read to its end in time`,
    )
  }
}
