/** What the scripts share. Each script has a topic and a group of its own name, and notes what the application sees. */

const sleep = (ms) => new Promise((done) => setTimeout(done, ms))

async function until(holds) {
  for (const end = Date.now() + 60_000; !(await holds()); await sleep(20)) {
    if (Date.now() > end) throw new Error(`never true: ${holds}`)
  }
}

const called = (call) => new Promise((done, fail) => call((error, value) => (error ? fail(error) : done(value))))

/** The result of a call, or its error. */
async function tried(call) {
  try {
    await call()
    return 'ok'
  } catch ({ code, message }) {
    return `${code} ${message}`
  }
}

/** `topicConfig` is left out unless it is given, because Confluent's client tells the difference. */
function toolsFor(Kafka, brokers, topic) {
  const events = []
  const base = { 'bootstrap.servers': brokers, log_level: 0 }
  const connected = (client) => called((done) => client.connect({}, done)).then(() => client)
  const tools = {
    Kafka,
    topic,
    base,
    brokers,
    events,
    note: (...values) => void events.push(JSON.stringify(values, readable)),
    producer: (config, topicConfig) => connected(new Kafka.Producer({ ...base, dr_cb: true, ...config }, topicConfig)),
    async consumer(config, topicConfig = { 'auto.offset.reset': 'earliest' }) {
      const timing = config?.['group.protocol'] ? {} : { 'heartbeat.interval.ms': 200 }
      const all = { ...base, ...timing, 'group.id': topic, 'fetch.wait.max.ms': 50, ...config }
      const consumer = await connected(new Kafka.KafkaConsumer(all, topicConfig ?? undefined))
      consumer.setDefaultConsumeTimeout(100)
      return consumer
    },
    close: (client) => called((done) => client.disconnect(done)),
    async create(partitions, name = topic) {
      const admin = Kafka.AdminClient.create(base)
      await called((done) =>
        admin.createTopic({ topic: name, num_partitions: partitions, replication_factor: 1 }, 30_000, done),
      )
      admin.disconnect()
    },
    async write(values, partition = 0) {
      const producer = await tools.producer()
      for (const value of values) producer.produce(topic, partition, Buffer.from(value))
      await called((done) => producer.flush(30_000, done))
      await tools.close(producer)
    },
    poll: (consumer, count = 1) => called((done) => consumer.consume(count, done)),
    async read(consumer, count) {
      const values = []
      await until(async () => values.push(...(await tools.poll(consumer)).map(({ value }) => `${value}`)) >= count)
      return values
    },
    async committed() {
      const consumer = await tools.consumer()
      const [{ offset }] = await called((done) => consumer.committed([{ topic, partition: 0 }], 30_000, done))
      await tools.close(consumer)
      return offset ?? 'none'
    },
  }
  return tools
}

function readable(key, value) {
  const original = this[key]
  if (Buffer.isBuffer(original)) return `bytes ${original.toString('latin1')}`
  return original instanceof Error ? `${original.code} ${original.message}` : value
}

/** Resolves to the events of a script. */
async function run(script, Kafka, brokers, topic) {
  const tools = toolsFor(Kafka, brokers, topic)
  await script(tools).catch((error) => tools.note('the script fails', String(error?.message)))
  return tools.events.map((event) => event.replaceAll(topic, 'T'))
}

module.exports = { called, run, sleep, tried, until }
