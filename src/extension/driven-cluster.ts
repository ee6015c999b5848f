/** The cluster that a user's property drives: the machines of a simulated run, with faults on demand. It validates every argument. */

import { Client } from '../client/client.ts'
import type { PartitionLog } from '../sim/model/nodes/node.ts'
import type { Rules } from '../sim/mutants/rules.ts'
import { nodesIn } from '../sim/plan/topology.ts'
import { CheckFailed } from '../sim/programs/check-failed.ts'
import { clientOptionsOf } from '../sim/programs/client-options.ts'
import { allReady } from '../sim/run/phases/boot.ts'
import { poll, SECOND_US, sleepUntil } from '../sim/run/phases/deadlines.ts'
import type { Run } from '../sim/run/run.ts'
import type { Server } from '../sim/run/server.ts'
import { shown } from '../world/problem.ts'
import type { VirtualCluster } from './extension.ts'
import { partitionState } from './stored-records.ts'

/** Above the ids of the nodes and of the run's own clients. */
const FIRST_CLIENT_ID = 200
const CLIENTS_MAX = 100
const MS_MAX = 120_000
const RECOVERY_US = 60 * SECOND_US

export class DrivenCluster {
  /** What the property gets. */
  readonly view: VirtualCluster
  readonly #run: Run
  readonly #rules: Rules
  readonly #tell: (text: string) => void
  readonly #brokers: readonly number[]
  readonly #clients = new Map<string, { readonly id: number; readonly client: Client }>()
  /** Until when each machine is isolated, so that a client that is created later cannot reach it either. */
  readonly #isolatedUntilUs = new Map<number, number>()

  /** `tell` receives a line for each fault. */
  constructor(run: Run, rules: Rules, tell: (text: string) => void) {
    const { loop } = run.machines
    this.#run = run
    this.#rules = rules
    this.#tell = tell
    this.#brokers = nodesIn(run.plan, 'broker')
    this.view = {
      brokers: [...this.#brokers],
      get nowMs() {
        return Math.floor(loop.nowUs / 1000)
      },
      client: (name) => this.#client(name),
      sleep: (ms) => sleepUntil(loop, this.#after(ms)),
      partition: (topic, index = 0) => this.#partition(topic, index),
      kill: (broker, downMs) => this.#crash(broker, 'process-kill', downMs),
      cutPower: (broker, downMs) => this.#crash(broker, 'power-loss', downMs),
      pause: (machine, ms) => run.machines.node(this.#struck(machine, `is paused for ${ms} ms`)).pause(this.#after(ms)),
      isolate: (machine, ms) => this.#isolate(this.#struck(machine, `is isolated for ${ms} ms`), this.#after(ms)),
      disconnect: (machine) =>
        void run.machines.network.resetConnections({ from: this.#struck(machine, 'loses its connections') }),
    }
  }

  /** What a story calls a machine. */
  nameOf(id: number): string {
    if (this.#brokers.includes(id)) return `broker ${id}`
    return id === this.#brokers.length + 1 ? 'the controller' : this.#run.machines.node(id).hostName
  }

  /** Ends all faults, and waits for the brokers and their replicas. @throws {CheckFailed} if they do not recover */
  async heal(): Promise<void> {
    const { machines, servers } = this.#run
    this.#isolatedUntilUs.clear()
    machines.network.heal({})
    for (const { id } of machines.nodes) machines.loop.resumeNode(id)
    for (const { process } of servers) process.start()
    await allReady(this.#run, servers, 'although all faults have ended')
    await this.settle()
  }

  /** Waits until every partition has all its replicas in sync. @throws {CheckFailed} */
  async settle(): Promise<void> {
    const { machines, sites } = this.#run
    const { model } = sites[0]
    const unsettled = () => [...model.metadata.partitions].find(([key]) => !isSettled(model.logs.get(key)))?.[1]
    if (await poll(machines.loop, RECOVERY_US, () => unsettled() === undefined)) return
    const { topicId, index } = unsettled()!
    const problem = `has no leader or a replica out of sync, after ${RECOVERY_US / SECOND_US} s without faults`
    throw new CheckFailed('the cluster recovers', `${model.topicNames.get(topicId)}-${index} ${problem}`)
  }

  #client(name: string): Client {
    const known = this.#clients.get(name)
    if (known !== undefined) return known.client
    const { machines, plan } = this.#run
    if (
      typeof name !== 'string' ||
      !/^[\w.-]{1,60}$/.test(name) ||
      machines.nodes.some(({ hostName }) => hostName === name)
    )
      throw new TypeError(`a client needs a name of its own, such as "producer-1", not ${shown(name)}`)
    const count = this.#clients.size
    if (count === CLIENTS_MAX) throw new TypeError(`a case can have at most ${CLIENTS_MAX} clients`)
    const id = FIRST_CLIENT_ID + count
    const world = machines.addNode({ id, hostName: name }).startProcess()
    const client = new Client(world, clientOptionsOf(plan, name, count), this.#rules.client)
    this.#clients.set(name, { id, client })
    for (const [other, untilUs] of this.#isolatedUntilUs)
      if (untilUs > machines.loop.nowUs) machines.network.partition(id, other, 'both', untilUs)
    return client
  }

  #partition(topic: string, index: number) {
    const { model } = this.#run.sites[0]
    const log = model.logOf(topic, index)
    const state = log && partitionState(log, model)
    if (state === undefined)
      throw new TypeError(`the cluster has no partition ${shown(index)} of the topic ${shown(topic)}`)
    return state
  }

  #crash(broker: number, how: 'process-kill' | 'power-loss', downMs: number): void {
    this.#after(downMs)
    const { process } = this.#server(broker)
    if (process.state === 'down' && how === 'process-kill') return
    this.#tell(`broker ${broker} ${how === 'power-loss' ? 'loses power' : 'is killed'}, and is down for ${downMs} ms`)
    process.crash(how, downMs, this.#run.machines.loop.events)
  }

  #isolate(id: number, untilUs: number): void {
    const { nodes, network } = this.#run.machines
    this.#isolatedUntilUs.set(id, Math.max(untilUs, this.#isolatedUntilUs.get(id) ?? 0))
    for (const other of nodes) if (other.id !== id) network.partition(id, other.id, 'both', untilUs)
  }

  /** Tells a fault, and returns the id of its machine. */
  #struck(machine: number | string, what: string): number {
    const id = typeof machine === 'string' ? this.#clients.get(machine)?.id : this.#server(machine).id
    if (id === undefined) throw new TypeError(`no client is called ${shown(machine)}; cluster.client creates one`)
    this.#tell(`${this.nameOf(id)} ${what}`)
    return id
  }

  #server(broker: number): Server {
    if (this.#brokers.includes(broker)) return this.#run.servers[broker - 1]!
    throw new TypeError(`a broker must be one of ${this.#brokers.join(', ')}, not ${shown(broker)}`)
  }

  /** The virtual time after `ms`. */
  #after(ms: number): number {
    if (Number.isInteger(ms) && ms >= 0 && ms <= MS_MAX) return this.#run.machines.loop.nowUs + ms * 1000
    throw new TypeError(`a time must be a whole number of milliseconds from 0 to ${MS_MAX}, not ${shown(ms)}`)
  }
}

function isSettled(log: PartitionLog | undefined): boolean {
  if (log?.partition === undefined) return false
  const { leader, leaderEpoch, replicas, isr } = log.partition
  const hasEpoch = (id: number) => log.replicaAt(id)?.leaderEpoch === leaderEpoch && log.replicaAt(id)?.role !== 'none'
  return leader >= 0 && isr.length === replicas.length && replicas.every(hasEpoch)
}
