/** The simulated machines of a case, the simulator's model of them, and the passing of time. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { nodeHost } from '../../campaign/node-host.ts'
import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { SimulatedMachines } from '../../sim/devices/simulated-machines.ts'
import type { AnyInvariant } from '../../sim/invariants/invariant.ts'
import { EventKind } from '../../sim/loop/event-kinds.ts'
import { nobody } from '../../sim/loop/event-queue.ts'
import { UndisturbedClock } from '../../sim/model/clock.ts'
import { ModelState } from '../../sim/model/model.ts'
import { DiskError } from '../../world/disk.ts'
import { enforce } from '../harness/invariants.ts'
import { isNotable } from '../harness/narration.ts'
import type { Context } from '../harness/property.ts'
import { brokerIdsOf, FETCH_WAIT_MS, type Setup, settingsOf, sizesOf } from './setup.ts'

export const CONTROLLER = 9
export const DISK_BYTES = 1_000_000
const SYNC_US = 400
/** These brokers have little else to do, so the invariants of progress allow them little more than one fetch instead of a second. */
const SLACK_US = (FETCH_WAIT_MS + 10) * 1000
const host = nodeHost()

export class Stage {
  readonly machines: SimulatedMachines
  readonly model: ModelState
  readonly clock = new UndisturbedClock(() => this.nowUs)
  readonly setup: Setup
  readonly context: Context
  /** The follower of each corrupt batch that is not reported yet. The model knows only of damage on a node's own disk. */
  readonly misled: number[] = []
  readonly #failures: unknown[] = []

  constructor(setup: Setup, context: Context, invariants: readonly AnyInvariant[]) {
    this.setup = setup
    this.context = context
    this.machines = new SimulatedMachines({
      seed: setup.seed,
      sizes: sizesOf(setup),
      eventsMax: 50_000,
      eventsPerInstantMax: 1000,
      onNodeError: (_, error) => this.#failures.push(error),
      onTrace: (node, _, event) => this.#observe(() => this.#trace(node, event as BrokerEvent)),
      onHalt: (node, reason) => {
        const isDiskError = reason instanceof DiskError && reason.code === 'IO'
        this.#observe(() => this.model.apply({ type: 'ProcessHalted', node, message: String(reason), isDiskError }))
      },
    })
    this.machines.loop.onDisturbance = (disturbance) => this.clock.apply(disturbance)
    this.model = new ModelState({
      nodes: [...brokerIdsOf(setup), CONTROLLER].map((id) => this.#addMachine(id)),
      isCluster: true,
      nowUs: () => this.nowUs,
      clock: this.clock,
      latencyUs: 200,
      sizes: this.machines.sizes,
      onExcused: () => undefined,
    })
    for (const node of this.model.nodes) Object.assign(node, { slackUs: SLACK_US })
    enforce(this.model, invariants, {
      context,
      nameOf: (node) =>
        node === CONTROLLER ? 'the controller' : node <= setup.brokers ? `broker ${node}` : 'the client',
      disks: this.machines.nodes.map(({ disk }) => disk),
      shows: (line, type) => line.partition !== METADATA_PARTITION && (type === 'BatchAppended' || isNotable(line)),
    })
  }

  get nowUs(): number {
    return this.machines.loop.nowUs
  }

  after(delayUs: number, act: () => void): void {
    this.machines.loop.scheduleAt(this.nowUs + delayUs, EventKind.harness, nobody, act)
  }

  /** Lets this much time pass, or less if `isDone` holds after an event. Throws the first failure. */
  async pass(ms: number, isDone = () => false): Promise<void> {
    let isOver = false
    this.after(ms * 1000, () => {
      isOver = true
    })
    await this.machines.loop.runUntil(() => isOver || this.#failures.length > 0 || isDone(), host)
    if (this.#failures.length > 0) throw this.#failures[0]
  }

  /** An error of the model must not be thrown into the broker, where it could reject a promise that nobody awaits. */
  #observe(apply: () => void): void {
    try {
      apply()
    } catch (error) {
      this.#failures.push(error)
    }
  }

  #trace(node: number, event: BrokerEvent): void {
    const isCorruption = event.type === 'ProblemLogged' && event.message.includes('corrupt batch')
    if (isCorruption && this.misled.includes(node)) this.misled.splice(this.misled.indexOf(node), 1)
    else this.model.applyTrace(node, event)
  }

  #addMachine(id: number) {
    const { ignoresCase = false } = this.setup
    const profile = {
      syncMinUs: 200,
      syncMeanUs: SYNC_US,
      capacityBytes: DISK_BYTES,
      ignoresCase,
      // The durability contract requires this of a kernel (docs/internals/decisions/0004-failed-sync.md).
      droppedRevertsPerMillion: 1_000_000,
    }
    const { disk, clock } = this.machines.addNode({ id, hostName: String(id), disk: profile })
    const wallMs = () => clock.wallMs(this.nowUs)
    const roles = [id === CONTROLLER ? 'controller' : 'broker'] as const
    const settings = settingsOf(this.setup)
    return { id, roles, disk, settings, syncUs: SYNC_US, timersLateUs: 0, wallMs, wallAtEventMs: wallMs }
  }
}
