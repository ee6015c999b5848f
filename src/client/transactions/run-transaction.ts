/** Runs a function in a transaction, with the calls and the recovery that every user of a transactional producer needs. */

import type { CommittedOffset, GroupMetadata } from '../group/committed-offsets.ts'
import { clientFailure } from '../outcomes.ts'
import type { SendOutcome } from '../producer-batch.ts'
import type { ProducerRecord } from '../record-to-send.ts'
import { type TransactionFailure, type TransactionOutcome, transactionFailure } from './transaction-outcomes.ts'

/** What the function can do. Its calls fail once the function has returned. See `TransactionalProducer`. */
export interface Transaction {
  send(record: ProducerRecord<object>): Promise<SendOutcome>
  sendOffsets(offsets: readonly CommittedOffset[], group: GroupMetadata | string): Promise<TransactionOutcome>
  flush(): Promise<void>
}

interface Steps extends Transaction {
  readonly state: string
  init(): Promise<TransactionOutcome>
  begin(): TransactionOutcome
  commit(): Promise<TransactionOutcome>
  abort(): Promise<TransactionOutcome>
}

/** See `TransactionalProducer.transaction`. */
export async function runTransaction<T>(
  producer: Steps,
  body: (transaction: Transaction) => T | Promise<T>,
): Promise<TransactionOutcome<T>> {
  if (producer.state === 'new' || producer.state === 'aborting') {
    // The abort of the previous transaction may have timed out.
    const prepared = await (producer.state === 'new' ? producer.init() : producer.abort())
    if (prepared.kind === 'failed' && prepared.error !== 'COMMIT_UNKNOWN') {
      return transactionFailure(prepared, 'definite', prepared.recovery === 'close' ? 'close' : 'none')
    }
  }
  const begun = producer.begin()
  if (begun.kind === 'failed') return begun
  let value: T
  try {
    value = await runBody(producer, body)
  } catch (error) {
    await producer.abort()
    throw error
  }
  const committed = await producer.commit()
  if (committed.kind === 'ok') return { kind: 'ok', value }
  if (committed.recovery === 'close') return committed
  const aborted = await producer.abort()
  if (aborted.kind === 'failed' && aborted.recovery === 'close') return aborted
  return { ...committed, recovery: 'none' }
}

/** A late call, for example from a promise that the function did not await, must not become part of the next transaction. */
async function runBody<T>(producer: Transaction, body: (transaction: Transaction) => T | Promise<T>): Promise<T> {
  let isRunning = true
  try {
    return await body({
      send: (record) => (isRunning ? producer.send(record) : tooLate('send')),
      sendOffsets: (offsets, group) => (isRunning ? producer.sendOffsets(offsets, group) : tooLate('sendOffsets')),
      flush: () => producer.flush(),
    })
  } finally {
    isRunning = false
  }
}

async function tooLate(call: string): Promise<TransactionFailure> {
  const message = `${call} was called after the transaction's function had returned; await all work inside that function`
  return transactionFailure(clientFailure('definite', 'INVALID_STATE', message), 'definite', 'none')
}
