/** Lets the users of services write transactions, which leave gaps in the offsets that a consumer sees. */

import { encodeBatch } from '../../protocol/record-batch-encode.ts'
import { bytesOf } from '../../registry/text.ts'
import { mix } from '../../workloads/actor/record-content.ts'
import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Machine, ProgramContext } from './program.ts'

const OPEN_MS_MAX = 700

/** Writes the records to the first cluster. The operation's id decides whether the transaction commits, and when. */
export async function transact(
  { writeTransaction }: ProgramContext,
  { world, log }: Machine,
  { id, topic, partition }: PlannedOperation,
  contents: readonly { readonly key: string; readonly value: string }[],
): Promise<void> {
  if (contents.length === 0) return
  const drawn = mix(id)
  const type = drawn % 2 === 0 ? 'COMMIT' : 'ABORT'
  const timestamp = world.clock.wallMs()
  const records = contents.map(({ key, value }) => ({ timestamp, key: bytesOf(key), value: bytesOf(value) }))
  const batch = (producerId: number): Uint8Array =>
    encodeBatch(
      { baseOffset: 0, producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true, records },
      world.codecs.crc32c,
    )
  log(`writes a transaction to ${topic}-${partition} that ends with ${type}`)
  await writeTransaction({ topic, partition, batch, type, openMs: (drawn >>> 1) % OPEN_MS_MAX })
}
