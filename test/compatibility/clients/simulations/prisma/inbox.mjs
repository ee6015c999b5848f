// Adds each payment to its account once. With BUG set to no-inbox, no-transaction or trusts-commit, it does not.
import { Kafka } from 'kafkajs'
import { PrismaClient } from './client.mjs'

const { BUG } = process.env
const prisma = new PrismaClient()

async function book(db, { id, euros }) {
  const { count } = await db.payment.createMany({ data: { id, accountId: 'shop' }, skipDuplicates: true })
  if (count === 1 || BUG === 'no-inbox')
    await db.account.update({ where: { id: 'shop' }, data: { balance: { increment: euros } } })
}

function paymentIn({ value }) {
  try {
    return JSON.parse(value)
  } catch {
    return undefined
  }
}

await prisma.$connect()
const consumer = new Kafka({ brokers: ['kafka:9092'] }).consumer({ groupId: 'accounts' })
consumer.on(consumer.events.CRASH, () => process.exit(1))
await consumer.subscribe({ topic: 'payments', fromBeginning: true })
await consumer.run({
  async eachMessage({ message }) {
    const payment = paymentIn(message)
    if (payment === undefined) return
    await (BUG === 'no-transaction' ? book(prisma, payment) : prisma.$transaction((tx) => book(tx, payment)))
    // Before 6.3, $transaction resolves if COMMIT fails with an error for which Prisma has no code.
    if (BUG !== 'trusts-commit') await prisma.payment.findUniqueOrThrow({ where: { id: payment.id } })
  },
})
