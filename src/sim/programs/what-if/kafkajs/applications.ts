/**
 * The producing and the consuming application with kafkajs, as its documentation writes them. A process that cannot connect, or
 * whose consumer has stopped permanently, exits and is restarted.
 */

import type { Machine, ProgramContext } from '../../program.ts'
import { Handler } from '../handler.ts'
import { COMMITTED, type Entry, type Ledger } from '../ledger.ts'
import type { Load } from '../load.ts'
import { ModelledConsumer } from './consumer.ts'
import { Failure, failureIn } from './failures.ts'
import type { Kafkajs, KafkajsProducer } from './kafkajs.ts'
import { ModelledProducer } from './producer.ts'

export const modelledKafkajs: Kafkajs = {
  producer: (machine, plan, transactionalId) => new ModelledProducer(machine, plan, transactionalId),
  consumer: (machine, plan) => new ModelledConsumer(machine, plan),
}

const RETRY_MS = 500

/** It sends without waiting. After an error in a transaction it replaces the producer. */
export async function produceWithKafkajs(kafkajs: Kafkajs, machine: Machine, { plan }: ProgramContext, load: Load) {
  if (plan.whatIf!.producer.transactionTimeoutMs === undefined) {
    const producer = kafkajs.producer(machine, plan, undefined)
    if ((await causeOf(producer.connect())) !== undefined) return
    for (;;) for (const call of callsOf(await load.take(machine))) void send(machine, producer, call, load)
  }
  for (;;) {
    const producer = kafkajs.producer(machine, plan, load.transactionalIdOf(machine))
    const cause = await causeOf(transact(machine, producer, load))
    machine.log(`cannot commit its transaction: ${cause}`)
    void causeOf(producer.disconnect())
    await machine.sleep(RETRY_MS)
  }
}

async function send(machine: Machine, producer: KafkajsProducer, call: readonly Entry[], load: Load): Promise<void> {
  try {
    const offset = await producer.send(call[0]!.partition, valuesOf(call))
    for (const [at, entry] of call.entries())
      load.acknowledged(machine, entry, offset === undefined ? offset : offset + at)
  } catch (error) {
    for (const entry of call) load.failed(machine, entry, failureIn(error).message)
  }
}

/** Rejects at the first failure. The next producer aborts what this one has left open. */
async function transact(machine: Machine, producer: KafkajsProducer, load: Load): Promise<void> {
  await producer.connect()
  for (;;) {
    const entries = await load.takeForTransaction(machine)
    await producer.begin()
    const sends = callsOf(entries).map((call) => producer.send(call[0]!.partition, valuesOf(call)))
    await Promise.allSettled(sends)
    await Promise.all(sends)
    await load.beforeCommit(machine)
    const cause = await causeOf(producer.commit())
    for (const entry of entries)
      if (cause === undefined) load.acknowledged(machine, entry, undefined)
      else load.failed(machine, entry, cause)
    if (cause !== undefined) throw new Failure('GIVEN_UP', cause)
  }
}

/** Each record has a call of its own, except those of a backlog. The calls for one partition follow each other. */
function callsOf(entries: readonly Entry[]): readonly (readonly Entry[])[] {
  const keyOf = ({ id, workMs, partition }: Entry) => (workMs === undefined ? id : `backlog of ${partition}`)
  return [
    ...Map.groupBy(
      entries.toSorted((a, b) => a.partition - b.partition),
      keyOf,
    ).values(),
  ]
}

function valuesOf(call: readonly Entry[]): readonly string[] {
  return call.map(({ id }) => String(id))
}

/** With `autoCommit=false` it commits after each record. On SIGTERM it disconnects. */
export async function consumeWithKafkajs(kafkajs: Kafkajs, machine: Machine, context: ProgramContext, ledger: Ledger) {
  const { plan } = context
  const nameOf = (partition: number): string => `${plan.topics[0]!.name}-${partition}`
  const consumer = kafkajs.consumer(machine, plan)
  let assigned: readonly number[] = []
  const handler = new Handler(machine, context, ledger, () => assigned)
  const running = consumer.run({
    async eachMessage(record) {
      await handler.handle(record)
      if (plan.whatIf!.consumer.commits === 'after-poll')
        await consumer.commitOffsets(record.partition, record.offset + 1)
    },
    onJoin(partitions) {
      assigned = partitions
      ledger.owned.set(machine.name, partitions.length)
      if (partitions.length > 0) machine.log(`is assigned ${partitions.map(nameOf).join(' and ')}`)
    },
    onCommit: (partition, offset) => machine.log(`${COMMITTED} offset ${offset} of ${nameOf(partition)}`),
    onCrash: (cause, restarts) =>
      machine.log(
        `crashes while it has ${assigned.map(nameOf).join(' and ') || 'no partition'}, and ${restarts ? 'starts again' : 'exits'}: ${cause}`,
      ),
  })
  let isStopping = false
  const stopped = machine.serve().then(() => {
    isStopping = true
    return causeOf(consumer.disconnect())
  })
  await Promise.race([stopped, causeOf(running).then(() => (isStopping ? stopped : undefined))])
}

/** Resolves to the cause if the call fails. */
function causeOf(call: Promise<void>): Promise<string | undefined> {
  return call.then(
    () => undefined,
    (error: unknown) => failureIn(error).message,
  )
}
