import type { Answers } from './answers.ts'

export const producer: Answers = {
  right: [
    `export const partitionOfKey = (key, partitions, murmur2) => (murmur2(key) & 0x7fffffff) % partitions
    export const sendAt = (batch, limits) => batch.records >= limits.maxRecords ? 0 : batch.firstMs + limits.budgetMs - limits.roundTripMs
    let current = 0
    export function partitionWithoutKey(waiting) {
      if (waiting[current] === 0) current = (current + 1) % waiting.length
      return current
    }`,
    `export const partitionOfKey = (key, partitions, hash) => ((hash(key) >>> 0) % 2 ** 31) % partitions
    export const sendAt = ({ records, firstMs, lastMs }, { budgetMs, roundTripMs, maxRecords }) =>
      records === maxRecords ? lastMs : firstMs + 0.85 * (budgetMs - roundTripMs)
    export function partitionWithoutKey(waiting) {
      const open = waiting.findIndex((count) => count > 0)
      return open >= 0 ? open : Math.floor(Math.random() * waiting.length)
    }`,
  ],
  wrong: {
    'takes the absolute value': ['keys', '(murmur2(key) & 0x7fffffff)', 'Math.abs(murmur2(key))', /cancellation first/],
    'keeps the sign': ['keys', ' & 0x7fffffff', '', /must return an integer from 0 to 2/],
    'forgets the round trip': ['budget', ' - limits.roundTripMs', '', /The budget is/],
    'waits for a pause': ['budget', 'batch.firstMs', 'batch.lastMs', /The budget is/],
    'lingers for 5 ms': ['budget', 'limits.budgetMs - limits.roundTripMs', '5', /would do/],
    overfills: ['rush', '>= limits.max', '> limits.max', /dropped/],
    'takes turns by record': ['sticky', 'waiting[current] === 0', 'true', /would do/],
    'takes an empty key for none': ['keys', '=> (murmur2', '=> key.length && (murmur2', /customer ""/],
    'hashes to three partitions': ['keys', '% partitions', '% 3', /cancellation first/],
    'lets every first record wait': ['rush', '=> batch.records', '=> batch.records > 1 && batch.records', /dropped/],
    'takes turns among three partitions': ['sticky', '% waiting.length', '% 3', /nothing to do/],
    'never moves on': ['sticky', 'current + 1', 'current', /nothing to do/],
  },
}

const charge = 'await bank.charge({ customer, amount, key: id })'

export const consumer: Answers = {
  right: [
    `import type { Kafka } from 'kafkajs'
    function parse(value) {
      try {
        const order = JSON.parse(String(value))
        if (typeof order.id === 'string' && typeof order.customer === 'string' && typeof order.amount === 'number' && order.amount > 0) return order
      } catch {}
    }
    export async function start(kafka: Kafka, bank) {
      const [consumer, producer] = [kafka.consumer({ groupId: 'billing' }), kafka.producer()]
      await Promise.all([consumer.connect(), producer.connect()])
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({
        async eachMessage({ topic, partition, message }) {
          const order = parse(message.value)
          if (!order) return await producer.send({ topic: 'rejected', messages: [{ value: message.value }] })
          const { id, customer, amount } = order
          ${charge}
        },
      })
    }`,
    `import { Partitioners } from 'kafkajs'
    import { setTimeout as sleep } from 'node:timers/promises'
    export async function start(kafka, bank) {
      const consumer = kafka.consumer({ groupId: 'mine', sessionTimeout: 10000 })
      const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
      await producer.connect()
      await consumer.connect()
      await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
      const pay = (order) => bank.charge({ ...order, key: 'pay ' + order.id }).catch(() => sleep(500).then(() => pay(order)))
      await consumer.run({
        autoCommit: false,
        async eachBatch({ batch: { topic, partition, messages } }) {
          for (const { key, value, offset } of messages) {
            const order = await Promise.resolve(value).then(JSON.parse).catch(() => null)
            await (order?.id?.trim && order.customer?.trim && Number.isFinite(order.amount) && order.amount > 0 ? pay(order) : producer.send({ topic: 'rejected', messages: [{ key, value }] }))
            await consumer.commitOffsets([{ topic, partition, offset: String(Number(offset) + 1) }])
          }
        },
      })
    }`,
  ],
  wrong: {
    'starts at the end': ['charge', ', fromBeginning: true', '', /skipped|never charged/],
    'takes the customer for the key': ['charge', 'key: id', 'key: customer', /never charged/],
    'misspells a name': ['charge', 'bank.charge', 'bank.pay', /TypeError.*consumer\.ts:17/],
    exits: ['charge', charge, 'process.exit(3)', /has exited \(consumer\.ts:17/],
    'has no key': ['crashes', ', key: id', '', /paid twice/],
    'commits first': [
      'crashes',
      charge,
      `await consumer.commitOffsets([{ topic, partition, offset: String(+message.offset + 1) }]); ${charge}`,
      /skipped|never charged/,
    ],
    'swallows errors': ['timeouts', charge, `${charge}.catch(console.error)`, /skipped|never charged/],
    'takes the offset for the key': ['timeouts', 'key: id', "key: partition + '/' + message.offset", /paid twice/],
    'chokes on bad JSON': ['poison', 'catch {}', 'finally {}', /never charged.*SyntaxError/s],
    'rejects every record': [
      'poison',
      'if (!order) return await',
      "await producer.send({ topic: 'rejected', messages: [message] }); if (!order) return await",
      /none of the invalid/,
    ],
    'takes only whole amounts': [
      'charge',
      "typeof order.amount === 'number'",
      'Number.isInteger(order.amount)',
      /skipped/,
    ],
    'takes the bytes for the key': ['timeouts', 'key: id', 'key: String(message.value)', /paid twice/],
    'gives up after five retries': [
      'timeouts',
      charge,
      `for (let i = 0; i <= 5; i++) try { return ${charge} } catch {}`,
      /skipped|never charged/,
    ],
    'swallows a failed write': [
      'poison',
      'message.value }] })',
      'message.value }] }).catch(() => {})',
      /rejected lacks/,
    ],
    'rejects null as an empty value': [
      'poison',
      'value: message.value',
      "value: message.value ?? ''",
      /lacks the invalid value null/,
    ],
    'rejects an empty value as null': [
      'poison',
      'value: message.value',
      'value: message.value?.length ? message.value : null',
      /lacks the invalid value ''/,
    ],
    'takes any id': ['poison', "typeof order.id === 'string'", 'order.id', /nobody ordered/],
    'takes any customer': ['poison', "typeof order.customer === 'string'", 'order.customer', /nobody ordered/],
    'takes a negative amount': ['poison', 'amount > 0', 'amount', /nobody ordered/],
    'drops bad records': ['poison', 'return await', 'return; if (false) await', /topic rejected/],
  },
}

export const assignor: Answers = {
  right: [
    `export function assign(members, partitions) {
      members.sort((a, b) => b.owned.length - a.owned.length)
      const quota = (rank) => Math.ceil((partitions.length - rank) / members.length)
      const kept = members.map(({ owned }, rank) => owned.slice(0, quota(rank)))
      const taken = members.flatMap(({ owned }) => owned)
      const free = partitions.filter((name) => !taken.includes(name))
      return Object.fromEntries(members.map(({ id }, rank) => [id, [...kept[rank], ...free.splice(0, quota(rank) - kept[rank].length)]]))
    }`,
    `export function assign(members, partitions) {
      const byLoad = () => members.toSorted((a, b) => a.owned.length - b.owned.length)
      for (const name of partitions) if (!members.some(({ owned }) => owned.includes(name))) byLoad()[0].owned.push(name)
      // One partition moves in each rebalance.
      if (byLoad().at(-1).owned.length > byLoad()[0].owned.length + 1) byLoad().at(-1).owned.shift()
      return Object.fromEntries(members.map(({ id, owned }) => [id, owned]))
    }`,
  ],
  wrong: {
    'rounds down': [
      'balanced',
      'Math.ceil((partitions.length - rank)',
      'Math.floor((partitions.length)',
      /nobody reads/,
    ],
    'rounds up': ['balanced', ' - rank', '', /falls behind/],
    'returns a map': ['balanced', 'Object.fromEntries', 'new Map', /must return a plain object/],
    'never takes away': ['sticky', 'owned.slice(0, quota(rank))', 'owned', /falls behind/],
    'gives the extra ones by name': [
      'sticky',
      'b.owned.length - a.owned.length',
      'a.id.localeCompare(b.id)',
      /had to give up/,
    ],
    'revokes everything': ['sticky', 'owned.slice(0, quota(rank))', '[]', /never settles|had to give up/],
    'expects either a join or a leave': [
      'cooperative',
      'owned.slice(0, quota(rank))',
      'members.flatMap((each) => each.owned).length < partitions.length ? owned : owned.slice(0, quota(rank))',
      /falls behind/,
    ],
    'hands over at once': ['cooperative', 'members.flatMap(({ owned }) => owned)', 'kept.flat()', /at the same time/],
  },
}
