/**
 * What one producer or consumer of kafkajs knows of the cluster: its brokers, the leaders of one topic, and how to find a
 * coordinator. It asks a connected broker for metadata, and fails if any partition lacks a leader.
 * Source: `cluster/index.js` and `cluster/brokerPool.js` of 2.2.4.
 */

import { apis } from '../../../../protocol/apis.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import type { Address } from '../../../../world/network.ts'
import { drawBelow } from '../../../../world/random.ts'
import type { Plan } from '../../../plan/plan.ts'
import { bootstrapOf } from '../../../plan/topology.ts'
import { clientOptionsOf } from '../../client-options.ts'
import type { Machine } from '../../program.ts'
import { Broker, type BrokerSettings } from './broker.ts'
import { check, Failure, failureIn, onlyAfter, type Retry, retryOf, shared } from './failures.ts'

export class Cluster {
  readonly topic: string
  readonly retry: Retry
  /** The first pause of a retry loop. */
  readonly backoffMs: number
  readonly connect = shared(() => this.#connect())
  readonly refresh = shared(() => this.#refresh())
  readonly refreshIfOld = shared(async () => {
    if (this.#machine.world.clock.monotonicUs() > this.#expiresUs) await this.#refresh()
  })
  /** By partition. */
  leaders: readonly number[] = []
  /** The broker that the metadata name as the controller. */
  controller = -1
  readonly #machine: Machine
  readonly #bootstrap: readonly Address[]
  readonly #settings: BrokerSettings
  readonly #maxAgeMs: number
  readonly #brokers = new Map<number, Broker>()
  #seed: Broker | undefined
  #seeds = 0
  #expiresUs = -1

  constructor(machine: Machine, plan: Plan, { retries, maxInFlight }: { retries: number; maxInFlight: number }) {
    const options = clientOptionsOf(plan, machine.name, 0)
    const { requestTimeoutMs = 30_000, socketConnectionSetupTimeoutMs: connectionTimeoutMs = 1000 } = options
    const { retryBackoffMs = 300, retryBackoffMaxMs = 30_000, metadataMaxAgeMs = 300_000 } = options
    this.topic = plan.topics[0]!.name
    this.retry = retryOf(machine, { retries, initialMs: retryBackoffMs, maxMs: retryBackoffMaxMs })
    this.backoffMs = retryBackoffMs
    this.#machine = machine
    this.#bootstrap = bootstrapOf(plan)
    this.#settings = { requestTimeoutMs, connectionTimeoutMs, maxInFlight }
    this.#maxAgeMs = metadataMaxAgeMs
  }

  get nodes(): readonly number[] {
    return [...this.#brokers.keys()].sort((a, b) => a - b)
  }

  get isConnected(): boolean {
    return [this.#seed, ...this.#brokers.values()].some((broker) => broker?.isConnected)
  }

  async disconnect(): Promise<void> {
    await this.#seed?.disconnect()
    await Promise.all([...this.#brokers.values()].map((broker) => broker.disconnect()))
    this.#brokers.clear()
    this.#expiresUs = -1
  }

  /** Forgets a broker that has closed its connection. */
  forget({ host }: Failure): void {
    const [node, broker] = [...this.#brokers].find(([, { address }]) => address.host === host) ?? []
    if (node === undefined) return
    this.#brokers.delete(node)
    this.#expiresUs = -1
    if (this.#seed === broker) this.#seed = this.#brokers.get(this.#shuffledNodes()[0]!)
  }

  /** Returns a broker that is connected. */
  async broker(node: number): Promise<Broker> {
    try {
      return await this.#connected(node)
    } catch (error) {
      if (failureIn(error).is('UNKNOWN_BROKER', 'LOCK_TIMED_OUT', 'REFUSED', 'DISCONNECTED')) await this.refresh()
      throw error
    }
  }

  coordinator(key: string, keyType: number): Promise<{ readonly node: number; readonly broker: Broker }> {
    return this.retry(
      async () => {
        const node = await this.#coordinatorOf(key, keyType)
        return { node, broker: await this.broker(node) }
      },
      async (failure) => {
        if (failure.is('UNKNOWN_BROKER')) await this.refresh()
        return failure.is('UNKNOWN_BROKER', 'REFUSED') ? failure : 'stop'
      },
    )
  }

  async #coordinatorOf(key: string, keyType: number): Promise<number> {
    if (this.#brokers.size === 0) throw new Failure('UNKNOWN_BROKER')
    for (const node of this.#shuffledNodes()) {
      const broker = await this.#connected(node)
      const ask = async (): Promise<number> => {
        const response = await broker.call(apis.findCoordinator, { key, keyType })
        check(response.errorCode)
        return response.nodeId
      }
      const found = await this.retry(ask, onlyAfter(errorCode.COORDINATOR_NOT_AVAILABLE)).catch(failureIn)
      if (typeof found === 'number') return found
    }
    throw new Failure('GIVEN_UP', 'COORDINATOR_NOT_AVAILABLE')
  }

  async #connect(): Promise<void> {
    if (this.isConnected) return
    if (this.#seed === undefined) await this.#nextSeed()
    await this.retry(
      () => this.#seed!.connect(),
      async (failure) => {
        if (failure.is('REFUSED', 'DISCONNECTED')) await this.#nextSeed()
        return failure.isRetriable ? failure : 'stop'
      },
    )
  }

  async #nextSeed(): Promise<void> {
    await this.#seed?.disconnect()
    const address = this.#bootstrap[this.#seeds++ % this.#bootstrap.length]!
    this.#seed = new Broker(this.#machine, address, this.#settings, true)
  }

  async #refresh(): Promise<void> {
    const asked = await this.#anyBroker()
    const seed = this.#seed
    await this.retry(async () => {
      const response = await asked.call(apis.metadata, { topics: [{ name: this.topic }] })
      const { errorCode: code, partitions } = response.topics[0]!
      check(code, ...partitions.map((partition) => partition.errorCode))
      this.leaders = partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex).map(({ leaderId }) => leaderId)
      this.controller = response.controllerId
      this.#expiresUs = this.#machine.world.clock.monotonicUs() + this.#maxAgeMs * 1000
      for (const { nodeId, host, port } of response.brokers.filter((each) => !this.#brokers.has(each.nodeId))) {
        const isSeed = seed?.address.host === host
        this.#brokers.set(nodeId, isSeed ? seed : new Broker(this.#machine, { host, port }, this.#settings, false))
      }
      const gone = [...this.#brokers].filter(([node]) => !response.brokers.some(({ nodeId }) => nodeId === node))
      await Promise.all(gone.map(([node, broker]) => broker.disconnect().then(() => this.#brokers.delete(node))))
    }, onlyAfter(errorCode.LEADER_NOT_AVAILABLE))
  }

  async #anyBroker(): Promise<Broker> {
    const nodes = this.#shuffledNodes()
    const open = nodes.map((node) => this.#brokers.get(node)!).find(({ isConnected }) => isConnected)
    if (open !== undefined) return open
    for (const node of nodes) {
      const broker = await this.#connected(node).catch(failureIn)
      if (broker instanceof Broker) return broker
    }
    await this.#connect()
    return this.#seed!
  }

  async #connected(node: number): Promise<Broker> {
    const broker = this.#brokers.get(node)
    if (broker === undefined) throw new Failure('UNKNOWN_BROKER')
    if (!broker.isConnected) await this.retry(() => broker.connect(), onlyAfter('CLOSED', 'TIMED_OUT'))
    return broker
  }

  #shuffledNodes(): readonly number[] {
    const left = [...this.nodes]
    return Array.from(
      { length: left.length },
      () => left.splice(drawBelow(this.#machine.world.random, left.length), 1)[0]!,
    )
  }
}
