/**
 * Fires the faults of a plan: it watches their triggers, resolves their targets, asks the loss budget, and has each fault's
 * kind inject it.
 *
 * A fault that acts on the disk operation or message that triggered it is returned as a verdict. Every other fault is
 * injected between two events. A declined fault is counted, traced and hashed too, and the faults that follow it still fire.
 */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import type { BrokerEvent } from '../../broker/observe/events.ts'
import { assert } from '../../world/assert.ts'
import type { DiskOperation, DiskOperationKind, DiskVerdict } from '../devices/sim-disk/disk-faults.ts'
import type { ConnectVerdict, SegmentVerdict } from '../devices/sim-network/network-faults.ts'
import { EventKind } from '../loop/event-kinds.ts'
import { NO_NODE, nobody } from '../loop/event-queue.ts'
import type { Fault, NodeTarget } from './fault.ts'
import { kindOf } from './kinds/table.ts'
import { LossBudget, type LossBudgetOptions } from './loss-budget.ts'
import { Outages } from './outages.ts'
import type { CallVerdict, Step } from './step.ts'
import type { FaultEnvironment, LastingInterceptor, Target } from './target.ts'
import { type SentMessage, Triggers } from './triggers.ts'

export interface FaultEngineOptions extends FaultEnvironment, LossBudgetOptions {
  readonly plan: LossBudgetOptions['plan'] & { readonly faults: readonly Fault[] }
  /** The current or latest leader of the quorum. */
  readonly leader: () => number
  /** Called with every fault that is injected or declined, and with its target. */
  readonly onStruck: (fault: Fault, isDeclined: boolean, node: number) => void
}

/** A fault that was triggered during the current event. */
interface Due {
  readonly fault: Fault
  /** The node where the trigger occurred. */
  readonly origin: number
  /** The client whose request triggered it, if any. */
  readonly asker?: string | null
}

export class FaultEngine {
  readonly outages: Outages
  readonly #options: FaultEngineOptions
  readonly #triggers: Triggers
  readonly #budget: LossBudget
  /** The target node of each fault that has fired, by fault id. */
  readonly #targets = new Map<number, number>()
  /** Until when each node refuses new connections. */
  readonly #refusesUntilUs = new Map<number, number>()
  /** Until when the requests of each API fail. */
  readonly #failsUntilUs = new Map<number, number>()
  #due: Due[] = []
  /** The faults whose request is on its way to a broker. */
  #travelling: { readonly fault: Fault; readonly message: SentMessage }[] = []
  /** What earlier errors still do to requests. Each fault adds at most one. */
  readonly #lasting = new Set<LastingInterceptor>()
  #isArmed = false
  #activeUntilUs = 0

  constructor(options: FaultEngineOptions) {
    this.#options = options
    this.#triggers = new Triggers((target, node, fault) => (this.#resolve(target, fault) ?? node) === node)
    this.outages = new Outages(() => options.machines.loop.nowUs)
    this.#budget = new LossBudget(options)
  }

  /** When the last of the faults so far has ended, or will end. */
  get activeUntilUs(): number {
    return Math.max(this.#activeUntilUs, this.outages.endUs)
  }

  /** Faults fire from now on, and their times count from now. */
  arm(): void {
    const { faults } = this.#options.plan
    const ids = new Set(faults.map(({ id }) => id))
    this.#isArmed = true
    this.#arm(faults.filter(({ after }) => after === undefined || !ids.has(after)))
  }

  /** No more faults fire, and every node accepts connections again. */
  disarm(): void {
    this.#isArmed = false
    this.#triggers.disarm()
    this.#due = []
    this.#travelling = []
    this.#refusesUntilUs.clear()
    this.#failsUntilUs.clear()
  }

  onEvent(node: number, event: BrokerEvent): void {
    const asker = 'clientId' in event ? event.clientId : null
    for (const fault of this.#triggers.onEvent(node, event)) this.#due.push({ fault, origin: node, asker })
  }

  /** An operation gets at most one verdict. The other faults that it triggers are injected after the event. */
  onDisk(operation: DiskOperation): DiskVerdict | undefined {
    const { node } = operation
    let verdict: DiskVerdict | undefined
    for (const fault of this.#triggers.onDisk(operation)) {
      const { onDisk } = kindOf(fault.strike)
      const isHere = fault.client === undefined && (this.#resolve(fault.node, fault) ?? node) === node
      if (!isHere || onDisk === undefined) this.#due.push({ fault, origin: node })
      else if (!this.#isAllowed(fault, node, operation.kind)) this.#fired(fault, true, node)
      else if (verdict !== undefined) this.#due.push({ fault, origin: node })
      else {
        verdict = onDisk(fault.strike, this.#target(fault, node), operation)
        this.#fired(fault, false, node)
      }
    }
    return verdict
  }

  /** Returns the verdict on the message's `send`. `earlier` is the verdict for the messages before it in the same `send`. */
  onMessage(message: SentMessage, earlier?: SegmentVerdict): SegmentVerdict | undefined {
    const failsUntilUs = message.kind === 'request' ? (this.#failsUntilUs.get(message.api) ?? 0) : 0
    let verdict: SegmentVerdict | undefined =
      this.#options.machines.loop.nowUs < failsUntilUs ? { kind: 'reset' } : earlier
    for (const fault of this.#triggers.onMessage(message)) {
      const { onMessage, onRequest } = kindOf(fault.strike)
      if (onRequest !== undefined) this.#travelling.push({ fault, message })
      else if (onMessage === undefined) this.#due.push({ fault, origin: message.node })
      else {
        verdict = onMessage(fault.strike, verdict)
        this.#fired(fault, false, message.node)
      }
    }
    return verdict
  }

  /** A request has arrived at a broker. If the one that triggered a fault was lost, the next one of its client takes its place. */
  onRequest(node: number, request: InterceptedRequest): Interception | undefined {
    let lasting = this.outages.onRequest(request)
    for (const intercept of this.#lasting) {
      const interception = intercept(node, request)
      if (interception === 'ended') this.#lasting.delete(intercept)
      else lasting ??= interception
    }
    const at = this.#travelling.findIndex(
      ({ message, fault: { strike } }) =>
        message.api === request.api.key &&
        message.clientId === request.context.clientId &&
        (kindOf(strike).fits?.(strike, request) ?? true),
    )
    if (at < 0) return lasting
    const { fault } = this.#travelling.splice(at, 1)[0]!
    this.#fired(fault, false, node)
    return kindOf(fault.strike).onRequest!(fault.strike, request, this.#target(fault, node))
  }

  /** Returns undefined if the step triggers no fault. Otherwise the step must not continue in this event. */
  onStep(step: Step): CallVerdict | undefined {
    const faults = this.#triggers.onStep(step)
    if (faults.length === 0) return this.outages.onStep(step)
    const origin = this.#options.plan.nodes[0]!.id
    const verdicts = faults.flatMap((fault) => {
      const client = this.#clientNamed(step.instance)!
      const verdict = kindOf(fault.strike).onCall?.(fault.strike, step, this.#target(fault, client))
      if (verdict === undefined) this.#due.push({ fault, origin, asker: step.instance })
      else this.#fired(fault, false, client)
      return verdict ?? []
    })
    const ofOutage = this.outages.onStep(step)
    if (ofOutage !== undefined) verdicts.push(ofOutage)
    return {
      delayMs: verdicts.reduce((sum, { delayMs }) => sum + delayMs, 0),
      isLost: verdicts.some(({ isLost }) => isLost),
      lostRetries: Math.max(0, ...verdicts.map(({ lostRetries = 0 }) => lostRetries)),
      heldMs: Math.max(0, ...verdicts.map(({ heldMs = 0 }) => heldMs)),
      isRefused: verdicts.some(({ isRefused }) => isRefused),
    }
  }

  onConnect(node: number): ConnectVerdict | undefined {
    return this.#options.machines.loop.nowUs < (this.#refusesUntilUs.get(node) ?? 0) ? { kind: 'refuse' } : undefined
  }

  /** Injects the faults that the last event has triggered. */
  afterEvent(): void {
    while (this.#due.length > 0) this.#inject(this.#due.shift()!)
  }

  #arm(faults: readonly Fault[]): void {
    const origin = this.#options.plan.nodes[0]!.id
    for (const fault of faults) {
      const { trigger, waitMs = 0 } = fault
      if (trigger.on === 'time') this.#later(waitMs + trigger.atMs, () => this.#inject({ fault, origin }))
      else if (waitMs > 0) this.#later(waitMs, () => this.#triggers.arm([fault]))
      else this.#triggers.arm([fault])
    }
  }

  #later(ms: number, act: () => void): void {
    const { loop } = this.#options.machines
    loop.scheduleAt(loop.nowUs + ms * 1000, EventKind.fault, nobody, () => {
      if (this.#isArmed) act()
    })
  }

  #inject({ fault, origin, asker }: Due): void {
    if (fault.client !== undefined) return this.#injectAtClient(fault, fault.client === 'asker' ? asker : fault.client)
    const node = this.#resolve(fault.node, fault) ?? origin
    const isAllowed = this.#isAllowed(fault, node)
    this.#fired(fault, !isAllowed, node)
    if (isAllowed) kindOf(fault.strike).inject?.(fault.strike, this.#target(fault, node))
  }

  #injectAtClient(fault: Fault, name: string | null | undefined): void {
    const client = this.#clientNamed(name)
    if (client === undefined) return this.#fired(fault, true, NO_NODE)
    const kind = kindOf(fault.strike)
    const isAllowed = kind.targets.includes('client') || this.#options.services?.processOn(client) !== undefined
    this.#fired(fault, !isAllowed, client)
    if (isAllowed) kind.inject?.(fault.strike, this.#target(fault, client))
  }

  #clientNamed(name: string | null | undefined): number | undefined {
    const { machines, victims } = this.#options
    return machines.nodes.find(({ id, hostName }) => hostName === name && !victims.has(id))?.id
  }

  #isAllowed({ strike }: Fault, node: number, operation?: DiskOperationKind): boolean {
    return kindOf(strike).isAllowed?.(strike, this.#budget, node, operation) ?? true
  }

  /** Records the fault, and arms those that follow it. */
  #fired(fault: Fault, isDeclined: boolean, node: number): void {
    const { machines, plan, onStruck } = this.#options
    machines.hash.note(fault.id * 2 + (isDeclined ? 1 : 0))
    if (fault.client === undefined) this.#targets.set(fault.id, node)
    const forMs = isDeclined ? 0 : (kindOf(fault.strike).disturbs?.(fault.strike, node).forMs ?? 0)
    this.#activeUntilUs = Math.max(this.#activeUntilUs, machines.loop.nowUs + forMs * 1000)
    onStruck(fault, isDeclined, node)
    this.#arm(plan.faults.filter(({ after }) => after === fault.id))
  }

  #target(fault: Fault, node: number): Target {
    const { machines, victims } = this.#options
    return {
      faultId: fault.id,
      budget: this.#budget,
      outages: this.outages,
      ...this.#options,
      node,
      victim: (id = node) => {
        const victim = victims.get(id)
        assert(victim !== undefined, 'a fault targets a node of the plan')
        return victim
      },
      after: (ms) => machines.loop.nowUs + ms * 1000,
      later: (ms, act) => this.#later(ms, act),
      failRequests: (api, untilUs) => void this.#failsUntilUs.set(api, untilUs),
      interceptLater: (interceptor) => void this.#lasting.add(interceptor),
      refuseConnections: (untilUs) => void this.#refusesUntilUs.set(node, untilUs),
    }
  }

  /** Returns undefined if the fault names no node. */
  #resolve(target: NodeTarget | undefined, { after }: Fault): number | undefined {
    if (target === 'same') return after === undefined ? undefined : this.#targets.get(after)
    return target === 'leader' ? this.#options.leader() : target
  }
}
