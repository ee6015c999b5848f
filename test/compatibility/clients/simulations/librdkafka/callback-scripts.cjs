/** Scripts for the API that node-rdkafka and Confluent's client share. Their events do not depend on timing. */

const { called, sleep, tried, until } = require('./tools.cjs')

const bytes = (text) => Buffer.from(text)

/** Two members share two partitions, and then the second one leaves. */
const rebalances =
  (config) =>
  async ({ topic, note, create, consumer, close }) => {
    await create(2)
    const member = async (events) => {
      const one = await consumer({ ...config, rebalance_cb: true })
      one.on(
        'rebalance',
        ({ code }, { length }) => length > 0 && events.push(`${code} ${length} ${one.rebalanceProtocol()}`),
      )
      one.subscribe([topic]).consume()
      return one
    }
    const ofFirst = []
    const ofSecond = []
    const first = await member(ofFirst)
    await until(() => first.assignments().length === 2)
    const second = await member(ofSecond)
    await until(() => first.assignments().length === 1 && second.assignments().length === 1)
    await close(second)
    await until(() => first.assignments().length === 2)
    await close(first)
    note(ofFirst, ofSecond)
  }

module.exports = {
  async 'delivery reports wait for a poll'({ topic, note, create, producer, close }) {
    await create(1)
    const one = await producer({ dr_msg_cb: true, 'queue.buffering.max.messages': 2 })
    one.on('delivery-report', note)
    one.produce(topic, null, bytes('a'), 'key', 1000, { id: 1 })
    one.produce(topic, 0, null, null, 2000)
    await sleep(500)
    note(await tried(() => one.produce(topic, 0, bytes('c'))))
    await called((done) => one.flush(30_000, done))
    await sleep(100)
    note(await tried(() => one.produce(topic, 0, 'text')))
    note(await tried(() => one.produce(topic, 0, Buffer.alloc(1_000_000))))
    note(await tried(() => one.produce(topic, 7, bytes('d'))))
    await close(one)
  },

  async 'a record lingers, and is dropped by a disconnect'({ topic, note, create, producer, consumer, close }) {
    await create(1)
    const one = await producer({ 'linger.ms': 60_000 })
    one.produce(topic, 0, bytes('a'))
    await sleep(300)
    await called((done) => one._disconnect(done))
    const reader = await consumer()
    note(await called((done) => reader.queryWatermarkOffsets(topic, 0, 30_000, done)))
    await close(reader)
  },

  async 'a record for a missing topic times out'({ topic, note, producer, close }) {
    const one = await producer({ 'allow.auto.create.topics': false }, { 'message.timeout.ms': 1500 })
    const report = new Promise((done) => one.once('delivery-report', (...args) => done(args)))
    one.produce(topic, -1, bytes('a'), null, 1000)
    note(await tried(() => called((done) => one.flush(100, done))))
    one.setPollInterval(20)
    note(await report)
    await close(one)
  },

  async 'keys choose partitions'({ topic, note, create, producer, close }) {
    await create(7)
    for (const partitioner of [undefined, 'consistent', 'murmur2_random', 'murmur2', 'fnv1a']) {
      const one = await producer({}, partitioner && { partitioner })
      const keys = [
        'a',
        'order-1',
        'order-2',
        'ü',
        'a long key',
        ...(/random|undefined/.test(partitioner) ? [] : [null]),
      ]
      const partitions = []
      one.on('delivery-report', (_, { opaque, partition }) => partitions.push(`${opaque} ${partition}`))
      for (const [index, key] of keys.entries()) one.produce(topic, null, null, key, null, index)
      one.setPollInterval(10)
      await until(() => partitions.length === keys.length)
      note(partitions.sort())
      await close(one)
    }
  },

  async 'records keep their parts'({ Kafka, base, topic, note, create, consumer, close, poll }) {
    await create(1)
    const one = new Kafka.HighLevelProducer({ ...base, 'compression.codec': 'gzip' })
    await called((done) => one.connect({}, done))
    const headers = [{ text: 'x' }, { binary: Buffer.from([65, 0, 255]) }]
    note(await called((done) => one.produce(topic, null, bytes('a'), 7, 1000, headers, done)))
    note(await called((done) => one.produce(topic, null, null, null, 2000, done)))
    await close(one)
    const reader = await consumer({ 'enable.partition.eof': true })
    let ends = 0
    reader.on('data', note).on('partition.eof', (end) => note(end, ++ends))
    reader.assign([{ topic, partition: 0 }])
    await until(() => poll(reader, 5).then(() => ends > 0))
    note(reader.assignments(), reader.position(), reader.getWatermarkOffsets(topic, 0))
    note(
      await called((done) => reader.offsetsForTimes([{ topic, partition: 0, offset: 1500 }], 30_000, done)).then(
        ([at]) => at.offset,
      ),
    )
    await close(reader)
  },

  async 'offsets are stored when records are consumed'({
    topic,
    note,
    create,
    write,
    consumer,
    close,
    read,
    committed,
  }) {
    await create(1)
    await write(['a', 'b', 'c', 'd'])
    const first = await consumer({ 'auto.commit.interval.ms': 600_000 })
    note(await read(first.subscribe([topic]), 2), await committed())
    note(await tried(() => first.offsetsStore([{ topic, partition: 0, offset: 1 }])))
    await close(first)
    note(await committed())
    const second = await consumer({ 'auto.commit.interval.ms': 200 })
    note(await read(second.subscribe([topic]), 1))
    await until(async () => (await committed()) === 3)
    await close(second)
  },

  async 'the application stores and commits'({ topic, note, create, write, consumer, close, read, poll, committed }) {
    await create(1)
    await write(['a', 'b', 'c'])
    const config = { 'enable.auto.commit': false, 'enable.auto.offset.store': false, offset_commit_cb: true }
    const one = await consumer(config)
    let commits = 0
    one.on('offset.commit', (error, offsets) => note(error?.code, offsets, ++commits))
    await read(one.subscribe([topic]), 3)
    const commit = async (...args) => {
      const before = commits
      one.commit(...args)
      await until(() => poll(one).then(() => commits > before))
    }
    await commit()
    one.offsetsStore([{ topic, partition: 0, offset: 1 }])
    await commit()
    await commit()
    await commit({ topic, partition: 0, offset: '2' })
    await commit([{ topic, partition: 0, offset: 2 }])
    one.offsetsStore([{ topic, partition: 0, offset: 3 }])
    await close(one)
    note(await committed())
  },

  async 'commitSync commits'({ topic, note, create, write, consumer, close, read, committed }) {
    await create(1)
    await write(['a', 'b'])
    const one = await consumer({ 'enable.auto.commit': false })
    await read(one.subscribe([topic]), 1)
    note(await tried(() => one.commitSync(null)), await committed(), await tried(() => one.commitSync(null)))
    await close(one)
  },

  async 'a new group starts at the end'({ topic, note, create, write, consumer, close, poll }) {
    await create(1)
    await write(['old'])
    const earliest = { 'auto.offset.reset': 'earliest' }
    for (const [index, [config, topicConfig]] of [
      [{}, {}],
      [earliest, null],
      [earliest, {}],
      [{}, earliest],
    ].entries()) {
      const one = await consumer(
        { ...config, 'group.id': `${topic}-${index}`, 'enable.partition.eof': true },
        topicConfig,
      )
      const seen = []
      one.on('data', ({ value }) => seen.push(`${value}`)).on('partition.eof', () => seen.push('end'))
      one.assign([{ topic, partition: 0 }])
      await until(() => poll(one).then(() => seen.includes('end')))
      note(seen)
      await close(one)
    }
  },

  async 'seek, pause and resume'({ topic, note, create, write, consumer, close, read, poll }) {
    await create(1)
    await write(['a', 'b', 'c', 'd'])
    const one = await consumer()
    const partitions = [{ topic, partition: 0 }]
    const seek = (offset, partition = 0) =>
      tried(() => called((done) => one.seek({ topic, partition, offset }, 30_000, done)))
    note(await read(one.assign(partitions), 1))
    one.pause(partitions)
    note(await poll(one), one.position())
    one.resume(partitions)
    note(await read(one, 2), await seek(1), one.position(), await read(one, 1))
    note(await seek('beginning'), await read(one, 1), await seek(0, 5))
    one.pause(partitions)
    one.unassign().assign([{ topic, partition: 0, offset: 2 }])
    await sleep(500)
    note(await poll(one))
    one.resume(partitions)
    note(await read(one, 1))
    await close(one)
  },

  'eager rebalances': rebalances({}),
  'cooperative rebalances': rebalances({ 'partition.assignment.strategy': 'cooperative-sticky' }),
  'rebalances in the consumer protocol': rebalances({ 'group.protocol': 'consumer' }),

  async 'rebalance_cb chooses the offset'({ topic, note, create, write, consumer, close, read, committed }) {
    await create(1)
    await write(['a', 'b', 'c'])
    const one = await consumer({
      rebalance_cb({ code }, partitions) {
        note(code, partitions)
        if (code === -175) this.assign(partitions.map((each) => ({ ...each, offset: 1 })))
        else this.unassign()
      },
    })
    note(await read(one.subscribe([new RegExp(`^${topic}$`).source]), 1), one.subscription())
    await close(one)
    note(await committed())
  },

  async 'a member that does not poll leaves'({ topic, note, create, write, consumer, close, read, poll, committed }) {
    await create(1)
    await write(['a', 'b'])
    const one = await consumer({
      'session.timeout.ms': 6000,
      'max.poll.interval.ms': 6000,
      'auto.commit.interval.ms': 600_000,
    })
    note(await read(one.subscribe([topic]), 1))
    await until(() => one.assignments().length === 0)
    note(await tried(() => poll(one)), await committed(), await read(one, 2))
    await close(one)
  },

  async 'a subscription waits for its topic'({ topic, note, create, write, consumer, close }) {
    const one = await consumer({ 'topic.metadata.refresh.interval.ms': 1000 })
    one.subscribe([topic]).consume()
    note(await new Promise((done) => one.once('warning', done)))
    const record = new Promise((done) => one.once('data', done))
    await create(1)
    await write(['a'])
    note((await record).value)
    await close(one)
  },

  async 'an error ends the flowing mode without an event'({ topic, note, create, write, consumer, close }) {
    await create(2)
    const one = await consumer({}, { 'auto.offset.reset': 'error' })
    one.on('event.error', note).assign([
      { topic, partition: 0, offset: 0 },
      { topic, partition: 1 },
    ])
    one.consume((error, message) => note(error, message?.value))
    await sleep(3000)
    await write(['a'])
    await sleep(1000)
    note('disconnects')
    await close(one)
  },

  async streams({ Kafka, base, topic, note, create }) {
    await create(1)
    const output = Kafka.Producer.createWriteStream(base, {}, { topic })
    output.write('a')
    await new Promise((done) => output.on('close', done).end('b'))
    const config = { ...base, 'group.id': topic }
    const input = Kafka.KafkaConsumer.createReadStream(config, { 'auto.offset.reset': 'earliest' }, { topics: topic })
    await new Promise((done) => input.on('data', ({ value, offset }) => note(value) ?? (offset === 1 && done())))
    await new Promise((done) => input.close(done))
  },

  async transactions({ topic, note, create, producer, consumer, close, read, committed }) {
    await create(1)
    const config = { 'transactional.id': topic, dr_cb: false }
    const one = await producer(config)
    const step = (client, name, ...args) =>
      new Promise((done) =>
        client[name](...args, (error) => done(error ? [error.code, error.isFatal, error.isTxnRequiresAbort] : 'ok')),
      )
    const send = (value) => tried(() => one.produce(topic, 0, bytes(value)))
    note(await step(one, 'beginTransaction'), await step(one, 'initTransactions', 30_000), await send('outside'))
    for (const [value, end] of [
      ['aborted', 'abortTransaction'],
      ['a', 'commitTransaction'],
    ]) {
      note(await step(one, 'beginTransaction'), await send(value))
      await called((done) => one.flush(30_000, done))
      note(await step(one, end, 30_000))
    }
    const reader = await consumer({ 'enable.auto.commit': false })
    note(await read(reader.subscribe([topic]), 1), await step(one, 'beginTransaction'))
    note(await step(one, 'sendOffsetsToTransaction', [{ topic, partition: 0, offset: 3 }], reader, 30_000))
    note(await step(one, 'commitTransaction', 30_000), await committed(), await step(one, 'commitTransaction', 30_000))
    const next = await producer(config)
    note(await step(next, 'initTransactions', 30_000), await step(one, 'beginTransaction'), await send('fenced'))
    note(await step(one, 'commitTransaction', 30_000), await send('after'))
    await Promise.all([close(reader), close(next), called((done) => one._disconnect(done))])
  },

  async administration({ Kafka, base, topic, note, create, producer, close }) {
    const admin = Kafka.AdminClient.create(base)
    note(await tried(() => create(1)))
    note(
      await tried(() =>
        called((done) => admin.createTopic({ topic, num_partitions: 1, replication_factor: 1 }, 30_000, done)),
      ),
    )
    note(await tried(() => called((done) => admin.createPartitions(topic, 2, 30_000, done))))
    const one = await producer()
    const described = async () =>
      (await called((done) => one.getMetadata({}, done))).topics.find(({ name }) => name === topic)
    await until(async () => (await described()).partitions.length === 2)
    note(await described(), await tried(() => called((done) => admin.deleteTopic(topic, 30_000, done))))
    admin.disconnect()
    await close(one)
  },

  async 'wrong settings'({ note, producer, consumer }) {
    note(await tried(() => producer({ 'linger.ms': 'soon' })))
    note(await tried(() => producer({ 'enable.idempotence': 'yes' })))
    note(await tried(() => producer({ 'socket.timeout.ms': 1 })))
    note(await tried(() => producer({}, { 'group.id': 'a' })))
    note(await tried(() => producer({ 'enable.idempotence': true }, { acks: 1 })))
    note(await tried(() => consumer({}, { 'auto.offset.reset': 'first' })))
    note(await tried(() => consumer({ rebalance_cb: false })))
    note(await tried(() => consumer({ 'max.poll.interval.ms': 1000 })))
  },
}
