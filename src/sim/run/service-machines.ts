/**
 * The machines of a plan's services and of their users, and the init system that starts a service again after every end.
 * What runs on them, and what must hold there, is in `services/`.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { Client } from '../../client/client.ts'
import { sleep } from '../../world/sleep.ts'
import type { SimNode } from '../devices/sim-node.ts'
import type { ServiceVictims } from '../faults/target.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { nobody } from '../loop/event-queue.ts'
import type { Rules } from '../mutants/rules.ts'
import type { PlannedService } from '../plan/plan.ts'
import { actorsOf, clientOptionsOf } from '../programs/client-options.ts'
import type { ClusterIndex, Machine, RunningService, Stage } from '../programs/program.ts'
import { serviceNamed } from '../programs/table.ts'
import type { RunContext, Site, Where } from './site.ts'

/** The name of the promise that a service handles every failure that it meets. */
export const SERVICES_DO_NOT_THROW = 'services do not throw'

/** Each kind has its own range of machine numbers, so that leaving one service out disturbs no other. */
const MACHINES_OF_KIND = 1000
const RESTART_MS = 500

interface Started {
  readonly planned: PlannedService
  readonly running: RunningService
  nextId: number
}

interface Placed {
  readonly node: SimNode
  readonly service: RunningService
  readonly runsService: boolean
}

export class ServiceMachines implements ServiceVictims {
  readonly #run: RunContext
  readonly #sites: readonly [Site, ...Site[]]
  readonly #rules: Rules
  readonly #started: Started[] = []
  readonly #placed = new Map<number, Placed>()
  #startUs = 0
  #isOver = false

  constructor(run: RunContext, sites: readonly [Site, ...Site[]], rules: Rules) {
    this.#run = run
    this.#sites = sites
    this.#rules = rules
  }

  /** Starts the services and their users; resolves when the users have ended. Undefined for a plan without services. */
  start(): Promise<unknown> | undefined {
    const { services } = this.#sites[0].plan
    if (services === undefined) return undefined
    this.#startUs = this.#run.machines.loop.nowUs
    return Promise.all(services.flatMap((planned) => this.#startService(planned)))
  }

  /** Lets each service judge what it left, then ends all their processes. */
  async finish(): Promise<void> {
    const judging = this.#started.map((started) => {
      return started.running.finish(this.#newLife(this.#place(started, `${started.planned.kind}-judge`, false)))
    })
    await Promise.all(judging)
    this.#isOver = true
    for (const { node } of this.#placed.values()) node.kill()
  }

  nameOf(node: number): string | undefined {
    return this.#placed.get(node)?.node.hostName
  }

  processOn(node: number): { kill(downMs: number): void } | undefined {
    const placed = this.#placed.get(node)
    return placed?.runsService === true ? { kill: (downMs) => this.#restart(placed, downMs) } : undefined
  }

  isAtSecondCluster(node: number): boolean {
    const placed = this.#placed.get(node)
    if (placed !== undefined) return placed.service.homeOf?.(placed.node.hostName) === 1
    return this.#sites[1]?.servers.some(({ id }) => id === node) ?? false
  }

  onEvent(site: Site, event: BrokerEvent): void {
    if (event.type !== 'BatchAppended') return
    const cluster: ClusterIndex = site === this.#sites[0] ? 0 : 1
    for (const { running } of this.#started) running.onAppended?.(cluster, event.partition, event.batch)
  }

  #startService(planned: PlannedService): readonly Promise<void>[] {
    const kind = serviceNamed(planned.kind)!
    const running = kind.start(this.#stageOf(planned))
    const started = { planned, running, nextId: MACHINES_OF_KIND * kind.slot }
    this.#started.push(started)
    const nodes = planned.nodes.map((name) => this.#place(started, name, true))
    for (const placed of nodes) this.#live(placed)
    return actorsOf(planned.operations).map((actor) => {
      const own = planned.operations.filter((operation) => operation.actor === actor)
      return running.act(this.#newLife(this.#place(started, actor, false)), own)
    })
  }

  #stageOf(planned: PlannedService): Stage {
    const run = this.#run
    const report = (kind: 'safety' | 'liveness') => (invariant: string, message: string, where?: Where) => {
      if (this.#sites.some((site) => site.isDamaged)) run.covered(`excused ${invariant}`)
      else run.violated(kind, invariant, message, where)
    }
    return {
      planned,
      rules: this.#rules,
      broken: report('safety'),
      late: report('liveness'),
      nowUs: () => run.machines.loop.nowUs,
      covered: (what) => run.covered(what),
    }
  }

  #place(started: Started, hostName: string, runsService: boolean): Placed {
    const node = this.#run.machines.addNode({ id: started.nextId++, hostName })
    const placed = { node, service: started.running, runsService }
    this.#placed.set(node.id, placed)
    return placed
  }

  #live(placed: Placed): void {
    const machine = this.#newLife(placed)
    const { name, world } = machine
    const threw = (error: unknown): void => {
      this.#run.violated('safety', SERVICES_DO_NOT_THROW, `${name}: ${error}`)
      if (error instanceof Error && error.stack !== undefined) this.#run.timeline?.add('verdict', error.stack)
    }
    if (world.incarnation > 1) machine.say('restarts')
    world.promises.whenSettled(
      placed.service.run(machine),
      () => world.alive && this.#restart(placed, RESTART_MS),
      (error) => world.alive && threw(error),
    )
  }

  #restart(placed: Placed, downMs: number): void {
    const { loop } = this.#run.machines
    if (placed.node.incarnation === undefined) return
    placed.node.kill()
    loop.scheduleAt(loop.nowUs + downMs * 1000, EventKind.harness, nobody, () => {
      if (!this.#isOver) this.#live(placed)
    })
  }

  #newLife({ node }: Placed): Machine {
    const { machines, timeline } = this.#run
    const world = node.startProcess()
    const name = node.hostName
    return {
      name,
      world,
      sleep: (ms) => sleep(world, ms),
      client: (cluster = 0, options = {}) => {
        const usual = clientOptionsOf(this.#sites[cluster]!.plan, name, node.id)
        return new Client(world, { ...usual, ...options }, this.#rules.client)
      },
      sleepUntil: (atMs) => sleep(world, Math.max(0, atMs - Math.floor((machines.loop.nowUs - this.#startUs) / 1000))),
      say: (what) => world.alive && timeline?.add(name, what),
    }
  }
}
