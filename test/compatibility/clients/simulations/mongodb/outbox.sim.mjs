export default {
  cluster: { topics: ['orders', 'placed'] },
  databases: { db: { kind: 'mongodb' } },
  processes: { shop: { file: 'outbox.cjs', env: { MONGODB_URL: 'mongodb://shop:secret@localhost:27017/shop' } } },
  inputs: { orders: 'orders.jsonl' },
  compare: true,
}
