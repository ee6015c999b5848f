/**
 * Deletes the records of one partition below an offset, with a request to its leader (KIP-107).
 *
 * The operation has one deadline. It refreshes the metadata, sends the request, and retries after a backoff if the
 * error is retriable. Retries are safe because deletion is idempotent. Once an attempt may have taken effect
 * unconfirmed, a failure is indefinite: a later error proves nothing.
 */

import { apis } from '../protocol/apis.ts'
import { UP_TO_HIGH_WATERMARK } from '../protocol/constants.ts'
import { errorCode, impliesStaleMetadata, isRetriable } from '../protocol/errors.ts'
import type { DeleteRecordsResponse } from '../protocol/messages/21-delete-records.ts'
import { promised } from '../world/promises.ts'
import { afterIndefinite, type Failure, failureOfCode, failureOfWire, type Outcome } from './outcomes.ts'
import { RetrySchedule } from './retry-schedule.ts'
import { type Services, wantedUntilUs } from './services.ts'

/** The records to delete. */
export interface RecordsToDelete {
  readonly topic: string
  readonly partition: number
  /** The first offset to keep. Default: the high watermark, which deletes everything that consumers can read. */
  readonly below?: number
}

/** See `Client.deleteRecords`. */
export function deleteRecords(services: Services, records: RecordsToDelete): Promise<Outcome<number>> {
  return promised(services.world.promises, (done) => {
    new RecordDeletion(services, records, (outcome) => done(undefined, outcome)).start()
  })
}

class RecordDeletion {
  readonly #services: Services
  readonly #records: RecordsToDelete
  readonly #done: (outcome: Outcome<number>) => void
  readonly #schedule: RetrySchedule
  #attempts = 0
  #isUnknown = false
  #last = 'no leader is known'

  constructor(services: Services, records: RecordsToDelete, done: (outcome: Outcome<number>) => void) {
    this.#services = services
    this.#records = records
    this.#done = (outcome) => {
      this.#schedule.end(outcome.kind === 'failed' ? outcome : undefined)
      done(outcome)
    }
    const { defaultApiTimeoutMs } = services.settings
    this.#schedule = new RetrySchedule(services, apis.deleteRecords, defaultApiTimeoutMs, () => this.#giveUp())
    services.metadata.want(records.topic, wantedUntilUs(services, this.#schedule.deadlineUs))
  }

  start(): void {
    this.#services.refresher.refresh(
      this.#schedule.limit((refused) => (refused === undefined ? this.#ask() : this.#fail(refused))),
    )
  }

  #ask(): void {
    const { connections, metadata, settings } = this.#services
    const { topic, partition, below = UP_TO_HIGH_WATERMARK } = this.#records
    const denial = metadata.denialOf(topic)
    if (denial !== undefined) return this.#fail(denial)
    const leader = metadata.leaderOf(topic, partition)
    if (leader < 0) return this.#again()
    const leftMs = Math.ceil(this.#schedule.leftUs / 1000)
    const timeoutMs = Math.max(1, Math.min(settings.requestTimeoutMs, leftMs))
    const body = { topics: [{ name: topic, partitions: [{ partitionIndex: partition, offset: below }] }], timeoutMs }
    connections.request(
      leader,
      apis.deleteRecords,
      () => body,
      { deadlineUs: this.#schedule.deadlineUs },
      (error, response) => {
        if (response !== undefined) return this.#take(response)
        if (error?.code === 'UNSUPPORTED_VERSION' || error?.code === 'AUTHENTICATION_FAILED')
          return this.#fail(failureOfWire(error, this.#what))
        if (error?.sent === true) this.#isUnknown = true
        this.#last = error?.message ?? this.#last
        this.#again()
      },
    )
  }

  #take(response: DeleteRecordsResponse): void {
    const { topic, partition } = this.#records
    const answer = response.topics
      .find(({ name }) => name === topic)
      ?.partitions.find(({ partitionIndex }) => partitionIndex === partition)
    if (answer?.errorCode === errorCode.NONE) return this.#done({ kind: 'ok', value: answer.lowWatermark })
    const code = answer?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR
    const refused = failureOfCode(code, this.#what, answer === undefined ? 'the response omits it' : null)
    const isFinal = answer !== undefined && !isRetriable(code) && !impliesStaleMetadata(code)
    if (isFinal) return this.#fail(refused)
    if (refused.certainty === 'indefinite') this.#isUnknown = true
    this.#last = refused.message
    this.#again()
  }

  #again(): void {
    this.#schedule.backOff(++this.#attempts, () => this.start())
  }

  #giveUp(): void {
    this.#fail(this.#schedule.expired(`${this.#what}: there was no final answer: ${this.#last}`))
  }

  #fail(failure: Failure): void {
    this.#done(this.#isUnknown ? afterIndefinite(failure) : failure)
  }

  get #what(): string {
    const { topic, partition, below } = this.#records
    return `deleting the records of ${topic}-${partition}${below === undefined ? '' : ` below offset ${below}`}`
  }
}
