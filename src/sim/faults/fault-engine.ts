/**
 * Strikes as the plan says: at its time, or at the n-th occurrence of what it names.
 *
 * A fault on a disk operation, or one that delays a message, is a verdict on it; every other strikes between two events. What the promise
 * does not cover is declined in the default profile; a declined fault is counted, traced and hashed like one that
 * struck. Nothing new strikes after `disarm`.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { DiskOperation, DiskVerdict } from '../devices/sim-disk/disk-faults.ts'
import type { ConnectVerdict, Delay } from '../devices/sim-network/network-faults.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { NO_NODE, nobody } from '../loop/event-queue.ts'
import type { Taker } from '../model/partitions/loss-windows.ts'
import type { Fault, NodeTarget, Plan, Strike, StrikeKind } from '../plan/plan.ts'
import { nodesIn } from '../plan/topology.ts'
import { reliesOnRecords } from '../programs/cluster-plans.ts'
import { LossBudget } from './loss-budget.ts'
import { Strikes, type StrikesOptions } from './strikes.ts'
import { type SentMessage, Triggers } from './triggers.ts'

export interface FaultEngineOptions extends StrikesOptions {
  readonly plan: Plan
  /** The node that leads the quorum, or did last. */
  readonly leader: () => number
  /** Whether the loss budget of partitions allows that these nodes lose what they have not flushed, their disks, or their processes. */
  readonly mayLose: (nodes: readonly number[], taker: Taker) => boolean
  /** Told of every fault that strikes, or is declined, and of the node that it strikes. */
  readonly onStruck: (fault: Fault, isDeclined: boolean, node: number) => void
}

/** A fault whose trigger was met at a node, and that strikes after the present event. */
interface Due {
  readonly fault: Fault
  readonly metAt: number
  /** The client whose request met it, if one did. */
  readonly asker?: string | null
}

/** After which a broker is gone without a clean stop, at once or by itself. */
const endsProcess: ReadonlySet<StrikeKind> = new Set(['process-kill', 'failed-apply', 'disk-error', 'torn-append'])

const beyondThePromise: ReadonlySet<StrikeKind> = new Set(['rot', 'wiped-disk'])

export class FaultEngine {
  readonly #options: FaultEngineOptions
  readonly #triggers: Triggers
  readonly #strikes: Strikes
  readonly #budget: LossBudget
  /** Which node each fault struck, by its id. */
  readonly #struckNodes = new Map<number, number>()
  #due: Due[] = []
  #isArmed = false

  constructor(options: FaultEngineOptions) {
    const { plan } = options
    this.#options = options
    this.#triggers = new Triggers((target, node, fault) => (this.#nodeOf(target, fault) ?? node) === node)
    this.#strikes = new Strikes(options)
    this.#budget = new LossBudget(plan, reliesOnRecords(plan))
  }

  /** From now on faults strike; times count from here. */
  arm(): void {
    const { faults } = this.#options.plan
    const ids = new Set(faults.map(({ id }) => id))
    this.#isArmed = true
    this.#arm(faults.filter(({ after }) => after === undefined || !ids.has(after)))
  }

  disarm(): void {
    this.#isArmed = false
    this.#triggers.disarm()
    this.#due = []
    this.#strikes.forget()
  }

  /** A broker told of something. */
  onEvent(node: number, event: BrokerEvent): void {
    const asker = 'clientId' in event ? event.clientId : null
    for (const fault of this.#triggers.onEvent(node, event)) this.#due.push({ fault, metAt: node, asker })
  }

  /** A broker's disk asks. */
  onDisk(operation: DiskOperation): DiskVerdict | undefined {
    let given: DiskVerdict | undefined
    for (const fault of this.#triggers.onDisk(operation)) {
      // One verdict on an operation: what else it sets off strikes after the event.
      const isHere = fault.client === undefined && this.#victimOf(fault, operation.node) === operation.node
      if (isHere && this.#isDeclined(fault.strike, operation.node, operation.kind)) {
        this.#struck(fault, true, operation.node)
        continue
      }
      const verdict = given === undefined && isHere ? this.#verdict(fault.strike, operation) : undefined
      if (verdict === undefined) this.#due.push({ fault, metAt: operation.node })
      else {
        given = verdict
        this.#struck(fault, false, operation.node)
      }
    }
    return given
  }

  /** A message is sent. Returns the delay of its `send`, which includes `earlier`, that of messages before it in the same one. */
  onMessage(message: SentMessage, earlier?: Delay): Delay | undefined {
    let delay = earlier
    for (const fault of this.#triggers.onMessage(message)) {
      if (fault.strike.kind === 'late-message') {
        const resetsSender = delay?.resetsSender === true || fault.strike.resetsSender === true
        delay = { kind: 'delay', us: (delay?.us ?? 0) + fault.strike.byMs * 1000, resetsSender }
        this.#struck(fault, false, message.node)
      } else this.#due.push({ fault, metAt: message.node })
    }
    return delay
  }

  /** Somebody connects to a broker. */
  onConnect(node: number): ConnectVerdict | undefined {
    return this.#strikes.refuses(node) ? { kind: 'refuse' } : undefined
  }

  /** Between two events: strikes what the last one set off. */
  afterEvent(): void {
    while (this.#due.length > 0) {
      this.#strike(this.#due.shift()!)
    }
  }

  #arm(faults: readonly Fault[]): void {
    const { loop } = this.#options.machines
    this.#triggers.arm(faults)
    for (const fault of faults) {
      if (fault.trigger.on !== 'time') continue
      loop.scheduleAt(loop.nowUs + fault.trigger.atMs * 1000, EventKind.fault, nobody, () => {
        if (this.#isArmed) this.#strike({ fault, metAt: this.#options.plan.nodes[0]!.id })
      })
    }
  }

  /** Takes note, and arms what waited for this fault. */
  #struck(fault: Fault, isDeclined: boolean, node: number): void {
    const { machines, plan, onStruck } = this.#options
    machines.hash.note(fault.id * 2 + (isDeclined ? 1 : 0))
    if (fault.client === undefined) this.#struckNodes.set(fault.id, node)
    onStruck(fault, isDeclined, node)
    this.#arm(plan.faults.filter(({ after }) => after === fault.id))
  }

  /** The verdict on the operation that set the fault off; undefined where it strikes between events instead. */
  #verdict(strike: Strike, { kind, node }: DiskOperation): DiskVerdict | undefined {
    const victim = this.#strikes.victim(node)
    switch (strike.kind) {
      case 'process-kill':
      case 'power-loss':
        victim.crashing(strike.downMs)
        return {
          kind: 'crash',
          when: strike.when ?? 'after',
          how: strike.kind === 'process-kill' ? 'kill' : 'powerLoss',
        }
      case 'disk-error':
        if (isSync(kind)) victim.syncFailed()
        return { kind: 'error' }
      case 'torn-append':
        return kind === 'append' ? { kind: 'torn' } : { kind: 'error' }
      case 'stalled-append':
        return { kind: 'stall', us: strike.forMs * 1000 }
      case 'slow-operation':
        return { kind: 'delay', us: strike.byMs * 1000 }
      default:
        return undefined
    }
  }

  #strike({ fault, metAt, asker }: Due): void {
    if (fault.client !== undefined) return this.#strikeClient(fault, fault.client === 'asker' ? asker : fault.client)
    const node = this.#victimOf(fault, metAt)
    const isDeclined = this.#isDeclined(fault.strike, node)
    this.#struck(fault, isDeclined, node)
    if (!isDeclined) this.#strikes.strike(fault.strike, node, fault.id)
  }

  #strikeClient(fault: Fault, name: string | null | undefined): void {
    const { machines, victims, services } = this.#options
    const client = machines.nodes.find(({ id, hostName }) => hostName === name && !victims.has(id))
    if (client === undefined) return this.#struck(fault, true, NO_NODE)
    const { strike } = fault
    const process = services?.processOn(client.id)
    this.#struck(fault, strike.kind === 'process-kill' && process === undefined, client.id)
    if (strike.kind === 'process-kill') process?.kill(strike.downMs)
    else this.#strikes.strike(strike, client.id, fault.id)
  }

  /** `operation` is the one that the strike is a verdict on, where it is one. */
  #isDeclined(strike: Strike, node: number, operation?: DiskOperation['kind']): boolean {
    const { mayLose, plan } = this.#options
    const { kind } = strike
    if (kind === 'lost-disk') return !this.#budget.takeDisk(node)
    if (kind === 'replaced-disk') return nodesIn(plan, 'controller').includes(node) || !mayLose([node], 'disk')
    if (kind === 'reassignment' || kind === 'preferred-election') return nodesIn(plan, 'broker').length < 2
    if (plan.profile !== 'default') return false
    if (endsProcess.has(kind) && !mayLose([node], 'process')) return true
    if (kind === 'power-loss') return !mayLose([node], 'power')
    if (kind === 'power-outage') return !mayLose(strike.nodes, 'power')
    // What a sync that fails had to write is gone.
    if (kind === 'disk-error') return isSync(operation) && !mayLose([node], 'power')
    return beyondThePromise.has(kind)
  }

  #victimOf(fault: Fault, metAt: number): number {
    return this.#nodeOf(fault.node, fault) ?? metAt
  }

  /** Undefined where none is named. */
  #nodeOf(target: NodeTarget | undefined, { after }: Fault): number | undefined {
    if (target === 'same') return after === undefined ? undefined : this.#struckNodes.get(after)
    return target === 'leader' ? this.#options.leader() : target
  }
}

function isSync(operation: DiskOperation['kind'] | undefined): boolean {
  return operation === 'sync' || operation === 'syncDirectory'
}
