/**
 * The transactions that a leader is verifying with their coordinators, before their first append to its log.
 *
 * A coordinator's confirmation can be out of date when it arrives, because the transaction may have ended in between.
 * So the leader takes a guard before it asks, a marker invalidates the guard, and the append needs a valid one.
 *
 * Transitions: `begin` creates a guard. `opened`, `marked`, `expire` and `clear` remove guards. A failed verification
 * leaves its guard, which remembers the lowest sequence number for the retry. Nothing here is persisted.
 *
 * Unlike in Kafka, each epoch of a producer has its own guard, so a late request or marker of an earlier epoch does not
 * fail the current transaction. Source: KIP-890, Kafka's `VerificationStateEntry`.
 */

import { assert } from '../../../world/assert.ts'
import type { LogRules } from '../rules.ts'
import { hasBumpedEpoch, type TransactionMarker } from './transaction-marker.ts'

/** Beyond these limits the oldest guard is dropped, and its append fails with INVALID_TXN_STATE. */
const PRODUCERS_MAX = 10_000
const EPOCHS_MAX = 4

/** The first batch of a transaction in a partition. */
export interface TransactionStart {
  readonly producerId: number
  readonly producerEpoch: number
  /** −1 for a batch that a group coordinator writes. */
  readonly baseSequence: number
  /** Whether the producer has a new epoch for each transaction, and so starts each at sequence number 0. */
  readonly bumpsEpoch: boolean
}

/** Proof that no marker has ended a transaction since its verification began. Guards are compared by identity. */
export interface VerificationGuard {
  readonly producerEpoch: number
  readonly bumpsEpoch: boolean
  /** The lowest sequence number among the batches that needed this verification. */
  readonly lowestSequence: number
}

interface Guard extends VerificationGuard {
  lowestSequence: number
  /** The wall time of the last batch that needed it. */
  usedMs: number
}

export class Verifications {
  readonly #rules: LogRules
  /** By producer id. Both the map and each list are in order of creation. */
  readonly #guards = new Map<number, Guard[]>()

  constructor(rules: LogRules) {
    this.#rules = rules
  }

  /** The valid guard for this epoch of the producer, if there is one. */
  get(producerId: number, producerEpoch: number): VerificationGuard | undefined {
    return this.#find(producerId, producerEpoch)
  }

  /** Returns the guard for a batch. Batches that wait for the same transaction share one. */
  begin({ producerId, producerEpoch, baseSequence, bumpsEpoch }: TransactionStart, nowMs: number): VerificationGuard {
    const known = this.#find(producerId, producerEpoch)
    if (known !== undefined) {
      known.lowestSequence = Math.min(known.lowestSequence, baseSequence)
      known.usedMs = nowMs
      return known
    }
    const guard = { producerEpoch, bumpsEpoch, lowestSequence: baseSequence, usedMs: nowMs }
    this.#guards.set(producerId, [...(this.#guards.get(producerId) ?? []), guard].slice(-EPOCHS_MAX))
    if (this.#guards.size > PRODUCERS_MAX) this.#guards.delete(this.#guards.keys().next().value!)
    return guard
  }

  /** Called after the first append of a transaction. The open transaction admits its later batches. */
  opened(producerId: number, producerEpoch: number): void {
    this.#keep(producerId, (guard) => guard.producerEpoch > producerEpoch)
  }

  /** Called after a marker was appended. */
  marked(marker: Pick<TransactionMarker, 'producerId' | 'producerEpoch' | 'transactionVersion'>): void {
    const endedEpoch = hasBumpedEpoch(marker) ? marker.producerEpoch - 1 : marker.producerEpoch
    this.#keep(marker.producerId, (guard) => this.#rules.guardSurvivesMarker(guard.producerEpoch, endedEpoch))
  }

  /** Removes the guards that no batch has needed for `expirationMs`. */
  expire(nowMs: number, expirationMs: number): void {
    for (const producerId of this.#guards.keys()) this.#keep(producerId, ({ usedMs }) => nowMs - usedMs < expirationMs)
  }

  /** Called after a truncation, because the log may then skip a marker. */
  clear(): void {
    this.#guards.clear()
  }

  check(): void {
    for (const guards of this.#guards.values()) {
      const epochs = new Set(guards.map(({ producerEpoch }) => producerEpoch))
      assert(
        guards.length > 0 && guards.length === epochs.size,
        'a listed producer has one guard for each of its epochs',
      )
    }
  }

  #find(producerId: number, producerEpoch: number): Guard | undefined {
    return this.#guards.get(producerId)?.find((guard) => guard.producerEpoch === producerEpoch)
  }

  #keep(producerId: number, isKept: (guard: Guard) => boolean): void {
    const kept = this.#guards.get(producerId)?.filter(isKept)
    if (kept === undefined) return
    if (kept.length === 0) this.#guards.delete(producerId)
    else this.#guards.set(producerId, kept)
  }
}
