/** What the programs of apps have in common. */

import type { SendOutcome } from '../../../client/producer-batch.ts'
import type { ProducerRecord } from '../../../client/record-to-send.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import { valueText } from '../../recording/batch-content.ts'
import { partitionName } from '../../scenes/scene.ts'
import type { Program } from '../process.ts'
import type { Surroundings } from '../surroundings.ts'

export interface App extends Program {
  /** Takes one of the app's commands. Returns false if it is not running. */
  command?(id: string): boolean
}

interface KeyedRecord extends ProducerRecord {
  readonly key: string
  readonly value: Uint8Array
}

/** Sends a record, and reports the send and its acknowledgement. */
export async function sendAndReport(
  client: string,
  producer: { send(record: KeyedRecord): Promise<SendOutcome> },
  record: KeyedRecord,
  { nowUs, noteSend, noteDelivery }: Surroundings,
): Promise<SendOutcome> {
  const sentUs = nowUs()
  const key = record.key
  const value = valueText(record.value)
  const settled = noteSend({ client, key, value })
  const outcome = await producer.send(record)
  settled()
  if (outcome.kind === 'failed') return outcome
  const partition = partitionName(outcome.partition, record.topic)
  noteDelivery({ value, key, sentUs, acknowledgedUs: nowUs(), partition, offset: outcome.offset })
  return outcome
}

/** Sleeps until the next multiple of `periodMs` in scene time, and returns which multiple that is. */
export async function nextPeriod(world: World, { nowUs }: Surroundings, periodMs: number): Promise<number> {
  const nowMs = Math.floor(nowUs() / 1000)
  const period = Math.floor(nowMs / periodMs) + 1
  await sleep(world, period * periodMs - nowMs)
  return period
}
