// handouts/consumer.md

import type { Kafka } from 'kafkajs'
import type { Bank } from './types.js'

export async function start(kafka: Kafka, bank: Bank): Promise<void> {
  const consumer = kafka.consumer({ groupId: 'billing' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({
    eachMessage: async ({ message }) => {
      console.log(String(message.value))
    },
  })
}
