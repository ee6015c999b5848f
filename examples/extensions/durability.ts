// Durability: a record that was acknowledged with acks=all must survive the loss of its leader.
//
//   samsa chaos --extension durability.ts --only-extension --mutant leader-commits-alone
//   samsa properties failovers-lose-nothing --extension durability.ts --mutant leader-commits-alone
//
// Without --mutant, both pass.

import { defineExtension, defineInvariant, defineMutant, defineProperty, type RecordAcknowledged } from 'samsa/sim'

const leaderCommitsAlone = defineMutant({
  name: 'leader-commits-alone',
  story: 'The leader acknowledges a write before its followers have it, so the next leader may lack it.',
  rules: { nextHighWatermark: ({ leaderEndOffset }) => leaderEndOffset },
})

const acknowledgedRecordsSurvive = defineInvariant({
  name: 'every record that was acknowledged with acks=all is there at the end',
  initial: (): RecordAcknowledged[] => [],
  on: {
    RecordAcknowledged(acknowledged, record) {
      // A single replica may lose what it has not flushed.
      if (record.acks === 'all' && record.replicationFactor > 1) acknowledged.push(record)
    },
    RunEnded(acknowledged, { partitions }) {
      let result: true | undefined
      for (const { topic, topicId, partition, offset, value } of acknowledged) {
        const log = partitions.find((each) => each.topicId === topicId && each.partition === partition)
        // Deletion, retention and compaction remove records on purpose.
        if (log?.leader === undefined || offset < log.startOffset || log.isCompacted) continue
        const stored = log.records.find((each) => each.offset === offset)
        if (stored === undefined || stored.value?.toString('hex') !== value?.toString('hex'))
          return `the record that was acknowledged at offset ${offset} of ${topic}-${partition} is lost`
        result = true
      }
      return result
    },
  },
})

const failoversLoseNothing = defineProperty({
  name: 'failovers-lose-nothing',
  statement: 'A record that was acknowledged with acks=all survives killed and isolated brokers.',
  guarantees: ['durability'],
  cluster: { brokers: 2, topics: ['payments'] },
  invariants: [acknowledgedRecordsSurvive],
  states: ['the ISR shrinks'],
  stepsMax: 12,
  start: ({ cluster }) => cluster.client('till').producer({ acks: 'all' }),
  commands: {
    async send(producer, { cluster, say }) {
      say('till sends a payment')
      await producer.send({ topic: 'payments', value: `paid at ${cluster.nowMs} ms` })
    },
    kill: (_, { cluster, pick, integer }) => cluster.kill(pick(cluster.brokers)!, integer(1, 8) * 1000),
    isolate: (_, { cluster, pick, integer }) => cluster.isolate(pick(cluster.brokers)!, integer(1, 8) * 1000),
    wait: (_, { cluster }) => cluster.sleep(3000),
  },
  afterStep(_, { cluster, reach }) {
    if (cluster.partition('payments').isr.length < 2) reach('the ISR shrinks')
  },
})

export default defineExtension({
  mutants: [leaderCommitsAlone],
  invariants: [acknowledgedRecordsSurvive],
  properties: [failoversLoseNothing],
})
