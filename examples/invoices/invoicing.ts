/**
 * An invoicing service on kafkajs that writes exactly one invoice for each order. It knows nothing about samsa.
 *
 * kafkajs does not implement KIP-447, so the group does not fence an instance that has lost a partition. Each input
 * partition therefore has its own transactional id, and its new owner fences the old one before it reads the offset.
 */

import { type EachMessagePayload, Kafka, Partitioners, type Producer } from 'kafkajs'

const groupId = 'invoicing'

/** The producer for an input partition, and the first offset that has no invoice yet. */
interface Claim {
  readonly producer: Producer
  readonly offset: number
}

export async function startInvoicing(brokers: string[]): Promise<void> {
  const kafka = new Kafka({ clientId: 'invoicing', brokers })
  const consumer = kafka.consumer({ groupId })
  const claims = new Map<number, Claim>()
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  consumer.on(consumer.events.GROUP_JOIN, () => {
    for (const { producer } of claims.values()) void producer.disconnect()
    claims.clear()
  })

  async function invoice({ topic, partition, message }: EachMessagePayload): Promise<void> {
    const { producer, offset } = claims.get(partition) ?? (await claim(kafka, topic, partition))
    claims.set(partition, { producer, offset })
    if (Number(message.offset) < offset) return
    const next = String(Number(message.offset) + 1)
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'invoices', messages: [{ key: message.key, value: message.value }] })
    // The offset commits or aborts together with the invoice.
    await transaction.sendOffsets({
      consumerGroupId: groupId,
      topics: [{ topic, partitions: [{ partition, offset: next }] }],
    })
    await transaction.commit()
  }

  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  // After an error the outcome may be unknown. A new process gets a new epoch, which ends the transaction either way.
  await consumer.run({ autoCommit: false, eachMessage: (payload) => invoice(payload).catch(() => process.exit(1)) })
}

async function claim(kafka: Kafka, topic: string, partition: number): Promise<Claim> {
  const transactionalId = `${groupId}-${topic}-${partition}`
  const producer = kafka.producer({ transactionalId, createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  // The first transaction fences the previous owner, and waits until that owner's last transaction has ended.
  await (await producer.transaction()).abort()
  const admin = kafka.admin()
  await admin.connect()
  const [committed] = await admin.fetchOffsets({ groupId, topics: [topic] })
  await admin.disconnect()
  return { producer, offset: Number(committed!.partitions.find((each) => each.partition === partition)!.offset) }
}
