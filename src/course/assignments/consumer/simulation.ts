/** The shop, the bank and the student's service as a simulation. Each simulated process evaluates this file again. */

import type { Kafka, logCreator } from 'kafkajs'
import type { Bank } from '../../../../course/types.d.ts'
import type { ProcessContext, Simulation } from '../../../testing/simulated/definition.ts'
import { audit, type Books, isInvalid, REJECTED, type Setup } from './books.ts'

export interface Service {
  start(kafka: Kafka, bank: Bank): unknown
}

const TOPIC = 'orders'
const TIMED_OUT = 'the bank did not respond in time'
/** This many records are there before the service starts. */
const BACKLOG = 6

export function simulationOf(setup: Setup, load: () => Promise<Service>): Simulation<Books> {
  return {
    cluster: {
      brokers: 1,
      topics: { [TOPIC]: { partitions: 2 }, [REJECTED]: { partitions: 1 } },
      settings: { 'offsets.topic.num.partitions': '1', 'group.initial.rebalance.delay.ms': '500' },
    },
    outside: () => ({ calls: [] }),
    processes: {
      shop: { main: (context) => sell(setup, context) },
      billing: {
        count: setup.instances,
        restart: 'always',
        async main(context) {
          const { Kafka } = await import('kafkajs')
          const { name: clientId, bootstrap: brokers, outside } = context
          const service = await load()
          await service.start(new Kafka({ clientId, brokers, logCreator: errorsInto(outside) }), bankOf(setup, context))
        },
      },
    },
    always: { charges: ({ outside }) => audit(setup, outside).wrong === undefined },
    eventually: {
      payments: ({ outside }) => audit(setup, outside).unpaid.length === 0,
      [REJECTED]: ({ records, outside }) => {
        const found = new Set(
          records(REJECTED).map(({ value }) => (value === null ? null : Buffer.from(value).toString('latin1'))),
        )
        const invalid = setup.records.filter(isInvalid)
        outside.misfiled = [...invalid, ...found].find((value) => found.has(value) !== invalid.includes(value))
        return outside.misfiled === undefined
      },
    },
    settleMs: 100_000,
  }
}

async function sell({ records }: Setup, { producer }: ProcessContext<Books>): Promise<void> {
  for (const [index, each] of records.entries()) {
    if (index >= BACKLOG) await new Promise((resolve) => setTimeout(resolve, 250))
    await producer.send(
      TOPIC,
      isInvalid(each)
        ? { key: 'A', value: each === null ? null : Buffer.from(each, 'latin1') }
        : { key: each.customer, value: JSON.stringify(each) },
    )
  }
}

function bankOf({ timeouts }: Setup, { name: who, outside: { calls }, effect }: ProcessContext<Books>): Bank {
  return {
    async charge(given) {
      const charge = { ...given }
      const timesOut = await effect('charge', () => {
        const timeout = timeouts[calls.length + 1]
        const isRepeated =
          charge.key !== undefined && calls.some((call) => call.isCharged && call.charge.key === charge.key)
        calls.push({
          who,
          wallMs: Date.now(),
          charge,
          isCharged: !isRepeated && timeout !== 'before',
          timesOut: timeout !== undefined,
        })
        return timeout !== undefined
      })
      if (timesOut) throw new Error(TIMED_OUT)
    },
  }
}

function errorsInto(books: Books): logCreator {
  return () =>
    ({ log: { error } }) => {
      if (error instanceof Error && error.message !== TIMED_OUT) books.error = error
    }
}
