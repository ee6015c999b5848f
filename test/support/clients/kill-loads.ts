/**
 * Producers that go on while their brokers are killed again and again: each sends records of its own to every partition of a
 * topic in turn, idempotently and with acks=all, and keeps account of what was acknowledged to it, and where.
 *
 * A value begins with the id of its record, that of its producer first and a number that rises last; there is a key for each
 * producer and partition. What was given up by a client may be there or not.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Client } from '../../../src/client/client.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { apacheKafka, isInstalled } from '../processes/commands.ts'
import { kafkaJs, rdKafka, told } from '../processes/npm-clients.ts'
import { Acknowledgements } from './acknowledgements.ts'

export interface Target {
  /** `HOST:PORT`, with commas between several. */
  readonly bootstrap: string
  readonly topic: string
  readonly partitions: number
  /** How long the clients wait for one answer, in ms. Default: as they have it. */
  readonly requestTimeoutMs?: number
}

/** Where a record was acknowledged, as far as the client tells. */
export interface Place {
  readonly partition?: number
  readonly offset?: number
}

export interface Load {
  /** By the ids of the records. */
  readonly acknowledged: ReadonlyMap<string, Place>
  /** When they came; undefined of a client that tells only at the end. */
  readonly times: Acknowledgements | undefined
  /** Ends when everything sent is settled; what should not have happened, in words. */
  end(): Promise<readonly string[]>
}

export type LoadName = 'kafkajs' | 'librdkafka' | 'kcat' | 'samsa' | 'java'

const starters: Readonly<Record<LoadName, ((target: Target) => Promise<Load>) | undefined>> = {
  kafkajs: kafkaJs === undefined ? undefined : startKafkaJs,
  librdkafka: rdKafka === undefined ? undefined : startLibrdkafka,
  kcat: isInstalled('kcat') ? startKcat : undefined,
  samsa: startSamsa,
  java: apacheKafka === undefined ? undefined : startJava,
}

/** The loads that start quickly. The first two are other people's, from npm. */
export const loadNames: readonly LoadName[] = ['kafkajs', 'librdkafka', 'kcat', 'samsa']

/** What can be started here. */
export const loadsHere = loadNames.filter((name) => starters[name] !== undefined)

/** Those that go on when a broker is paused, and a request to it is not answered in time. */
export const loadsThatOutliveTimeouts = loadsHere.filter((name) => name !== 'kcat' || !kcatGivesUp())

/** librdkafka before 2.3 ends an idempotent producer after a timeout of whose request nothing was appended (its pull request 4438). */
function kcatGivesUp(): boolean {
  const [, major, minor] = /librdkafka (\d+)\.(\d+)/.exec(spawnSync('kcat', ['-V'], { encoding: 'utf8' }).stdout) ?? []
  return Number(major) < 2 || (Number(major) === 2 && Number(minor) < 3)
}

/** @throws where the client is not on this machine. */
export function startLoad(name: LoadName, target: Target): Promise<Load> {
  const starter = starters[name]
  if (starter === undefined) throw new Error(`${name} is not on this machine`)
  return starter(target)
}

/** How many records a producer with many under way may have so. */
const UNDER_WAY_MAX = 400
/** As many records as that, every so often. */
const TICK = { records: 20, ms: 10 } as const
/** Longer than any start takes, on however busy a machine. */
const DELIVERY_TIMEOUT_MS = 600_000
const filling = '.'.repeat(80)

const recordOf = (id: string): Buffer => Buffer.from(`${id} ${filling}`)
const keyOf = (producer: LoadName, partition: number): Buffer => Buffer.from(`${producer}-${partition}`)

/** Addresses as samsa's own client takes them. */
export function addressesOf(bootstrap: string): { readonly host: string; readonly port: number }[] {
  return bootstrap.split(',').map((address) => {
    const [host, port] = address.split(':') as [string, string]
    return { host, port: Number(port) }
  })
}

/** Producers of kafkajs, each with partitions of its own. */
const KAFKAJS_PRODUCERS_MAX = 10

/**
 * Each producer sends one record at a time, to one partition: several sends at once lose records by a bug of kafkajs (its
 * issue 1005), and so does one send to partitions of several brokers. When one of these fails, the others have answered,
 * and partitions that they took over are left out of the retry; their sequences are then given to later records.
 */
async function startKafkaJs({ bootstrap, topic, partitions, requestTimeoutMs }: Target): Promise<Load> {
  const retry = { retries: 1_000_000, initialRetryTime: 20, maxRetryTime: 100 }
  const timeout = requestTimeoutMs === undefined ? {} : { requestTimeout: requestTimeoutMs }
  const brokers = bootstrap.split(',')
  const kafka = new kafkaJs!.Kafka({ clientId: 'kafkajs', brokers, retry, logLevel: 0, ...timeout })
  const acknowledged = new Map<string, Place>()
  const times = new Acknowledgements(partitions)
  const wrong: string[] = []
  const isOver = { value: false }
  let count = 0
  const run = async (first: number, step: number): Promise<void> => {
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1, retry })
    await producer.connect()
    for (let partition = first; !isOver.value; partition = partition + step < partitions ? partition + step : first) {
      const id = `kafkajs-${count++}`
      try {
        const messages = [{ partition, key: keyOf('kafkajs', partition), value: recordOf(id) }]
        const [answer] = await producer.send({ topic, acks: -1, messages })
        acknowledged.set(id, { partition, offset: Number(answer!.baseOffset) })
        times.note(partition)
      } catch (error) {
        // What is sent after it would take its sequence.
        wrong.push(`kafkajs gave up: ${error}`)
        break
      }
      await pause(TICK.ms)
    }
    await producer.disconnect()
  }
  const producers = Math.min(partitions, KAFKAJS_PRODUCERS_MAX)
  const running = Promise.all(Array.from({ length: producers }, (_, first) => run(first, producers)))
  const end = async (): Promise<readonly string[]> => {
    isOver.value = true
    await running
    return wrong
  }
  return { acknowledged, times, end }
}

/** node-rdkafka: up to five batches of a partition under way. */
async function startLibrdkafka({ bootstrap, topic, partitions, requestTimeoutMs }: Target): Promise<Load> {
  const producer = new rdKafka!.Producer(
    {
      ...(requestTimeoutMs === undefined ? {} : { 'socket.timeout.ms': requestTimeoutMs }),
      'metadata.broker.list': bootstrap,
      'client.id': 'librdkafka',
      'enable.idempotence': true,
      dr_cb: true,
      'linger.ms': 5,
      'reconnect.backoff.ms': 20,
      'reconnect.backoff.max.ms': 100,
    },
    {
      ...(requestTimeoutMs === undefined ? {} : { 'request.timeout.ms': requestTimeoutMs }),
      'message.timeout.ms': DELIVERY_TIMEOUT_MS,
    },
  )
  const acknowledged = new Map<string, Place>()
  const times = new Acknowledgements(partitions)
  const wrong: string[] = []
  let underWay = 0
  producer.on('event.error', (error) => {
    if (error.isFatal === true) wrong.push(`librdkafka: ${error.message}`)
  })
  producer.on('delivery-report', (error, { partition, offset, opaque }) => {
    underWay--
    if (error === null || error === undefined) {
      // Of a batch that it sent twice it may learn only that the broker has it.
      acknowledged.set(String(opaque), offset < 0 ? { partition } : { partition, offset })
      times.note(partition)
    } else wrong.push(`librdkafka gave up: ${error.message}`)
  })
  await told((done) => producer.connect({ timeout: DELIVERY_TIMEOUT_MS }, done))
  producer.setPollInterval(TICK.ms)
  const stop = ticking((number) => {
    if (underWay >= UNDER_WAY_MAX) return false
    const id = `librdkafka-${number}`
    const partition = number % partitions
    producer.produce(topic, partition, recordOf(id), keyOf('librdkafka', partition), null, id)
    underWay++
    return true
  })
  const end = async (): Promise<readonly string[]> => {
    stop()
    await told((done) => producer.flush(DELIVERY_TIMEOUT_MS, done))
    // Reports come with the next poll.
    while (underWay > 0) await pause(TICK.ms)
    // node-rdkafka polls without a lock, and frees the client in another thread.
    producer.setPollInterval(0)
    await told((done) => producer.disconnect(done))
    return wrong
  }
  return { acknowledged, times, end }
}

/** kcat is librdkafka as a process: that it ends well says that everything it was given was acknowledged. */
async function startKcat({ bootstrap, topic, partitions, requestTimeoutMs }: Target): Promise<Load> {
  const settings = ['enable.idempotence=true', `message.timeout.ms=${DELIVERY_TIMEOUT_MS}`, 'linger.ms=5']
  const backoff = ['reconnect.backoff.ms=20', 'reconnect.backoff.max.ms=100', 'sticky.partitioning.linger.ms=0']
  // When so many are under way it reads no more.
  const bound = `queue.buffering.max.messages=${UNDER_WAY_MAX}`
  const timeouts = ['socket.timeout.ms', 'request.timeout.ms'].map((name) => `${name}=${requestTimeoutMs}`)
  const all = [...settings, ...backoff, bound, ...(requestTimeoutMs === undefined ? [] : timeouts)]
  const args = ['-b', bootstrap, '-P', '-E', '-K', ':', '-t', topic, ...all.flatMap((set) => ['-X', set])]
  const child = spawn('kcat', args, { stdio: ['pipe', 'ignore', 'pipe'] })
  const said: string[] = []
  child.stderr.on('data', (chunk: Buffer) => said.push(chunk.toString()))
  // One that has ended is reported with its status.
  child.stdin.on('error', () => undefined)
  const ended = once(child, 'close').then(([code]) => code as number | null)
  const stopChild = endedWithUs(child)
  const sent: string[] = []
  const stop = ticking((number) => {
    if (child.stdin.writableLength > 0) return false
    sent.push(`kcat-${number}`)
    child.stdin.write(`${keyOf('kcat', number % partitions)}:${recordOf(`kcat-${number}`)}\n`)
    return true
  })
  const acknowledged = new Map<string, Place>()
  const end = async (): Promise<readonly string[]> => {
    stop()
    child.stdin.end()
    const code = await ended
    stopChild()
    if (code !== 0) return [`kcat ended with ${code}:\n${said.join('').split('\n').slice(-5).join('\n')}`]
    for (const id of sent) acknowledged.set(id, {})
    return []
  }
  return { acknowledged, times: undefined, end }
}

/** Java's producer at its defaults, as a process. Resolves when it has its first acknowledgement. */
async function startJava({ bootstrap, topic, partitions }: Target): Promise<Load> {
  const source = fileURLToPath(new URL('../../compatibility/programs/ProduceLines.java', import.meta.url))
  const child = spawn(apacheKafka!, ['run', source, bootstrap, topic], { stdio: ['pipe', 'pipe', 'ignore'] })
  const ended = once(child, 'close')
  const stopChild = endedWithUs(child)
  const acknowledged = new Map<string, Place>()
  const times = new Acknowledgements(partitions)
  const wrong: string[] = []
  let underWay = 0
  const lines = createInterface(child.stdout).on('line', (line) => {
    const [, id, partition, offset] = /^(java-\d+) (?:(\d+) (-?\d+)$|failed)/.exec(line) ?? []
    if (id === undefined) return
    underWay--
    if (partition === undefined) return void wrong.push(line)
    acknowledged.set(id, { partition: Number(partition), offset: Number(offset) })
    times.note(Number(partition))
  })
  const stop = ticking((number) => {
    if (underWay >= UNDER_WAY_MAX) return false
    underWay++
    child.stdin.write(`${number % partitions} ${keyOf('java', number % partitions)} java-${number}\n`)
    return true
  })
  await Promise.race([once(lines, 'line'), ended])
  const end = async (): Promise<readonly string[]> => {
    stop()
    child.stdin.end()
    const [code] = await ended
    stopChild()
    return code === 0 && underWay === 0
      ? wrong
      : [...wrong, `Java ended with ${code} and ${underWay} records unsettled`]
  }
  return { acknowledged, times, end }
}

/** Our own client, many batches under way. */
async function startSamsa({ bootstrap, topic, partitions, requestTimeoutMs }: Target): Promise<Load> {
  const world = createRealWorld({
    directory: 'memory',
    onHalt: (reason) => {
      throw reason
    },
  })
  const backoff = { reconnectBackoffMs: 20, reconnectBackoffMaxMs: 100, retryBackoffMs: 20, retryBackoffMaxMs: 100 }
  const timeout = requestTimeoutMs === undefined ? {} : { requestTimeoutMs }
  const client = new Client(world, { bootstrap: addressesOf(bootstrap), clientId: 'samsa', ...backoff, ...timeout })
  const producer = client.producer({ deliveryTimeoutMs: DELIVERY_TIMEOUT_MS })
  const acknowledged = new Map<string, Place>()
  const times = new Acknowledgements(partitions)
  const wrong: string[] = []
  let underWay = 0
  const send = async (id: string, partition: number): Promise<void> => {
    const outcome = await producer.send({ topic, partition, key: keyOf('samsa', partition), value: recordOf(id) })
    underWay--
    if (outcome.kind === 'failed') wrong.push(`samsa gave up: ${outcome.message}`)
    else {
      acknowledged.set(id, { partition, offset: outcome.offset! })
      times.note(partition)
    }
  }
  const stop = ticking((number) => {
    if (underWay >= UNDER_WAY_MAX) return false
    underWay++
    void send(`samsa-${number}`, number % partitions)
    return true
  })
  const end = async (): Promise<readonly string[]> => {
    stop()
    await producer.flush()
    while (underWay > 0) await pause(TICK.ms)
    client.close()
    world.close()
    return wrong
  }
  return { acknowledged, times, end }
}

/** Calls `send` with 0, 1, 2 and so on, a few at a time, until it says that it is enough for now; gives back the stop. */
function ticking(send: (number: number) => boolean): () => void {
  let number = 0
  const timer = setInterval(() => {
    for (let count = 0; count < TICK.records && send(number); count++) number++
  }, TICK.ms)
  return () => clearInterval(timer)
}

/** A child that does not outlive this process; gives back what lifts that. */
function endedWithUs(child: ChildProcess): () => void {
  const onExit = (): void => void child.kill('SIGKILL')
  process.on('exit', onExit)
  return () => void process.off('exit', onExit)
}
