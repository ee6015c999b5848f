/** Sends any number of records without overflowing the producer's buffer. */

import type { Producer } from '../../client/producer.ts'
import type { SendOutcome } from '../../client/producer-batch.ts'
import type { ProducerRecord } from '../../client/record-to-send.ts'
import { succeeded } from './processor-error.ts'

/** One call waits for acknowledgements after about this much. Text is counted in characters. */
const PENDING_BYTES_MAX = 1 << 20
const RECORD_OVERHEAD_BYTES = 100

/** Returns the offsets of the records, in order. @throws {ProcessorError} unless all are acknowledged */
export async function sendAll(
  producer: Pick<Producer, 'send' | 'flush'>,
  records: readonly ProducerRecord[],
  pendingBytesMax = PENDING_BYTES_MAX,
): Promise<(number | undefined)[]> {
  const offsets: (number | undefined)[] = []
  while (offsets.length < records.length) {
    const pending: Promise<SendOutcome>[] = []
    for (let index = offsets.length, bytes = 0; index < records.length && bytes < pendingBytesMax; index++) {
      const record = records[index]!
      pending.push(producer.send(record))
      for (const { key, value } of [record, ...(record.headers ?? [])]) {
        bytes += RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
      }
    }
    await producer.flush()
    const outcomes = await Promise.all(pending)
    // In a transaction one failure fails the other records too. The error must be that of the cause.
    const cause = outcomes.find((outcome) => outcome.kind === 'failed' && outcome.error !== 'TRANSACTION_ABORTED')
    if (cause !== undefined) succeeded(cause)
    for (const outcome of outcomes) offsets.push(succeeded(outcome).offset)
  }
  return offsets
}
