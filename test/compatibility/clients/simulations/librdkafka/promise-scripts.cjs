/** Scripts for the API of Confluent's client that resembles kafkajs. */

const { tried, until } = require('./tools.cjs')

async function clients({ Kafka, brokers, topic }, partitions = 1) {
  const kafka = new Kafka.KafkaJS.Kafka({ kafkaJS: { brokers: [brokers], logLevel: 0 } })
  const connected = (client) => client.connect().then(() => client)
  const admin = await connected(kafka.admin())
  await admin.createTopics({ topics: [{ topic, numPartitions: partitions }], timeout: 30_000 })
  const producer = await connected(kafka.producer())
  const consumer = await connected(kafka.consumer({ kafkaJS: { groupId: topic, fromBeginning: true } }))
  await consumer.subscribe({ topic })
  const send = (...values) => producer.send({ topic, messages: values.map((value) => ({ value, timestamp: '1000' })) })
  const close = () => Promise.all([admin, producer, consumer].map((client) => client.disconnect()))
  return { kafka, admin, producer, consumer, send, close }
}

module.exports = {
  async 'eachMessage gets a record again after it throws'(tools) {
    const { topic, note } = tools
    const { admin, consumer, send, close } = await clients(tools)
    note(await send('a', 'b', 'c'))
    let calls = 0
    await consumer.run({
      async eachMessage({ message }) {
        note(message)
        if (++calls === 2) throw new Error('once')
      },
    })
    await until(() => calls === 4)
    await consumer.disconnect()
    note((await admin.fetchOffsets({ groupId: topic }))[0].partitions.map(({ offset }) => offset))
    await close()
  },

  async 'eachBatch pauses, resumes and commits'(tools) {
    const { topic, note } = tools
    const { consumer, send, close } = await clients(tools)
    await send('a')
    const seen = []
    await consumer.run({
      async eachBatch({ batch, resolveOffset }) {
        seen.push(...batch.messages.map(({ value }) => `${value} of ${batch.highWatermark}`))
        resolveOffset(batch.lastOffset())
        if (seen.length === 1) consumer.pause([{ topic }])
      },
    })
    await until(() => seen.length === 1)
    note(consumer.paused(), consumer.assignment())
    await until(async () => (await consumer.committed())[0].offset === '1')
    await send('b')
    consumer.resume([{ topic }])
    await until(() => seen.length === 2)
    await consumer.commitOffsets([{ topic, partition: 0, offset: '2', metadata: 'mine' }])
    await until(async () => (await consumer.committed())[0].offset === '2')
    note(seen, (await consumer.committed())[0].metadata)
    await close()
  },

  async 'a transaction commits offsets'(tools) {
    const { topic, note } = tools
    const { kafka, consumer, send, close } = await clients(tools)
    const producer = kafka.producer({ kafkaJS: { transactionalId: topic } })
    await producer.connect()
    await send('a')
    const seen = []
    await consumer.run({
      async eachMessage({ message }) {
        if (seen.push(`${message.value}`) > 1) return
        await producer.transaction()
        await producer.send({ topic, messages: [{ value: 'b' }] })
        await producer.sendOffsets({ consumer, topics: [{ topic, partitions: [{ partition: 0, offset: '1' }] }] })
        note(await tried(() => producer.commit()))
      },
    })
    await until(() => seen.length === 2)
    note(seen)
    await Promise.all([producer.disconnect(), close()])
  },

  async 'the admin client describes topics'(tools) {
    const { topic, note } = tools
    const { admin, producer, close } = await clients(tools, 3)
    note(await producer.send({ topic, messages: [{ key: 'order-1', value: 'a' }] }))
    note(await admin.createTopics({ topics: [{ topic }] }), (await admin.listTopics()).includes(topic))
    const [{ partitions }] = await admin.fetchTopicMetadata({ topics: [topic] })
    note(partitions.map(({ partitionId, leader, isr }) => [partitionId, leader, isr]))
    note(await admin.fetchTopicOffsets(topic), await admin.fetchTopicOffsetsByTimestamp(topic, 1))
    note(await tried(() => admin.fetchTopicMetadata({ topics: [`${topic}-missing`] })))
    note(await tried(() => admin.deleteGroups([`${topic}-missing`])))
    const dependent = producer.dependentAdmin()
    await dependent.connect()
    note((await dependent.listTopics()).includes(topic))
    await dependent.disconnect()
    await close()
  },
}
