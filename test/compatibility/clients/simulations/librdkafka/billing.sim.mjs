/** Simulates `CLIENT.cjs` without a written check. */
export default {
  cluster: { topics: ['invoices'] },
  http: { 'bank.example': () => new Response() },
  processes: { billing: { file: `${process.env.CLIENT ?? 'confluent'}.cjs` } },
  inputs: { orders: 'orders.jsonl' },
  compare: true,
  settleMs: 60_000,
}
