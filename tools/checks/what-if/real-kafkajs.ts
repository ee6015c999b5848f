/**
 * The real kafkajs in a `what-if` run, in place of its model. It runs in the sandbox of the service tester, and gets the user's
 * options from the plan's origin, so its defaults are its own.
 */

import { createRequire } from 'node:module'
import type * as Library from 'kafkajs'
import { Incarnation } from '../../../src/service-tests/simulated/run/incarnation.ts'
import { installSandboxes } from '../../../src/service-tests/simulated/sandbox/install.ts'
import { OwnFiles } from '../../../src/service-tests/simulated/sandbox/own-files.ts'
import type { Plan } from '../../../src/sim/plan/plan.ts'
import { bootstrapOf } from '../../../src/sim/plan/topology.ts'
import { GROUP } from '../../../src/sim/plan/what-if.ts'
import type { Machine, Program } from '../../../src/sim/programs/program.ts'
import { Failure } from '../../../src/sim/programs/what-if/kafkajs/failures.ts'
import type { Kafkajs, KafkajsConsumer, KafkajsProducer } from '../../../src/sim/programs/what-if/kafkajs/kafkajs.ts'
import { RunningWhatIf, whatIfProgram } from '../../../src/sim/programs/what-if/what-if.ts'
import type { WhatIfSetup } from '../../../src/what-if/options.ts'

// In a test environment, kafkajs has shorter retries.
delete process.env['NODE_ENV']
installSandboxes()
const { Kafka, Partitioners, logLevel }: typeof Library = createRequire(import.meta.url)('kafkajs')

const kafkajs: Kafkajs = { producer, consumer }

/** Takes the place of the built-in program. The plan must have an origin. */
export const withRealKafkajs: Program = { ...whatIfProgram, start: (context) => new RunningWhatIf(context, kafkajs) }

function producer(machine: Machine, plan: Plan, transactionalId: string | undefined): KafkajsProducer {
  const { kafka, options, call } = open(machine, plan, 'producer')
  const { acks = -1, ...config } = options
  const own = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config, transactionalId })
  const topic = plan.topics[0]!.name
  let transaction: Library.Transaction | undefined
  return {
    connect: () => call(() => own.connect()),
    disconnect: () => call(() => own.disconnect()),
    send: (partition, values) =>
      call(async () => {
        const messages = values.map((value) => ({ partition, key: value, value }))
        const [result] = await (transaction ?? own).send({ topic, acks, messages })
        return result && Number(result.baseOffset)
      }),
    begin: () =>
      call(async () => {
        transaction = await own.transaction()
      }),
    commit: () => call(() => transaction!.commit()),
  }
}

function consumer(machine: Machine, plan: Plan): KafkajsConsumer {
  const { kafka, options, call } = open(machine, plan, 'consumer')
  const { autoCommit = true, fromBeginning = false, ...config } = options
  const own = kafka.consumer({ groupId: GROUP, ...config })
  const topic = plan.topics[0]!.name
  /** The handler gives kafkajs its own errors back. */
  const unwrapped = (error: Error) => Promise.reject(error.cause ?? error)
  return {
    run: (listener) =>
      call(async () => {
        const { promise: stopped, resolve } = Promise.withResolvers<void>()
        own.on(own.events.GROUP_JOIN, ({ payload }) => listener.onJoin(payload.memberAssignment[topic] ?? []))
        own.on(own.events.COMMIT_OFFSETS, ({ payload }) => {
          for (const { partition, offset } of payload.topics[0]!.partitions)
            listener.onCommit(partition, Number(offset))
        })
        own.on(own.events.CRASH, ({ payload }) => {
          listener.onCrash(payload.error.message, payload.restart)
          if (!payload.restart) resolve()
        })
        await own.connect()
        await own.subscribe({ topic, fromBeginning })
        await own.run({
          autoCommit,
          eachMessage: ({ partition, message: { offset, value } }) =>
            listener.eachMessage({ topic, partition, offset: Number(offset), value }).catch(unwrapped),
        })
        await stopped
      }),
    commitOffsets: (partition, offset) => call(() => own.commitOffsets([{ topic, partition, offset: String(offset) }])),
    disconnect: () => call(() => own.disconnect()),
  }
}

function open(machine: Machine, plan: Plan, part: 'producer' | 'consumer') {
  const given = Object.entries((plan.whatIf!.origin!.setup as WhatIfSetup)[part] ?? {})
  const parsed = given
    .filter(([name]) => name !== 'transactionalId')
    .map(([name, value]) => [name, JSON.parse(String(value))])
  const { requestTimeout, connectionTimeout, 'retry.retries': retries, ...options } = Object.fromEntries(parsed)
  const retry = retries === undefined ? {} : { retry: { retries } }
  // A stall is tried with frequent refreshes, whatever the user has set.
  const metadataMaxAge = plan.clients!.find(({ actor }) => actor === machine.name)!.timeouts!.metadataMaxAgeMs
  const sandbox = sandboxOf(machine)
  const kafka = new Kafka({
    clientId: machine.name,
    brokers: bootstrapOf(plan).map(({ host, port }) => `${host}:${port}`),
    logLevel: logLevel.NOTHING,
    requestTimeout,
    connectionTimeout,
    ...retry,
  })
  const call = <T>(work: () => Promise<T>): Promise<T> =>
    new Promise((resolve, reject) => {
      const fail = (cause: Error) => reject(Object.assign(new Failure('GIVEN_UP', cause.message), { cause }))
      sandbox.enter(() => void work().then(resolve, fail))
    })
  return { kafka, options: { ...options, ...retry, metadataMaxAge }, call }
}

function sandboxOf(machine: Machine): Incarnation {
  const nothing = () => undefined
  const refuse = (what: string): never => {
    throw new Error(`${what} cannot be simulated`)
  }
  const sandbox = new Incarnation({
    machine,
    network: {
      connect: ({ host, port }, owner) => machine.world.network.connect({ host, port }, owner),
      listen: () => refuse('a server'),
      addressOf: () => '127.0.0.1',
      openCall: nothing,
    },
    files: new OwnFiles(),
    threads: { callbackOrder: undefined, noteUse: nothing, noteHiddenError: nothing },
    refuse,
    warn: nothing,
    print: nothing,
    onHandledError: nothing,
    onEnter: nothing,
    onExit: ({ detail }) => {
      machine.log(`exits after an uncaught error: ${detail}`)
      return 500
    },
  })
  sandbox.hold(machine, true)
  return sandbox
}
