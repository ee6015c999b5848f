/** Counts the occurrences that armed faults wait for, separately for each fault, and returns the faults that are due. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { DiskOperation } from '../devices/sim-disk/disk-faults.ts'
import type { Fault, NodeTarget } from './fault.ts'
import type { Step } from './step.ts'

/** A request or a response as it is sent. */
export interface SentMessage {
  readonly kind: 'request' | 'response'
  readonly api: number
  /** The sender, or the receiver if a client sends it. */
  readonly node: number
  /** The client id of the request. */
  readonly clientId?: string | null
}

interface Armed {
  readonly fault: Fault
  seen: number
  /** For a trigger with `afterState`: the nodes that have entered the state, each with the path that counts there. */
  readonly entered: Map<number, string>
}

export class Triggers {
  readonly #isTarget: (target: NodeTarget, node: number, fault: Fault) => boolean
  #armed: Armed[] = []

  /** `isTarget` decides whether a node is the one that a fault's trigger names. */
  constructor(
    isTarget: (target: NodeTarget, node: number, fault: Fault) => boolean = (target, node) => target === node,
  ) {
    this.#isTarget = isTarget
  }

  /** Starts counting for these faults. Faults that fire at a time are ignored. */
  arm(faults: readonly Fault[]): void {
    for (const fault of faults)
      if (fault.trigger.on !== 'time') this.#armed.push({ fault, seen: 0, entered: new Map() })
  }

  disarm(): void {
    this.#armed = []
  }

  onEvent(node: number, event: BrokerEvent): readonly Fault[] {
    if (this.#armed.length === 0) return []
    if (event.type === 'StateEntered') {
      for (const {
        fault: { trigger },
        entered,
      } of this.#armed) {
        if (trigger.on === 'disk' && trigger.afterState === event.state) entered.set(node, event.partition ?? '')
      }
    }
    return this.#count((fault) => {
      const { trigger } = fault
      if (trigger.on !== 'event' && trigger.on !== 'state') return false
      const isNamed =
        trigger.on === 'event' ? event.type === trigger.type : 'state' in event && event.state === trigger.state
      if (!isNamed) return false
      if (trigger.node !== undefined && !this.#isTarget(trigger.node, node, fault)) return false
      if (trigger.partition !== undefined && !('partition' in event && event.partition === trigger.partition))
        return false
      if (trigger.on === 'state') return true
      if (trigger.client !== undefined && !('clientId' in event && event.clientId === trigger.client)) return false
      return trigger.api === undefined || ('api' in event && event.api === trigger.api)
    })
  }

  onDisk(operation: DiskOperation): readonly Fault[] {
    if (this.#armed.length === 0) return []
    return this.#count((fault, { entered }) => {
      const { trigger } = fault
      if (trigger.on !== 'disk' || trigger.operation !== operation.kind) return false
      const path = trigger.afterState === undefined ? '' : entered.get(operation.node)
      if (path === undefined || !operation.path.includes(path)) return false
      if (trigger.node !== undefined && !this.#isTarget(trigger.node, operation.node, fault)) return false
      return trigger.path === undefined || operation.path.includes(trigger.path)
    })
  }

  onMessage({ kind, api, node, clientId }: SentMessage): readonly Fault[] {
    if (this.#armed.length === 0) return []
    return this.#count((fault) => {
      const { trigger } = fault
      if (trigger.on !== kind || trigger.api !== api) return false
      if (trigger.client !== undefined && trigger.client !== clientId) return false
      return trigger.node === undefined || this.#isTarget(trigger.node, node, fault)
    })
  }

  onStep({ step, when, name, process }: Step): readonly Fault[] {
    return this.#count(({ trigger }) => {
      if (trigger.on !== 'step' || trigger.step !== step || trigger.when !== when) return false
      return (trigger.name ?? name) === name && (trigger.process ?? process) === process
    })
  }

  #count(matches: (fault: Fault, armed: Armed) => boolean): readonly Fault[] {
    let due: Fault[] | undefined
    for (const armed of this.#armed) {
      if (!matches(armed.fault, armed)) continue
      armed.seen++
      const { trigger } = armed.fault
      if (trigger.on !== 'time' && armed.seen === trigger.nth) {
        due ??= []
        due.push(armed.fault)
      }
    }
    if (due === undefined) return []
    this.#armed = this.#armed.filter(({ fault }) => !due.includes(fault))
    return due
  }
}
