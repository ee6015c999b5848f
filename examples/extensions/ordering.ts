// Ordering: a retry must get the offsets of its first attempt.
//
//   samsa chaos --extension ordering.ts --only-extension --mutant retry-gets-the-latest-offsets
//   samsa properties sends-keep-their-order --extension ordering.ts --mutant retry-gets-the-latest-offsets
//
// Without --mutant, both pass.

import { defineExtension, defineInvariant, defineMutant, defineProperty } from 'samsa/sim'

const retryGetsTheLatestOffsets = defineMutant({
  name: 'retry-gets-the-latest-offsets',
  story: "The leader recognises a retry, but responds with the offsets of the producer's latest batch.",
  rules: { findDuplicate: ({ stored }, correct) => (correct < 0 ? correct : stored.length - 1) },
})

const oneRecordPerOffset = defineInvariant({
  name: 'an offset is acknowledged for only one record',
  initial: () => new Map<string, string>(),
  on: {
    RecordAcknowledged(owners, { topic, topicId, partition, offset, acks, replicationFactor, producerId, sequence }) {
      // With acks=1 or a single replica, Kafka may lose a record and use its offset again.
      if (acks !== 'all' || replicationFactor === 1 || producerId < 0) return undefined
      const place = `${topicId} ${partition} ${offset}`
      const record = `sequence ${sequence} of producer ${producerId}`
      const first = owners.get(place) ?? record
      owners.set(place, first)
      return (
        first === record || `offset ${offset} of ${topic}-${partition} is acknowledged for ${first} and for ${record}`
      )
    },
  },
})

const sendsKeepTheirOrder = defineProperty({
  name: 'sends-keep-their-order',
  statement: 'The records of an idempotent producer get ascending offsets, in the order in which they were sent.',
  guarantees: ['ordering'],
  cluster: { brokers: 1, topics: ['orders'] },
  start: ({ cluster }) => {
    // Each record is a batch of its own, so that several are in flight.
    const producer = cluster.client('shop').producer({ batchBytes: 1, lingerMs: 0 })
    return { producer, outcomes: [] as ReturnType<typeof producer.send>[] }
  },
  commands: {
    send: {
      weight: 3,
      run({ producer, outcomes }, { say }) {
        say(`shop sends record ${outcomes.length}`)
        outcomes.push(producer.send({ topic: 'orders', value: String(outcomes.length) }))
      },
    },
    wait: (_, { cluster, integer }) => cluster.sleep(integer(1, 200)),
    async disconnect(_, { cluster, integer }) {
      await cluster.sleep(integer(0, 2))
      cluster.disconnect('shop')
    },
  },
  async finish({ outcomes }, { check }) {
    let previous = -1
    for (const [index, outcome] of (await Promise.all(outcomes)).entries()) {
      if (outcome.kind !== 'acknowledged' || outcome.offset === undefined) continue
      check(
        outcome.offset > previous,
        `record ${index} has offset ${outcome.offset}, and an earlier one has ${previous}`,
      )
      previous = outcome.offset
    }
  },
})

export default defineExtension({
  mutants: [retryGetsTheLatestOffsets],
  invariants: [oneRecordPerOffset],
  properties: [sendsKeepTheirOrder],
})
