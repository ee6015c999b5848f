/**
 * Messaging: applications publish notifications, and a mailer delivers them. It commits after each delivery, so a mailer that
 * fails in between loses nothing, and the next one repeats that notification: at least once.
 *
 * It prints:
 *     mailer 1 delivers: order received
 *     mailer 1 delivers: order paid
 *     mailer 2 delivers: order paid
 *     mailer 2 delivers: order shipped
 */

import { startCluster } from 'samsa'

const text = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString()

await using cluster = await startCluster({ topics: ['notifications'] })
const notifications = ['order received', 'order paid', 'order shipped']
await cluster.produce(
  'notifications',
  notifications.map((value) => ({ key: 'user-1', value })),
)

async function runMailer(name: string, quitsAfter: string): Promise<void> {
  const consumer = cluster.client().groupConsumer({ groupId: 'mailer', topics: ['notifications'] })
  for (;;) {
    const polled = await consumer.poll(1000)
    if (polled.kind === 'failed') throw new Error(polled.message)
    if (polled.kind !== 'records') continue
    for (const { topic, partition, offset, value } of polled.records) {
      console.log(`${name} delivers: ${text(value)}`)
      if (text(value) === quitsAfter) return consumer.leave()
      const committed = await consumer.commit([{ topic, partition, offset: offset + 1 }])
      if (committed.kind === 'failed') throw new Error(committed.message)
    }
  }
}

await runMailer('mailer 1', 'order paid')
await runMailer('mailer 2', 'order shipped')
