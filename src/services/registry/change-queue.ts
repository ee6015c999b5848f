/**
 * Carries out changes on the writer, one at a time: confirm, decide, write, read back.
 *
 * Every response depends on a write that began after its request arrived, even a response that changes nothing, such as
 * "already registered" or "incompatible". A deposed writer therefore never responds from stale state. Waiting requests
 * share that write.
 */

import type { Failure } from '../../client/outcomes.ts'
import { type Answer, refusal } from './requests/answers.ts'
import { dispatch, type RegistryRequest } from './requests/dispatch.ts'
import type { RegistrySettings } from './settings.ts'
import type { TopicReader } from './topic/topic-reader.ts'
import type { TopicWriter } from './topic/topic-writer.ts'
import type { Deadline } from './waiting.ts'

/**
 * An attempt that certainly changed nothing and may be repeated. `retry` is the response if there is no time to repeat
 * it.
 */
export interface Retry {
  readonly retry: Answer
}

/** The queue of changes on the writer. */
export class ChangeQueue {
  readonly #writer: TopicWriter
  readonly #reader: TopicReader
  readonly #settings: RegistrySettings
  #last: Promise<unknown> = Promise.resolve()
  /** Requests are numbered from 1 as they arrive. */
  #arrived = 0
  /** The last request that had arrived when the latest successful confirmation began. */
  #confirmed = 0

  constructor(writer: TopicWriter, reader: TopicReader, settings: RegistrySettings) {
    this.#writer = writer
    this.#reader = reader
    this.#settings = settings
  }

  /** The caller bounds the number of waiting requests. */
  enqueue(request: RegistryRequest, deadline: Deadline): Promise<Answer | Retry> {
    const number = ++this.#arrived
    const turn = this.#last.then(() => this.#change(request, number, deadline))
    // A rejection reaches the caller and does not stop the queue.
    this.#last = turn.catch(() => undefined)
    return turn
  }

  async #change(request: RegistryRequest, number: number, deadline: Deadline): Promise<Answer | Retry> {
    if (deadline.leftMs === 0) return refusal('timedOut', 'the change waited too long behind others; try again')
    if (number > this.#confirmed || !this.#writer.hasTerm) {
      const arrived = this.#arrived
      const failure = await this.#writer.confirm(deadline)
      if (failure !== undefined) return notWritten(failure)
      this.#confirmed = arrived
    }
    const decided = dispatch(this.#reader.state, request, this.#settings)
    if ('status' in decided) return decided
    const failure = await this.#writer.write(decided.records, deadline)
    if (failure === undefined) return decided.answer
    if (failure.certainty === 'indefinite') {
      return refusal('timedOut', `the change may or may not have been written; try again: ${failure.message}`)
    }
    const isTooLarge = failure.error === 'MESSAGE_TOO_LARGE' || failure.error === 'RECORD_LIST_TOO_LARGE'
    return isTooLarge
      ? refusal('schemaTooLarge', `the change is too large for the topic: ${failure.message}`)
      : notWritten(failure)
  }
}

function notWritten({ message }: Failure): Retry {
  return { retry: refusal('topicFailed', `the change was not written: ${message}`) }
}
