/**
 * Writes a single transaction with a producer of its own, and records nothing. Programs use it to put markers, aborted
 * records and pending offsets into logs whose readers must cope with them.
 */

import type { CommittedOffset } from '../../client/group/committed-offsets.ts'
import type { ProducerRecord } from '../../client/record-to-send.ts'
import { scramble } from '../../world/scramble.ts'
import { sleep } from '../../world/sleep.ts'
import type { ActorSession, PlannedOperation } from '../workload.ts'

/** The operation's id decides the protocol, and whether the transaction commits. Its actor is the transactional id. */
export interface SingleTransaction extends Pick<PlannedOperation, 'id' | 'actor'> {
  /** Default: none. */
  readonly records?: readonly ProducerRecord[]
  /** Offsets of a group without members. Default: none. */
  readonly commit?: { readonly group: string; readonly offsets: readonly CommittedOffset[] }
  /** How long it stays open after its writes, in milliseconds. Default: less than 700, derived from the id. */
  readonly openMs?: number
}

const OPEN_MS_MAX = 700
const limits = { transactionTimeoutMs: 3000, deliveryTimeoutMs: 5000, maxBlockMs: 5000 }

/** Nothing is retried. A transaction that cannot be ended is left to its timeout, or to the actor's next one. */
export async function writeTransaction(
  { world, client }: Pick<ActorSession, 'world' | 'client'>,
  { id, actor, records = [], commit, openMs = (scramble(id) >>> 2) % OPEN_MS_MAX }: SingleTransaction,
): Promise<void> {
  const transactionProtocol = (scramble(id) & 2) === 0 ? 'auto' : 'old'
  const producer = client.transactionalProducer({ ...limits, transactionalId: actor, transactionProtocol })
  if ((await producer.init()).kind === 'ok') {
    producer.begin()
    await Promise.all(records.map((record) => producer.send(record)))
    if (commit !== undefined) await producer.sendOffsets(commit.offsets, commit.group)
    await sleep(world, openMs)
    const isCommitted = scramble(id) % 2 === 0 && (await producer.commit()).kind === 'ok'
    if (!isCommitted) await producer.abort()
  }
  producer.close()
}
