/**
 * Three nodes that are brokers and controllers, in this process, on real sockets and files. Unlike `startCluster`, it
 * reads no file itself, starts the nodes one by one, and tolerates a node that refuses to start.
 */

import { join } from 'node:path'
import { Broker } from '../../../src/broker/broker.ts'
import { clusterDefaults } from '../../../src/cluster/brokers/cluster-defaults.ts'
import { createRealWorld, type RealWorld } from '../../../src/real/world.ts'
import { AssertionFailed } from '../../../src/world/assert.ts'
import { messageOf } from '../../../src/world/message-of.ts'
import type { Network } from '../../../src/world/network.ts'
import { Patience } from './patience.ts'

export const HOST = '127.0.0.1'
export const IDS: readonly number[] = [1, 2, 3]
const CLUSTER_ID = 'samsa-damaged-replicaA'
const NEVER_MS = 2 ** 31 - 1

const SETTINGS = {
  ...clusterDefaults(IDS.length),
  'auto.create.topics.enable': false,
  'auto.leader.rebalance.enable': false,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  // Short waits. If a busy machine exceeds one, there is an election or a node is fenced, which must be safe.
  'broker.heartbeat.interval.ms': 100,
  'broker.session.timeout.ms': 1000,
  'controller.quorum.election.timeout.ms': 100,
  'controller.quorum.election.backoff.max.ms': 100,
  'controller.quorum.fetch.timeout.ms': 600,
  'replica.fetch.backoff.ms': 50,
  'replica.fetch.wait.max.ms': 100,
  'replica.lag.time.max.ms': 2000,
  'log.cleaner.backoff.ms': 200,
  // Small files, and metadata that depends on a snapshot.
  'log.index.interval.bytes': 400,
  'log.index.size.max.bytes': 4096,
  'log.cleaner.dedupe.buffer.size': 1 << 20,
  'log.segment.delete.delay.ms': 0,
  'internal.disk.reserve.bytes': 4096,
  'internal.metadata.log.segment.bytes': 4096,
  'metadata.log.max.record.bytes.between.snapshots': 4096,
  'metadata.max.retention.bytes': 16_384,
  'metadata.max.idle.interval.ms': 0,
  // Nothing expires, and the checkpoints of a killed node are those of its last clean stop.
  'log.retention.ms': -1,
  'offsets.retention.minutes': NEVER_MS,
  'transaction.max.timeout.ms': NEVER_MS,
  'initial.broker.registration.timeout.ms': NEVER_MS,
  'log.flush.offset.checkpoint.interval.ms': NEVER_MS,
  'replica.high.watermark.checkpoint.interval.ms': NEVER_MS,
}

export interface NodesOptions {
  /** It has one directory for each node, named by its id. */
  readonly folder: string
  /** The three ports of the brokers, and then those of the controllers. */
  readonly ports: readonly number[]
  readonly isNew: boolean
  readonly onLine: (line: string) => void
}

/** A node that ended by itself. */
export interface Exit {
  readonly id: number
  readonly wasReady: boolean
  readonly message: string
}

/** Counts the kills by what they have interrupted. */
export interface Interruptions {
  starts: number
  repairs: number
}

/** These log lines only time and count the kills. No verdict depends on them. */
const REPAIR_LINE = /^(\S+) is (copied again|in service again)/

interface Life {
  readonly world: RealWorld
  /** The partitions that it is copying again. */
  readonly repairs: Set<string>
  broker?: Broker
}

export class Nodes {
  readonly exits: Exit[] = []
  /** Failed assertions and uncaught errors. */
  readonly crashes: string[] = []
  readonly interruptions: Interruptions = { starts: 0, repairs: 0 }
  readonly #options: NodesOptions
  readonly #lives = new Map<number, Life>()

  constructor(options: NodesOptions) {
    this.#options = options
    process.on('uncaughtException', this.#crash)
  }

  /** The nodes that are starting or ready. */
  get running(): number[] {
    return IDS.filter((id) => this.#lives.has(id))
  }

  get ready(): number[] {
    return IDS.filter((id) => this.#lives.get(id)?.broker !== undefined)
  }

  get isRepairing(): boolean {
    return [...this.#lives.values()].some(({ repairs }) => repairs.size > 0)
  }

  directoryOf(id: number): string {
    return join(this.#options.folder, String(id))
  }

  /** Begins the start of a node. */
  start(id: number): void {
    const { ports, isNew, onLine } = this.#options
    const world = createRealWorld({ directory: this.directoryOf(id), onHalt: (error) => this.#exit(id, life, error) })
    const life: Life = { world, repairs: new Set() }
    this.#lives.set(id, life)
    const voters = IDS.map((each) => `${each}@${HOST}:${ports[IDS.length + each - 1]}`).join(',')
    const settings = Object.entries({ ...SETTINGS, 'node.id': id, 'controller.quorum.voters': voters })
    onLine(`node ${id} starts`)
    Broker.start(
      { ...world, network: confined(world.network, ports) },
      {
        listen: { host: HOST, port: ports[id - 1]! },
        clusterId: CLUSTER_ID,
        isNewNode: isNew,
        settings: Object.fromEntries(settings.map(([name, value]) => [name, String(value)])),
        onLogLine: (level, message) => {
          const [, partition = '', state] = REPAIR_LINE.exec(message) ?? []
          if (state === 'copied again') life.repairs.add(partition)
          else life.repairs.delete(partition)
          onLine(`node ${id} ${level} ${message}`)
        },
      },
    ).then(
      (broker) => {
        life.broker = broker
      },
      (error) => this.#exit(id, life, error),
    )
  }

  /** Ends the nodes as the death of their processes would. */
  kill(ids: readonly number[]): void {
    for (const id of ids) {
      this.#lives.get(id)?.world.close()
      this.#lives.delete(id)
    }
  }

  /** Kills a node unless it has ended by itself, and counts what that interrupts. */
  interrupt(id: number): void {
    if (!this.#lives.has(id)) return
    if (!this.ready.includes(id)) this.interruptions.starts++
    if (this.isRepairing) this.interruptions.repairs++
    this.#options.onLine(`node ${id} is killed`)
    this.kill([id])
  }

  /** Stops the nodes together, and kills those that are not ready or take too long. Returns whether all stops were clean. */
  async stop(ids: readonly number[], withinMs: number): Promise<boolean> {
    const lives = ids.flatMap((id) => (this.ready.includes(id) ? [{ id, life: this.#lives.get(id)! }] : []))
    const patience = new Patience(withinMs)
    let isClean = lives.length === ids.length
    for (const step of ['leave', 'stop'] as const) {
      const done = new Set<number>()
      for (const { id, life } of lives) {
        life.broker![step]().then(
          () => done.add(id),
          (error) => this.#exit(id, life, error),
        )
      }
      await patience.until(() => lives.every(({ id }) => done.has(id) || !this.#lives.has(id)))
      isClean &&= done.size === lives.length
    }
    this.kill(ids)
    return isClean
  }

  close(): void {
    this.kill(IDS)
    process.off('uncaughtException', this.#crash)
  }

  #exit(id: number, life: Life, error: unknown): void {
    if (this.#lives.get(id) !== life) return
    this.#options.onLine(`node ${id} exits: ${messageOf(error)}`)
    if (isBug(error)) this.crashes.push(`node ${id}: ${firstLines(error)}`)
    this.exits.push({ id, wasReady: life.broker !== undefined, message: messageOf(error) })
    this.kill([id])
  }

  /** An uncaught error does not tell which node threw it, so all of them end. */
  readonly #crash = (error: unknown): void => {
    this.#options.onLine(`uncaught: ${error instanceof Error ? error.stack : error}`)
    this.crashes.push(firstLines(error))
    this.kill(IDS)
  }
}

/** Keeps a node from connecting to an address that it has read from a damaged file. */
function confined(network: Network, ports: readonly number[]): Network {
  const connect: Network['connect'] = (address, ...rest) => {
    if (address.host === HOST && ports.includes(address.port)) return network.connect(address, ...rest)
    throw new RangeError(`a node tried to connect to ${address.host}:${address.port}, which is not in the cluster`)
  }
  return new Proxy(network, {
    get(target, name) {
      const member: unknown = name === 'connect' ? connect : Reflect.get(target, name)
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
}

function isBug(error: unknown): boolean {
  if (error instanceof AssertionFailed || error instanceof TypeError || error instanceof RangeError) return true
  return error instanceof Error && error.cause instanceof AssertionFailed
}

function firstLines(error: unknown): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
  return text.split(/\n\s*/).slice(0, 3).join(' ')
}
