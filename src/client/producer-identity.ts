/**
 * The producer id and epoch of an idempotent producer. Any broker can allocate the id, and the epoch is bumped locally.
 *
 * The state goes from *none* to *asking* (InitProducerId is in flight) to *known*. The epoch is bumped when a
 * partition's sequence cannot continue. The state returns to *none* if the broker rejects the epoch, or after epoch
 * 32767. A producer without a transactional id may bump its own epoch, because a broker accepts any higher epoch that
 * starts at sequence 0. InitProducerId is retried for as long as the producer needs an id, so the producer sets the
 * deadline.
 *
 * Source: KIP-98, KIP-360.
 */

import { apis } from '../protocol/apis.ts'
import { isRetriable } from '../protocol/errors.ts'
import { backoffMs } from './backoff.ts'
import { authenticationFailure, type Failure, failureOfCode } from './outcomes.ts'
import type { ProducerIdAndEpoch } from './partition-queue.ts'
import type { Services } from './services.ts'

/** The largest int16. */
export const EPOCH_MAX = 32_767

/** The producer's callbacks. Each runs in its own event. */
export interface IdentityOwner {
  /** An id is now known, or it is time to ask for one again. */
  identityKnown(): void
  /** The request failed with a non-retriable error, so waiting batches must fail. The producer may ask again. */
  identityRefused(failure: Failure): void
}

export class ProducerIdentity {
  readonly #services: Services
  readonly #owner: IdentityOwner
  #current: ProducerIdAndEpoch | undefined
  #isAsking = false
  #failures = 0

  constructor(services: Services, owner: IdentityOwner) {
    this.#services = services
    this.#owner = owner
  }

  /** The id and epoch for new batches. If there is none, requests one and returns undefined. */
  current(): ProducerIdAndEpoch | undefined {
    if (this.#current === undefined) this.#ask()
    return this.#current
  }

  /** Bumps the epoch, unless the producer has already moved past `used`. */
  renew(used: ProducerIdAndEpoch | undefined): void {
    const present = this.#current
    if (present === undefined || used === undefined) return
    if (present.producerId !== used.producerId || present.epoch !== used.epoch) return
    this.#current = present.epoch < EPOCH_MAX ? { ...present, epoch: present.epoch + 1 } : undefined
  }

  /** Drops a producer id whose epoch a broker rejected, unless it was already replaced. */
  discard(producerId: number): void {
    if (this.#current?.producerId === producerId) this.#current = undefined
  }

  #ask(): void {
    if (this.#isAsking || this.#services.isClosed()) return
    this.#isAsking = true
    const { connections, settings, rules } = this.#services
    const body = { transactionalId: null, transactionTimeoutMs: settings.requestTimeoutMs }
    connections.request(
      connections.pickNode(),
      apis.initProducerId,
      () => body,
      {},
      (error, response) => {
        const refused = authenticationFailure(error)
        if (refused !== undefined) this.#refused(refused)
        else if (response === undefined) this.#askLater()
        else if (response.errorCode === 0) this.#known(response.producerId, response.producerEpoch)
        else if (rules.retries?.('InitProducerId', response.errorCode) ?? isRetriable(response.errorCode))
          this.#askLater()
        else this.#refused(failureOfCode(response.errorCode, 'a producer id was asked for', null))
      },
    )
  }

  #known(producerId: number, epoch: number): void {
    this.#isAsking = false
    this.#failures = 0
    this.#current = { producerId, epoch }
    this.#owner.identityKnown()
  }

  #refused(failure: Failure): void {
    this.#isAsking = false
    this.#owner.identityRefused(failure)
  }

  #askLater(): void {
    const { world, settings } = this.#services
    this.#failures++
    const delayMs = backoffMs(world.random, settings.retryBackoffMs, settings.retryBackoffMaxMs, this.#failures)
    world.clock.setTimer(delayMs * 1000, () => {
      this.#isAsking = false
      // Wakes the producer, which calls `current` again if it still has something to send.
      this.#owner.identityKnown()
    })
  }
}
