/**
 * Refreshes the metadata, one round at a time.
 *
 * A round tries up to `triesMax` brokers until one responds. A caller that arrives during a round waits for the next,
 * which may have newer data. Failed rounds back off. Nothing runs unless a caller waits, and each caller retries until
 * its own deadline, unless authentication has failed.
 */

import { apis } from '../protocol/apis.ts'
import type { World } from '../world/world.ts'
import { backoffMs } from './backoff.ts'
import type { Connections } from './connections.ts'
import type { Metadata } from './metadata.ts'
import type { ClientSettings } from './options.ts'
import { authenticationFailure, type Failure } from './outcomes.ts'

/** Gets a failure only if the round failed for a reason that a retry cannot resolve. */
type Refreshed = (failure: Failure | undefined) => void

/** The maximum number of brokers tried in one round. */
const triesMax = 8

export class MetadataRefresher {
  readonly #world: World
  readonly #settings: ClientSettings
  readonly #connections: Connections
  readonly #metadata: Metadata
  /** One callback per waiting caller. A caller is in the list at most once. */
  #waiting: Refreshed[] = []
  #round: Refreshed[] = []
  #onRefreshed: (() => void) | undefined
  #isBusy = false
  #failures = 0
  #tries = 0
  #roundsStarted = 0
  #lastSuccessfulRound = 0
  /** Monotonic times in microseconds, or undefined until such a round has ended. */
  #lastEndUs: number | undefined
  #lastLearntUs: number | undefined

  constructor(world: World, settings: ClientSettings, connections: Connections, metadata: Metadata) {
    this.#world = world
    this.#settings = settings
    this.#connections = connections
    this.#metadata = metadata
  }

  /** The number of rounds that have started. */
  get roundsStarted(): number {
    return this.#roundsStarted
  }

  /** Whether the cache has a response that was requested after `roundsStarted` had this value. */
  hasRefreshedSince(roundsStarted: number): boolean {
    return this.#lastSuccessfulRound > roundsStarted
  }

  /** Calls `done` when the next round to start has ended, even if it failed. Never calls it synchronously. */
  refresh(done: Refreshed): void {
    this.#waiting.push(done)
    if (!this.#isBusy) this.#pause()
  }

  /** Calls `listener` after each successful round, whoever asked for it. There can be one listener. */
  watch(listener: () => void): void {
    this.#onRefreshed = listener
  }

  /** Starts a background round if the last successful one is older than `metadataMaxAgeMs`. */
  refreshIfOld(nowUs: number): void {
    const isOld =
      this.#lastLearntUs === undefined || nowUs - this.#lastLearntUs > this.#settings.metadataMaxAgeMs * 1000
    if (isOld && !this.#isBusy) this.refresh(() => undefined)
  }

  #pause(): void {
    this.#isBusy = true
    const { clock, random } = this.#world
    const { retryBackoffMs, retryBackoffMaxMs } = this.#settings
    const pauseMs = backoffMs(random, retryBackoffMs, retryBackoffMaxMs, Math.max(1, this.#failures))
    const dueUs = this.#lastEndUs === undefined ? 0 : this.#lastEndUs + pauseMs * 1000
    // Uses a timer even if there is no delay, so that all callers in the current event share the round.
    clock.setTimer(Math.max(0, dueUs - clock.monotonicUs()), () => this.#startRound())
  }

  #startRound(): void {
    this.#round = this.#waiting
    this.#waiting = []
    this.#tries = 0
    this.#roundsStarted++
    this.#metadata.forgetUnwanted(this.#world.clock.monotonicUs())
    this.#tryNext()
  }

  #tryNext(): void {
    this.#tries++
    const connections = this.#connections
    const isOfAll = this.#metadata.wantsAll
    const body = {
      topics: isOfAll ? null : this.#metadata.wanted.map((name) => ({ name })),
      allowAutoTopicCreation: this.#settings.allowAutoCreateTopics,
    }
    connections.request(
      connections.pickNode(),
      apis.metadata,
      () => body,
      {},
      (error, response) => {
        const refused = authenticationFailure(error)
        if (response !== undefined && response.errorCode === 0) {
          this.#metadata.learn(response, isOfAll)
          this.#lastLearntUs = this.#world.clock.monotonicUs()
          this.#lastSuccessfulRound = this.#roundsStarted
          this.#endRound(0)
          this.#onRefreshed?.()
        } else if (refused === undefined && this.#tries < triesMax && !connections.isClosed) this.#tryNext()
        else this.#endRound(this.#failures + 1, refused)
      },
    )
  }

  #endRound(failures: number, refused?: Failure): void {
    this.#failures = failures
    this.#lastEndUs = this.#world.clock.monotonicUs()
    const ended = this.#round
    this.#round = []
    this.#isBusy = false
    for (const done of ended) done(refused)
    if (this.#waiting.length > 0 && !this.#isBusy) this.#pause()
  }
}
