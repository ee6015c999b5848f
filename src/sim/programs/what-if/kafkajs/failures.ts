/**
 * How kafkajs classifies failures, and what it repeats. Its calls reject, and each layer has a retry loop of its own.
 * Source: `errors.js`, `protocol/error.js`, `retry/index.js` and `utils/lock.js` of 2.2.4.
 */

import { errorCode, errorName } from '../../../../protocol/errors.ts'
import { drawBelow } from '../../../../world/random.ts'
import { StacklessError } from '../../../../world/stackless-error.ts'
import type { Machine } from '../../program.ts'

/** kafkajs retries only these of the codes that a run can meet. */
const RETRIABLE: readonly number[] = [
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.LEADER_NOT_AVAILABLE,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.REQUEST_TIMED_OUT,
  errorCode.REPLICA_NOT_AVAILABLE,
  errorCode.NETWORK_EXCEPTION,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.NOT_COORDINATOR,
  errorCode.NOT_ENOUGH_REPLICAS,
  errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  errorCode.CONCURRENT_TRANSACTIONS,
  errorCode.KAFKA_STORAGE_ERROR,
  errorCode.FENCED_LEADER_EPOCH,
  errorCode.UNKNOWN_LEADER_EPOCH,
  errorCode.OFFSET_NOT_AVAILABLE,
]

/** A broker's error code, or what went wrong without one. A retry loop that gives up hides its cause behind `GIVEN_UP`. */
type Cause =
  | number
  | 'REFUSED'
  | 'DISCONNECTED'
  | 'CLOSED'
  | 'TIMED_OUT'
  | 'UNKNOWN_BROKER'
  | 'NO_BROKER'
  | 'LOCK_TIMED_OUT'
  | 'REPEAT'
  | 'GIVEN_UP'

export class Failure extends StacklessError {
  override readonly name = 'Failure'
  readonly code: Cause
  readonly isRetriable: boolean
  /** Whether the innermost cause was retriable. Only then a consumer restarts after a crash. */
  isTransient: boolean
  /** The broker that has closed the connection. */
  host: string | undefined
  /** The next pause of the retry loop that has given up. */
  pauseMs: number | undefined

  constructor(code: Cause, message = typeof code === 'number' ? errorName(code) : code) {
    super(message)
    this.code = code
    this.isRetriable =
      typeof code === 'number' ? RETRIABLE.includes(code) : code !== 'LOCK_TIMED_OUT' && code !== 'GIVEN_UP'
    this.isTransient = this.isRetriable
  }

  is(...causes: readonly Cause[]): boolean {
    return causes.includes(this.code)
  }

  /** Whether the group must be joined again. */
  get isRebalance(): boolean {
    return this.is(errorCode.REBALANCE_IN_PROGRESS, errorCode.NOT_COORDINATOR, errorCode.ILLEGAL_GENERATION)
  }
}

/** @throws the error if it is a bug of the model */
export function failureIn(error: unknown): Failure {
  if (error instanceof Failure) return error
  throw error
}

/** @throws {Failure} for the first code that is an error */
export function check(...codes: readonly number[]): void {
  const code = codes.find((each) => each !== errorCode.NONE)
  if (code !== undefined) throw new Failure(code)
}

export interface RetrySettings {
  readonly retries: number
  readonly initialMs: number
  readonly maxMs: number
}

/** Returns the failure with which the attempt counts, or `stop` to pass the original on without a retry. */
type Recover = (failure: Failure, retries: number) => Failure | 'stop' | Promise<Failure | 'stop'>

export type Retry = <T>(attempt: () => Promise<T>, recover?: Recover) => Promise<T>

/** The pauses double, and each varies by 20 %. */
export function retryOf({ world, sleep }: Machine, { retries, initialMs, maxMs }: RetrySettings): Retry {
  const varied = (ms: number): number => Math.ceil((ms * (800 + drawBelow(world.random, 401))) / 1000)
  return async (attempt, recover = (failure) => failure) => {
    for (let count = 0, pauseMs = varied(initialMs); ; count++, pauseMs = Math.min(2 * varied(pauseMs), maxMs)) {
      try {
        return await attempt()
      } catch (error) {
        const failure = await (async () => recover(failureIn(error), count))().catch(failureIn)
        if (failure === 'stop') throw error
        if (!failure.isRetriable || count >= retries)
          throw Object.assign(new Failure('GIVEN_UP', failure.message), {
            isTransient: failure.isTransient,
            pauseMs: failure.isRetriable ? pauseMs : undefined,
          })
      }
      await sleep(pauseMs)
    }
  }
}

/** Makes a retry loop pass on all other failures. */
export function onlyAfter(...causes: readonly Cause[]): Recover {
  return (failure) => (failure.is(...causes) ? failure : 'stop')
}

/** A mutex whose waiters give up after a time. */
export class Lock {
  readonly #world: Machine['world']
  readonly #timeoutMs: number
  readonly #waiting = new Set<() => void>()
  #isHeld = false

  constructor({ world }: Machine, timeoutMs: number) {
    this.#world = world
    this.#timeoutMs = timeoutMs
  }

  async during<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isHeld) await this.#turn()
    this.#isHeld = true
    try {
      return await work()
    } finally {
      const [next] = this.#waiting
      this.#isHeld = next !== undefined
      next?.()
    }
  }

  #turn(): Promise<void> {
    return new Promise((resolve, reject) => {
      const take = (): void => {
        this.#waiting.delete(take)
        timer.cancel()
        resolve()
      }
      const timer = this.#world.clock.setTimer(this.#timeoutMs * 1000, () => {
        this.#waiting.delete(take)
        this.#world.promises.mark()
        reject(new Failure('LOCK_TIMED_OUT'))
      })
      this.#waiting.add(take)
    })
  }
}

/** Callers that arrive while the work is under way get its result. */
export function shared(work: () => Promise<void>): () => Promise<void> {
  let running: Promise<void> | undefined
  return () => {
    running ??= work().finally(() => {
      running = undefined
    })
    return running
  }
}
