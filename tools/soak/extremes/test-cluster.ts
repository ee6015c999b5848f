/** Whole nodes on simulated machines, which report every crash, and every start or stop that does not finish. */

import { Broker } from '../../../src/broker/broker.ts'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import type { SimWorld } from '../../../src/sim/devices/sim-node.ts'
import { createSimulatedMachines, type SimulatedMachines } from '../../../src/sim/devices/simulated-machines.ts'
import type { Address } from '../../../src/world/network.ts'

export const CLUSTER_ID = 'c2ltdWxhdGVkLWNsdXN0ZQ'
const CLIENT_NODE = 100
/** Virtual time that a start or a stop may take. */
const RESTART_MS_MAX = 180_000

export type ListenerKind = 'broker' | 'controller'
export type Ending = 'stop' | 'kill' | 'powerLoss'

export function addressOf(node: number, listener: ListenerKind): Address {
  return { host: `node-${node}`, port: listener === 'broker' ? 9092 : 9093 }
}

export class TestCluster {
  readonly ids: readonly number[]
  readonly clientWorld: SimWorld
  /** The log lines of all nodes. */
  readonly lines: string[] = []
  readonly #machines: SimulatedMachines
  readonly #settings: Readonly<Record<string, string>>
  readonly #brokers = new Map<number, Broker>()
  readonly #worlds = new Map<number, SimWorld>()
  readonly #host = nodeHost()
  readonly #expectedErrors: RegExp[] = []
  #failure: Error | undefined

  /** Every node is a broker and a controller. */
  constructor(seed: number, nodes: number, settings: Readonly<Record<string, string>>) {
    this.ids = Array.from({ length: nodes }, (_, index) => index + 1)
    const voters = this.ids.map((id) => `${id}@node-${id}:9093`).join(',')
    this.#settings = { ...settings, 'controller.quorum.voters': voters }
    const ended = (node: number, cause: unknown): void => this.fail(`node ${node} ended: ${cause}`, cause)
    this.#machines = createSimulatedMachines({ seed, eventsPerInstantMax: 100_000, onHalt: ended, onNodeError: ended })
    for (const id of this.ids) this.#machines.addNode({ id, hostName: `node-${id}` })
    this.clientWorld = this.#machines.addNode({ id: CLIENT_NODE, hostName: 'client' }).startProcess()
  }

  get nowMs(): number {
    return this.#machines.loop.nowUs / 1000
  }

  broker(id: number): Broker {
    return this.#brokers.get(id)!
  }

  filesOf(id: number, directory: string): string[] {
    return this.#worlds
      .get(id)!
      .disk.list(directory)
      .map(({ name }) => name)
  }

  /** From now on, a logged error that matches is not a failure. */
  expectError(pattern: RegExp): void {
    this.#expectedErrors.push(pattern)
  }

  /** Makes the current or next `runUntil` throw. */
  fail(message: string, cause?: unknown): void {
    this.#failure ??= new Error(message, { cause })
  }

  /** Advances time until the condition holds. @throws if a node fails, or `what` has not happened after `withinMs`. */
  async runUntil(what: string, withinMs: number, holds: () => boolean): Promise<void> {
    const deadlineMs = this.nowMs + withinMs
    await this.#machines.loop.runUntil(
      () => this.#failure !== undefined || this.nowMs > deadlineMs || holds(),
      this.#host,
    )
    if (this.#failure !== undefined) throw this.#failure
    if (!holds()) throw new Error(`timed out waiting until ${what}`)
  }

  pass(ms: number): Promise<void> {
    const untilMs = this.nowMs + ms
    return this.runUntil('time has passed', Number.POSITIVE_INFINITY, () => this.nowMs >= untilMs)
  }

  /** Sets the wall clocks of all machines forward. */
  jump(ms: number): void {
    for (const node of this.#machines.nodes) node.clock.jump(ms)
  }

  start(ids: readonly number[]): Promise<void> {
    return this.#forAll(`nodes ${ids} have started`, ids, async (id) => {
      const world = this.#machines.node(id).startProcess()
      this.#worlds.set(id, world)
      const broker = await Broker.start(world, {
        listen: addressOf(id, 'broker'),
        controllerListen: addressOf(id, 'controller'),
        clusterId: CLUSTER_ID,
        settings: { ...this.#settings, 'node.id': String(id) },
        onLogLine: (level, message) => this.#log(id, level, message),
      })
      this.#brokers.set(id, broker)
    })
  }

  async end(ids: readonly number[], how: Ending): Promise<void> {
    if (how === 'stop') {
      await this.#forAll(`nodes ${ids} have left`, ids, (id) => this.broker(id).leave())
      await this.#forAll(`nodes ${ids} have stopped`, ids, (id) => this.broker(id).stop())
    }
    for (const id of ids) this.#machines.node(id)[how === 'powerLoss' ? 'powerLoss' : 'kill']()
  }

  #log(node: number, level: string, message: string): void {
    this.lines.push(`${Math.round(this.nowMs)} ms, node ${node}, ${level}: ${message.slice(0, 300)}`)
    if (level === 'error' && !this.#expectedErrors.some((pattern) => pattern.test(message)))
      this.fail(`node ${node} logged an error: ${message.slice(0, 300)}`)
  }

  #forAll(what: string, ids: readonly number[], act: (id: number) => Promise<void>): Promise<void> {
    let pending = ids.length
    this.#machines.loop.mark()
    for (const id of ids) {
      act(id).then(
        () => pending--,
        (error) => this.fail(`node ${id} failed before ${what}: ${error}`, error),
      )
    }
    return this.runUntil(what, RESTART_MS_MAX, () => pending === 0)
  }
}
