/**
 * Exclusive writing to the schema topic. A write succeeds only if no other instance has changed anything since `confirm`.
 *
 * A *term* is the period in which one producer id is used. It starts in three steps:
 *
 * 1. Claim: append a record that names the producer id, and read the topic up to it.
 * 2. Fence: for each earlier claim, append an empty record with that producer id and a higher epoch. From then on the
 *    broker rejects that writer's batches, however long they were delayed (KIP-98, KIP-360).
 * 3. Delete those claims, and read the topic up to there: the state now holds everything that they ever wrote.
 *
 * Any failed write ends the term, so the next term also fences a write of this instance whose outcome is unknown.
 * One call at a time. docs/internals/decisions/0020-registry-fencing.md has the reasons.
 */

import { clientFailure, type Failure } from '../../../client/outcomes.ts'
import { nextSequence } from '../../../protocol/record-batch.ts'
import { assert } from '../../../world/assert.ts'
import type { RegistryRules } from '../rules.ts'
import type { Deadline } from '../waiting.ts'
import type { BatchIdentity, BatchProducer } from './batch-producer.ts'
import type { TopicReader } from './topic-reader.ts'
import type { RegistryRecord } from './topic-records.ts'

const WRITER_EPOCH = 0
const FENCE_EPOCH = 1
const NOOP: RegistryRecord = { kind: 'noop' }

/** Both prove that the broker already knows the producer id with an epoch above the writer's. */
const alreadyFenced: ReadonlySet<string> = new Set(['INVALID_PRODUCER_EPOCH', 'OUT_OF_ORDER_SEQUENCE_NUMBER'])

/** The writer's side of the fencing protocol. */
export class TopicWriter {
  readonly #producer: BatchProducer
  readonly #reader: TopicReader
  readonly #rules: RegistryRules
  /** Of the next batch; undefined between terms. */
  #term: BatchIdentity | undefined

  constructor(producer: BatchProducer, reader: TopicReader, rules: RegistryRules) {
    this.#producer = producer
    this.#reader = reader
    this.#rules = rules
  }

  get hasTerm(): boolean {
    return this.#term !== undefined
  }

  /** Proves with a write that this instance is the only writer and that its state is current. Starts a term if needed. */
  async confirm(deadline: Deadline): Promise<Failure | undefined> {
    const failure =
      (await (this.hasTerm ? this.write([NOOP], deadline) : this.#startTerm(deadline))) ?? this.#checkClaim()
    if (failure !== undefined) this.#term = undefined
    return failure
  }

  /** Appends all records or none, and reads them back. */
  async write(records: readonly RegistryRecord[], deadline: Deadline): Promise<Failure | undefined> {
    const term = this.#term
    assert(term !== undefined, 'a write has a term')
    this.#term = undefined
    const appended = await this.#producer.append(term, records, deadline)
    if (appended.kind === 'failed') return appended
    const mustRead = this.#rules.readsBeforeDeciding || records.some(({ kind }) => kind === 'claim')
    const unread = mustRead ? await this.#reader.readTo(appended.value, deadline) : undefined
    if (unread !== undefined) return { ...unread, certainty: 'indefinite' }
    this.#term = { ...term, baseSequence: nextSequence(term.baseSequence, records.length) }
    return undefined
  }

  close(): void {
    this.#producer.close()
  }

  async #startTerm(deadline: Deadline): Promise<Failure | undefined> {
    const id = await this.#producer.newProducerId(deadline)
    if (id.kind === 'failed') return id
    this.#term = { producerId: id.value, producerEpoch: WRITER_EPOCH, baseSequence: 0 }
    const failure =
      (await this.write([{ kind: 'claim', producerId: id.value, isHeld: true }], deadline)) ?? this.#checkClaim()
    if (failure !== undefined) return failure
    const { claims } = this.#reader.state
    const earlier = this.#rules.fencesEarlierWriters ? claims.slice(0, claims.indexOf(id.value)) : []
    for (const producerId of earlier) {
      const fenced = await this.#producer.append(
        { producerId, producerEpoch: FENCE_EPOCH, baseSequence: 0 },
        [NOOP],
        deadline,
      )
      if (fenced.kind === 'failed' && !alreadyFenced.has(fenced.error)) return fenced
    }
    const released = earlier.map((producerId): RegistryRecord => ({ kind: 'claim', producerId, isHeld: false }))
    return this.write([...released, NOOP], deadline)
  }

  /** A broker forgets a fence after `producer.id.expiration.ms`; the deleted claim still shows that the term is over. */
  #checkClaim(): Failure | undefined {
    if (this.#reader.state.claims.some((producerId) => producerId === this.#term?.producerId)) return undefined
    return clientFailure('definite', 'NOT_A_MEMBER', 'another instance has become the writer')
  }
}
