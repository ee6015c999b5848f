/** A few whole brokers on simulated machines, each a controller too, and a client: for tests of what replicas do together. */

import { Broker, type BrokerOptions } from '../../../src/broker/broker.ts'
import type { Partition } from '../../../src/broker/replication/partition.ts'
import { correctRules, type Rules } from '../../../src/broker/rules.ts'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { Client } from '../../../src/client/client.ts'
import type { ClientOptions } from '../../../src/client/options.ts'
import type { Api } from '../../../src/protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import type { DiskProfile } from '../../../src/sim/devices/sim-disk/disk-profile.ts'
import type { SimWorld } from '../../../src/sim/devices/sim-node.ts'
import { createSimulatedMachines, type SimulatedMachines } from '../../../src/sim/devices/simulated-machines.ts'
import type { ClientSecurity } from '../../../src/wire/client-security.ts'
import { Peers } from '../../../src/wire/peers.ts'
import type { TraceEvent } from '../../../src/world/trace.ts'

/** The id of the clients' machine. */
export const CLIENT = 10
const hostOf = (id: number): string => `node-${id}`

export interface BrokerClusterOptions {
  /** Default 3. */
  readonly brokers?: number
  readonly seed?: number
  readonly clusterId?: string
  readonly settings?: Readonly<Record<string, string>>
  /** Those of one broker. */
  readonly settingsOf?: (id: number) => Readonly<Record<string, string>>
  readonly diskOf?: (id: number) => Partial<DiskProfile>
  readonly rules?: Rules
  readonly counters?: boolean
  /** Default: true. */
  readonly checksState?: boolean
  readonly scramUsers?: BrokerOptions['scramUsers']
  /** For `client` and `ask`. */
  readonly security?: ClientSecurity
}

/** Sessions end soon, so that a test need not wait for a lost broker. */
const QUICK = {
  'broker.heartbeat.interval.ms': '100',
  'broker.session.timeout.ms': '1000',
  'controller.quorum.election.timeout.ms': '200',
  'controller.quorum.fetch.timeout.ms': '500',
  'replica.lag.time.max.ms': '2000',
}

export class BrokerCluster {
  readonly machines: SimulatedMachines
  readonly lines: string[] = []
  readonly events: { readonly node: number; readonly event: TraceEvent }[] = []
  readonly #options: BrokerClusterOptions
  readonly #brokers = new Map<number, Broker>()
  readonly #clientWorld: SimWorld
  readonly client: Client
  readonly #peers: Peers
  readonly #host = nodeHost()

  /** No node runs yet. */
  constructor(options: BrokerClusterOptions) {
    this.#options = options
    this.machines = createSimulatedMachines({
      seed: options.seed ?? 1,
      eventsPerInstantMax: 100_000,
      onTrace: (node, _life, event) => this.events.push({ node, event }),
      onHalt: (node, reason) => this.lines.push(`${node} halted: ${reason.message}`),
    })
    const { checksState = true } = options
    for (const id of this.ids)
      this.machines.addNode({ id, hostName: hostOf(id), disk: options.diskOf?.(id) ?? {}, checksState })
    this.#clientWorld = this.machines.addNode({ id: CLIENT, hostName: 'client' }).startProcess()
    const { security = {} } = options
    this.#peers = new Peers({ security, world: this.#clientWorld, clientId: 'test', setupTimeoutMs: 1000 })
    const bootstrap = this.ids.map((id) => ({ host: hostOf(id), port: 9092 }))
    this.client = new Client(this.#clientWorld, { bootstrap, clientId: 'test', security })
  }

  static async start(options: BrokerClusterOptions = {}): Promise<BrokerCluster> {
    const cluster = new BrokerCluster(options)
    await cluster.run(Promise.all(cluster.ids.map((id) => cluster.launch(id, true))))
    return cluster
  }

  get ids(): number[] {
    return Array.from({ length: this.#options.brokers ?? 3 }, (_, index) => index + 1)
  }

  get clientWorld(): SimWorld {
    return this.#clientWorld
  }

  /** Another client on the clients' machine. */
  clientNamed(clientId: string, options: Partial<ClientOptions> = {}): Client {
    const bootstrap = this.ids.map((id) => ({ host: hostOf(id), port: 9092 }))
    return new Client(this.#clientWorld, { bootstrap, clientId, ...options })
  }

  broker(id: number): Broker {
    return this.#brokers.get(id)!
  }

  /** Lets time run until the promise settles. */
  async run<T>(promise: Promise<T>): Promise<T> {
    let settled = false
    const settle = (): void => {
      settled = true
    }
    promise.then(settle, settle)
    const outcome = await this.machines.loop.runUntil(() => settled, this.#host)
    if (outcome === 'idle' && !settled) throw new Error('nothing is left to happen, and the promise is pending')
    return promise
  }

  /** Lets time run until that holds; fails when it does not within so many ms. */
  async until(what: string, holds: () => boolean, withinMs = 20_000): Promise<void> {
    const { loop } = this.machines
    const limitUs = loop.nowUs + withinMs * 1000
    await loop.runUntil(() => holds() || loop.nowUs > limitUs, this.#host)
    if (!holds()) throw new Error(`not within ${withinMs} ms: ${what}\n${this.lines.slice(-20).join('\n')}`)
  }

  async pass(ms: number): Promise<void> {
    const { loop } = this.machines
    const untilUs = loop.nowUs + ms * 1000
    await loop.runUntil(() => loop.nowUs >= untilUs, this.#host)
  }

  end(id: number, how: 'kill' | 'powerLoss'): void {
    const node = this.machines.node(id)
    if (how === 'kill') node.kill()
    else node.powerLoss()
    this.#brokers.delete(id)
  }

  async restart(...ids: readonly number[]): Promise<void> {
    await this.run(Promise.all(ids.map((id) => this.launch(id))))
  }

  /** The partition of a topic as a broker has it. */
  partition(id: number, topic = 'orders', index = 0): Partition | undefined {
    return this.broker(id)?.partitions.get(topic, index)
  }

  /** Asks a broker, at the newest version, and lets time run until it has answered. */
  ask<Request extends Message, Response extends Message>(
    id: number,
    api: Api<Request, Response>,
    body: Encodable<Request>,
    port = 9092,
  ): Promise<Decoded<Response>> {
    const { promises } = this.#clientWorld
    return this.run(
      new Promise((resolve, reject) => {
        this.#peers.request(
          { host: hostOf(id), port },
          api,
          () => body,
          30_000,
          (error, response) => {
            promises.mark()
            if (response === undefined) reject(error)
            else resolve(response)
          },
        )
      }),
    )
  }

  async create(
    topic: string,
    replicationFactor: number,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const [outcome] = await this.run(
      this.client.createTopics([{ name: topic, numPartitions: 1, replicationFactor, configs }]),
    )
    if (outcome?.kind !== 'created') throw new Error(`not created: ${JSON.stringify(outcome)}`)
    await this.until(`${topic} is everywhere`, () =>
      this.ids.every((id) => this.broker(id)?.image.topic(topic) !== undefined),
    )
  }

  /** Starts a node without letting time run. */
  async launch(id: number, isNewNode = false): Promise<void> {
    const world = this.machines.node(id).startProcess()
    this.machines.loop.mark()
    const voters = this.ids.map((voter) => `${voter}@${hostOf(voter)}:9093`).join(',')
    const settings = { 'node.id': String(id), 'controller.quorum.voters': voters, ...QUICK, ...this.#options.settings }
    Object.assign(settings, this.#options.settingsOf?.(id))
    const broker = await Broker.start(world, {
      listen: { host: hostOf(id), port: 9092 },
      controllerListen: { host: hostOf(id), port: 9093 },
      clusterId: this.#options.clusterId ?? 'c2ltdWxhdGVkLWNsdXN0ZQ',
      settings,
      rules: this.#options.rules ?? correctRules,
      isNewNode,
      scramUsers: this.#options.scramUsers ?? [],
      counters: this.#options.counters ?? false,
      onLogLine: (level, message) => this.lines.push(`${id} ${level} ${message}`),
    })
    this.#brokers.set(id, broker)
  }
}
