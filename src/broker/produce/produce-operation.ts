/**
 * One Produce request after its batches have been appended. It waits until each batch is acknowledged as `acks`
 * requires. All partitions are evaluated again at the end, so that waiting for a slow one cannot hide that another has
 * lost its leader.
 *
 * States: flushing (only with `flush.messages=1`) → replicating (only if other replicas must have the batch) →
 * responded. The request's timeout applies to replication and starts after the flush, because Kafka does not count the
 * flush against it either. Source: Kafka's `DelayedProduce`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { DelayedOperation, Purgatory } from '../delayed/purgatory.ts'
import type { Partition } from '../replication/partition.ts'

/** A batch that this leader has appended, and that awaits acknowledgement. */
export interface Appended {
  readonly partition: Partition
  /** The leader epoch in which it was appended. */
  readonly epoch: number
  /** The offset after its last record. */
  readonly endOffset: number
  /** NONE until an error is known. */
  errorCode: ErrorCode
}

export interface ProduceOptions {
  readonly produces: Purgatory<Partition>
  readonly acks: number
  /** How long to wait for the other replicas. */
  readonly timeoutMs: number
  /** How long to wait for a flush before responding without it. */
  readonly flushTimeoutMs: number
}

type Awaited = 'unflushed' | 'unreplicated'

export class ProduceOperation implements DelayedOperation {
  readonly #options: ProduceOptions
  readonly #appended: readonly Appended[]
  readonly #done: () => void
  #awaits: Awaited | undefined
  #forget: () => void = () => undefined

  constructor(options: ProduceOptions, appended: readonly Appended[], done: () => void) {
    this.#options = options
    this.#appended = appended
    this.#done = done
  }

  /** Calls `done` within this call if there is nothing to wait for. */
  start(): void {
    this.#waitFor(this.#evaluate())
  }

  /** Cancels the operation because the client is gone. Does nothing after the response. */
  abandon(): void {
    this.#forget()
  }

  tryComplete(): boolean {
    const awaits = this.#evaluate()
    // Once the replication timeout is running, a pending flush does not restart it.
    if (awaits === this.#awaits || (awaits !== undefined && this.#awaits === 'unreplicated')) return false
    this.#waitFor(awaits)
    return true
  }

  expire(): void {
    for (const one of this.#appended) {
      if (typeof this.#acknowledgement(one) === 'string') one.errorCode = errorCode.REQUEST_TIMED_OUT
    }
    this.#done()
  }

  #waitFor(awaits: Awaited | undefined): void {
    this.#awaits = awaits
    if (awaits === undefined) return this.#done()
    const { produces, timeoutMs, flushTimeoutMs } = this.#options
    const partitions = new Set(this.#appended.map(({ partition }) => partition))
    this.#forget = produces.watch(
      this,
      [...partitions],
      awaits === 'unflushed' ? flushTimeoutMs : Math.max(timeoutMs, 0),
    )
  }

  /** Updates the error code of each batch. Returns what to wait for, or undefined if there is nothing. */
  #evaluate(): Awaited | undefined {
    let awaits: Awaited | undefined
    for (const one of this.#appended) {
      const acknowledgement = this.#acknowledgement(one)
      if (typeof acknowledgement === 'number') one.errorCode = acknowledgement
      else if (awaits !== 'unflushed') awaits = acknowledgement
    }
    return awaits
  }

  #acknowledgement({ partition, epoch, endOffset }: Appended) {
    return partition.asLeader.acknowledgement(epoch, endOffset, this.#options.acks)
  }
}
