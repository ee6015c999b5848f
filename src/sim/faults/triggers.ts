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

type Key = string | number

interface Armed {
  readonly fault: Fault
  seen: number
  /** For a trigger with `afterState`: the nodes that have entered the state, each with the path that counts there. */
  readonly entered: Map<number, string>
}

export class Triggers {
  readonly #isTarget: (target: NodeTarget, node: number, fault: Fault) => boolean
  /** By the `triggerKey` of their triggers, so that most occurrences cost one look-up. */
  readonly #armed = new Map<Key, readonly Armed[]>()
  /** Those whose trigger has `afterState`. */
  #afterState: Armed[] = []

  /** `isTarget` decides whether a node is the one that a fault's trigger names. */
  constructor(
    isTarget: (target: NodeTarget, node: number, fault: Fault) => boolean = (target, node) => target === node,
  ) {
    this.#isTarget = isTarget
  }

  /** Starts counting for these faults. Faults that fire at a time are ignored. */
  arm(faults: readonly Fault[]): void {
    for (const fault of faults) {
      const { trigger } = fault
      if (trigger.on === 'time') continue
      const armed = { fault, seen: 0, entered: new Map() }
      this.#armed.set(triggerKey(trigger), [...(this.#armed.get(triggerKey(trigger)) ?? []), armed])
      if (trigger.on === 'disk' && trigger.afterState !== undefined) this.#afterState.push(armed)
    }
  }

  disarm(): void {
    this.#armed.clear()
    this.#afterState = []
  }

  onEvent(node: number, event: BrokerEvent): readonly Fault[] {
    if (event.type === 'StateEntered') {
      for (const { fault, entered } of this.#afterState) {
        const { trigger } = fault
        if (trigger.on === 'disk' && trigger.afterState === event.state) entered.set(node, event.partition ?? '')
      }
    }
    return this.#count(event.type, (fault) => {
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
    return this.#count(operation.kind, (fault, { entered }) => {
      const { trigger } = fault
      if (trigger.on !== 'disk' || trigger.operation !== operation.kind) return false
      const path = trigger.afterState === undefined ? '' : entered.get(operation.node)
      if (path === undefined || !operation.path.includes(path)) return false
      if (trigger.node !== undefined && !this.#isTarget(trigger.node, operation.node, fault)) return false
      return trigger.path === undefined || operation.path.includes(trigger.path)
    })
  }

  onMessage({ kind, api, node, clientId }: SentMessage): readonly Fault[] {
    return this.#count(api, (fault) => {
      const { trigger } = fault
      if (trigger.on !== kind || trigger.api !== api) return false
      if (trigger.client !== undefined && trigger.client !== clientId) return false
      return trigger.node === undefined || this.#isTarget(trigger.node, node, fault)
    })
  }

  onStep({ step, when, name, process }: Step): readonly Fault[] {
    return this.#count('step', ({ trigger }) => {
      if (trigger.on !== 'step' || trigger.step !== step || trigger.when !== when) return false
      return (trigger.name ?? name) === name && (trigger.process ?? process) === process
    })
  }

  #count(key: Key, matches: (fault: Fault, armed: Armed) => boolean): readonly Fault[] {
    const candidates = this.#armed.get(key)
    if (candidates === undefined) return []
    let due: Fault[] | undefined
    for (const armed of candidates) {
      if (!matches(armed.fault, armed)) continue
      armed.seen++
      const { trigger } = armed.fault
      if (trigger.on !== 'time' && armed.seen === trigger.nth) {
        due ??= []
        due.push(armed.fault)
      }
    }
    if (due === undefined) return []
    this.#armed.set(
      key,
      candidates.filter(({ fault }) => !due.includes(fault)),
    )
    return due
  }
}

/** What every occurrence that matches the trigger has: its type of event, its disk operation or its API. */
function triggerKey(trigger: Fault['trigger']): Key {
  switch (trigger.on) {
    case 'event':
      return trigger.type
    case 'state':
      return 'StateEntered'
    case 'disk':
      return trigger.operation
    case 'request':
    case 'response':
      return trigger.api
    default:
      return trigger.on
  }
}
