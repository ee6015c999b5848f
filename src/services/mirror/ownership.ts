/**
 * Decides which mirror of one direction may write, and gives it epochs (`GivenIdentity` in `client/options.ts`). All mirrors of a
 * direction share one producer id. Their leases are stored in the topic of offset syncs, and an epoch is taken in two steps:
 *
 * 1. The mirror appends a *reservation* of the next generation, and reads it back. The first one in the log wins, so no two
 *    producers get the same epoch.
 * 2. It appends a *confirmation* in that epoch. From then on the broker refuses the offset syncs of earlier epochs.
 *
 * A mirror that finds a later confirmation of another mirror is replaced, and takes no epoch again.
 */

import { Client } from '../../client/client.ts'
import type { ProducerIdAndEpoch } from '../../client/partition-queue.ts'
import { EPOCH_MAX } from '../../client/producer-identity.ts'
import type { MirrorContext } from './context.ts'
import { MirrorError, resultOf } from './mirror-error.ts'
import { decodeLease, encodeLease, type Lease, type RecordContent } from './records.ts'
import { StateTopic } from './state-topic.ts'
import { offsetSyncsTopic } from './topic-names.ts'

/** A reservation is lost to a mirror that starts at the same time, or to a late request of a crashed one. */
const RESERVATIONS_MAX = 3
const GENERATIONS_PER_ID = EPOCH_MAX + 1

export class Ownership {
  /** Resolves when this mirror has found that another one has replaced it. */
  readonly replaced: Promise<MirrorError>
  readonly #context: MirrorContext
  readonly #topic: StateTopic
  #onReplaced: (error: MirrorError) => void = () => undefined
  /** The first reservation of the highest generation, or its confirmation. */
  #newest: (Lease & { readonly offset: number }) | undefined
  #predecessor: Lease | undefined
  /** The generations that this mirror has won, in ascending order. At most one is added for each failed write. */
  readonly #won: number[] = []
  #isReplaced = false

  constructor(context: MirrorContext) {
    this.#context = context
    this.#topic = new StateTopic(context.target, offsetSyncsTopic(context.settings.sourceAlias))
    this.replaced = new Promise((resolve) => {
      this.#onReplaced = resolve
    })
  }

  /** The last identity with which an earlier mirror may have written. */
  get predecessor(): ProducerIdAndEpoch | undefined {
    return this.#predecessor && identityOf(this.#predecessor)
  }

  /** Reads the new leases, at least up to `endOffset`. @throws {MirrorError}, with the code FENCED if this mirror is replaced */
  async check(endOffset?: number): Promise<void> {
    await this.#topic.readNew((record) => this.#note(record), endOffset)
    if (!this.#isReplaced) return
    const { sourceAlias } = this.#context.settings
    const message = `another mirror from ${sourceAlias} has taken over; run only one for each direction, or give each source its own --source-alias`
    const error = new MirrorError({ error: 'FENCED', message })
    this.#onReplaced(error)
    throw error
  }

  /** Returns an unused identity, and the confirmation that must be its first record. @throws {MirrorError} */
  async reserve(): Promise<{ readonly identity: ProducerIdAndEpoch; readonly confirmation: RecordContent }> {
    await this.check()
    for (let attempts = 0; attempts < RESERVATIONS_MAX; attempts++) {
      const lease = await this.#nextLease()
      const endOffset = await this.#topic.write([encodeLease(lease)])
      await this.check(endOffset)
      if (this.#newest?.offset !== endOffset - 1) continue
      this.#won.push(lease.generation)
      return { identity: identityOf(lease), confirmation: encodeLease({ ...lease, isConfirmed: true }) }
    }
    throw new MirrorError({
      error: 'CONCURRENT_START',
      message: 'another mirror is starting; run only one for each direction',
    })
  }

  async #nextLease(): Promise<Lease> {
    const { target, rules } = this.#context
    const { generation = -1, producerId } = this.#newest ?? {}
    const mayKeepId = rules.keepsProducerId && generation % GENERATIONS_PER_ID < EPOCH_MAX
    const kept = mayKeepId ? producerId : undefined
    return {
      generation: generation + 1,
      producerId: kept ?? (await resultOf(Client.newProducerId(target))),
      isConfirmed: false,
    }
  }

  #note(record: RecordContent & { readonly offset: number }): void {
    const lease = decodeLease(record)
    if (lease === undefined) return
    const { generation, isConfirmed } = lease
    const newest = this.#newest?.generation ?? -1
    if (generation > newest || (generation === newest && isConfirmed))
      this.#newest = { offset: record.offset, ...lease }
    if (!isConfirmed || this.#won.includes(generation)) return
    if (generation > (this.#won[0] ?? Infinity)) this.#isReplaced = true
    else if (generation > (this.#predecessor?.generation ?? -1)) this.#predecessor = lease
  }
}

function identityOf({ producerId, generation }: Lease): ProducerIdAndEpoch {
  return { producerId, epoch: generation % GENERATIONS_PER_ID }
}
