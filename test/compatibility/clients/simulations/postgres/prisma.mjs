import { PrismaPg } from '@prisma/adapter-pg'
import { PrismaClient } from './generated/client.mts'

export { schema } from './schema.mjs'

export function open(connectionString) {
  const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString }) })
  return (id) => prisma.$transaction((tx) => tx.orders.createManyAndReturn({ data: [{ id }], skipDuplicates: true }))
}
