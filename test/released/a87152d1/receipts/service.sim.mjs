import { defineSimulation } from 'samsa/sim'

// The manual is in node_modules/samsa/docs/testing/simulating-applications.md.
export default defineSimulation({
  cluster: { topics: [ 'orders', 'receipts' ] },
  processes: {
    service: {
      file: 'receipts.mjs',
      env: { KAFKA_BOOTSTRAP_SERVERS: 'localhost:9092' },
    },
  },
  // samsa feeds each sample to a topic, a route such as 'POST service/orders', or a table such as 'INSERT db.outbox'.
  inputs: { orders: 'orders.jsonl' },
  // A run with faults must leave the same records, rows, keys and requests as one without.
  compare: true,
})
