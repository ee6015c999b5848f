import { DataSource, EntitySchema } from 'typeorm'

const Order = new EntitySchema({
  name: 'orders',
  columns: {
    token: { type: 'uuid', primary: true, generated: 'uuid' },
    id: { type: 'text', unique: true },
    state: { type: 'enum', enum: ['new', 'paid'], default: 'new' },
    at: { type: 'timestamptz', default: () => 'CURRENT_TIMESTAMP(6)' },
  },
})

export async function open(url) {
  const source = await new DataSource({ type: 'postgres', url, entities: [Order], synchronize: true }).initialize()
  return (id) => source.transaction((manager) => manager.upsert(Order, { id }, ['id']))
}
