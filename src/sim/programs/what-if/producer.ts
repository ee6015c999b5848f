/**
 * The producing application of a `what-if` run, as Java's producer or librdkafka. It sends without waiting for earlier records,
 * and leaves retries to its client.
 */

import { Client } from '../../../client/client.ts'
import type { TransactionalProducer } from '../../../client/transactions/transactional-producer.ts'
import { clientOptionsOf } from '../client-options.ts'
import type { Machine, ProgramContext } from '../program.ts'
import { type Entry, RETRIES } from './ledger.ts'
import type { Load } from './load.ts'

/** Records that are sent at the same time share a batch, and all others have their own, as under a heavy load. */
const BATCHING = { lingerMs: 1, batchBytes: 500_000 }
const RETRY_MS = 500

export async function produce(machine: Machine, { plan, rules }: ProgramContext, load: Load): Promise<void> {
  const { retries, transactionTimeoutMs, acks, idempotent, maxInFlight, deliveryTimeoutMs } = plan.whatIf!.producer
  const topic = plan.topics[0]!.name
  const failures = new WeakMap<object, number>()
  const givesUp = (batch: object, error: string): boolean => {
    const count = (failures.get(batch) ?? 0) + 1
    failures.set(batch, count)
    if (count === 1 && retries > 0) machine.log(`${RETRIES}: ${error}`)
    return count > retries
  }
  const client = new Client(machine.world, clientOptionsOf(plan, machine.name, 0), { ...rules.client, givesUp })
  const limits = { maxInFlight, deliveryTimeoutMs, ...BATCHING }
  if (transactionTimeoutMs === undefined) {
    const producer = client.producer({ acks, idempotent, ...limits })
    const send = async (entry: Entry): Promise<void> => {
      const outcome = await producer.send(recordOf(topic, entry))
      if (outcome.kind === 'failed') load.failed(machine, entry, outcome.error)
      else load.acknowledged(machine, entry, outcome.offset)
    }
    for (;;) for (const entry of await load.take(machine)) void send(entry)
  }
  for (;;) {
    const transactionalId = load.transactionalIdOf(machine)
    const producer = client.transactionalProducer({ transactionalId, transactionTimeoutMs, ...limits })
    await transact(machine, producer, topic, load)
    producer.close()
    await machine.sleep(RETRY_MS)
  }
}

/** Returns when the producer cannot continue. */
async function transact(machine: Machine, producer: TransactionalProducer, topic: string, load: Load): Promise<void> {
  if ((await producer.init()).kind === 'failed') return
  for (;;) {
    const entries = await load.takeForTransaction(machine)
    if (producer.begin().kind === 'failed') return
    await Promise.all(entries.map((entry) => producer.send(recordOf(topic, entry))))
    await load.beforeCommit(machine)
    let outcome = await producer.commit()
    while (outcome.kind === 'failed' && outcome.recovery === 'retry') outcome = await producer.commit()
    if (outcome.kind === 'ok') {
      for (const entry of entries) load.acknowledged(machine, entry, undefined)
      continue
    }
    machine.log(`cannot commit its transaction: ${outcome.error}`)
    if (outcome.certainty === 'definite') load.uncommitted = entries
    else for (const entry of entries) load.failed(machine, entry, outcome.error)
    if (outcome.recovery === 'close' || (await producer.abort()).kind === 'failed') return
  }
}

function recordOf(topic: string, { id, partition }: Entry) {
  return { topic, partition, key: String(id), value: String(id) }
}
