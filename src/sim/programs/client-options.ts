/**
 * The clients of a run: one machine, one life and one client for each actor of the workload, plus one that sets up and
 * reads everything at the end.
 */

import { Client } from '../../client/client.ts'
import type { ClientOptions } from '../../client/options.ts'
import type { ClientRules } from '../../client/rules.ts'
import type { History } from '../../workloads/history/history.ts'
import type { ActorSession, PlannedOperation, TransactionWriter } from '../../workloads/workload.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import type { Plan } from '../plan/plan.ts'
import { bootstrapOf, NODE_ID_MAX } from '../plan/topology.ts'

/** Numbers of the clients' machines begin here. */
export const FIRST_CLIENT_NODE = NODE_ID_MAX + 1

/** Names of actors in the order in which the plan first mentions them. */
export function actorsOf(operations: readonly PlannedOperation[]): readonly string[] {
  return [...new Set(operations.map(({ actor }) => actor))]
}

/** Processes of the history that run at a time: the actors, one that sets up, and one that reads at the end. */
export function concurrencyOf(actors: readonly string[]): number {
  return actors.length + 2
}

/** The actor whose process of the history it is; undefined for the other two. */
export function actorOf(process: number, actors: readonly string[]): string | undefined {
  return actors[process % concurrencyOf(actors)]
}

/** The options of a simulated client of the plan's cluster. Clients in different slots begin at different brokers. */
export function clientOptionsOf(plan: Plan, name: string, slot: number): ClientOptions {
  const bootstrap = bootstrapOf(plan)
  const first = slot % bootstrap.length
  return {
    bootstrap: [...bootstrap.slice(first), ...bootstrap.slice(0, first)],
    clientId: name,
    requestTimeoutMs: 5000,
    socketConnectionSetupTimeoutMs: 3000,
    defaultApiTimeoutMs: 30_000,
    // What is created and deleted is the plan's to say.
    allowAutoCreateTopics: false,
  }
}

export class Clients {
  readonly #machines: SimulatedMachines
  readonly #plan: Plan
  readonly #rules: ClientRules
  readonly #transactions: TransactionWriter
  readonly #names = new Map<number, string>()
  #open: Client[] = []

  constructor(machines: SimulatedMachines, plan: Plan, transactions: TransactionWriter, rules: ClientRules) {
    this.#rules = rules
    this.#machines = machines
    this.#plan = plan
    this.#transactions = transactions
  }

  /** The name of the client on a machine. */
  nameOf(node: number): string | undefined {
    return this.#names.get(node)
  }

  /** A new machine with a client on it. `slot` is the actor's number, and its process in the history. */
  session(name: string, slot: number, history: History): ActorSession {
    const id = FIRST_CLIENT_NODE + slot
    const node = this.#machines.addNode({ id, hostName: name })
    const world = node.startProcess()
    this.#names.set(id, name)
    const connect = () => new Client(world, clientOptionsOf(this.#plan, name, slot), this.#rules)
    const client = connect()
    this.#open.push(client)
    const { topics, producers } = this.#plan
    return {
      world,
      client,
      connect,
      history,
      process: slot,
      topics,
      startUs: world.clock.monotonicUs(),
      transactions: this.#transactions,
      ...(producers === undefined ? {} : { producerOptions: producers }),
    }
  }

  closeAll(): void {
    for (const client of this.#open) client.close()
    this.#open = []
  }
}
