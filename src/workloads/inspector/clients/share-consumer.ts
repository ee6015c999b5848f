/** Runs a short-lived share consumer, which acknowledges its records in every way. */

import { sleep } from '../../../world/sleep.ts'
import type { ScratchTopic } from './scratch-topic.ts'

const POLLS = 12

export async function takeRecords({ world, client, dice, topic }: ScratchTopic): Promise<void> {
  const groupId = `${topic}-readers`
  await client.setGroupConfigs(groupId, { 'share.auto.offset.reset': 'earliest' })
  const options = { maxPollRecords: dice.pick([1, 4]), fetchMaxWaitMs: 150, acquireMode: 'record_limit' } as const
  const consumer = client.shareConsumer({ groupId, topics: [topic], ...options })
  for (let polls = POLLS; polls > 0; polls--) {
    const polled = await consumer.poll(300)
    if (polled.kind === 'failed') await sleep(world, 100)
    const records = polled.kind === 'failed' ? [] : polled.records
    const outcomes = records.map((one) =>
      consumer.acknowledge(one, dice.mostly('accept', ['release', 'reject', 'renew'])),
    )
    // Otherwise they go along with the next fetch.
    if (dice.oneIn(2)) await Promise.all(outcomes)
  }
  await consumer.leave()
}
