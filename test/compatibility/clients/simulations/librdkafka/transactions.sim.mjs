export default {
  cluster: { topics: ['invoices'] },
  processes: { billing: { file: 'transactions.cjs', count: 2 } },
  inputs: { orders: 'orders.jsonl' },
  compare: { expect: 'exactly-once', ignore: ['repeated input', 'undecodable input'] },
}
