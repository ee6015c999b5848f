/** What a user adds to samsa's tests of the broker: mutants, designs, invariants and stateful properties. These types are public. */

import type { Client } from '../client/client.ts'
import type { TopicsToCreate } from '../cluster/topics/create-topics.ts'
import type { AnyInvariant, PartitionState } from './facts.ts'
import type { MutantRules } from './public-rules.ts'

/** The default export of the file that `--extension` names. */
export interface Extension {
  readonly mutants?: readonly MutantDefinition[]
  readonly designs?: readonly DesignDefinition[]
  /** They are checked in every run of `samsa chaos`, `samsa replay`, `samsa mutants` and `simulate`. */
  readonly invariants?: readonly AnyInvariant[]
  /** `samsa properties` runs them. */
  readonly properties?: readonly AnyProperty[]
}

/** A bug that can be planted in the broker. */
export interface MutantDefinition {
  /** For `--mutant`: lower-case letters, digits and hyphens. */
  readonly name: string
  /** The bug and its consequences, in a sentence or two. */
  readonly story?: string
  /** Where the bug comes from, such as a ticket or a paper. */
  readonly source?: string
  /** At least one. Each must be synchronous. */
  readonly rules: MutantRules
}

/**
 * Another way for the broker to decide, which is meant to be safe. It is judged by Kafka's guarantees to clients and by the
 * extension's invariants, and passes only if each of its rules has decided otherwise than Kafka.
 */
export interface DesignDefinition extends MutantDefinition {
  /** What it does differently, in a sentence or two. */
  readonly story?: string
}

/** Random sequences of commands on a small cluster in virtual time. A failing sequence is shrunk. */
export interface PropertyDefinition<State = undefined> {
  /** For the command line: lower-case letters, digits and hyphens. */
  readonly name: string
  /** What must hold, in one sentence. */
  readonly statement: string
  /** The words of `samsa properties` that also select it. Default: none. */
  readonly guarantees?: readonly ('ordering' | 'durability' | 'rebalance' | 'atomicity' | 'leadership' | 'security')[]
  readonly cluster?: {
    /** From 1 to 5, with the ids 1, 2 and so on. The controller is a further node, which never fails. Default 3. */
    readonly brokers?: number
    /** By Kafka's names. */
    readonly settings?: Readonly<Record<string, string>>
    readonly topics?: TopicsToCreate
  }
  /** They watch each case. Default: none. samsa's own guarantees are checked only under a design. */
  readonly invariants?: readonly AnyInvariant[]
  /** The situations that `reach` may name. The result lists those that no case has reached. */
  readonly states?: readonly string[]
  /** The largest number of commands in a case, from 1 to 1 000. Default 20. */
  readonly stepsMax?: number
  /** Returns the state of a case: its clients, and a model of what they should observe. */
  start?(context: PropertyContext): State | Promise<State>
  /** A weight says how often a command is drawn. Default 1. The next command waits for a promise that one returns. */
  readonly commands: Readonly<
    Record<string, PropertyCommand<State> | { readonly weight: number; readonly run: PropertyCommand<State> }>
  >
  /** Runs after each command. */
  afterStep?(state: NoInfer<State>, context: PropertyContext): unknown
  /** Runs at the end of a case, when the faults are healed and the replicas have caught up. */
  finish?(state: NoInfer<State>, context: PropertyContext): unknown
}

type PropertyCommand<State> = (state: NoInfer<State>, step: PropertyStep) => unknown

/** A property with any state. */
export type AnyProperty = Omit<PropertyDefinition<never>, 'start'> & { start?(context: PropertyContext): unknown }

/** What every function of a property can use. */
export interface PropertyContext {
  readonly cluster: VirtualCluster
  /** Fails the case unless `holds`. The message says what has happened instead. */
  check(holds: boolean, message: string): void
  /** Adds a line to the story of the case. */
  say(text: string): void
  /** Counts one of the property's `states`. */
  reach(state: string): void
}

/** A command also makes random choices. They shrink to the lowest number, the first item and `false`. */
export interface PropertyStep extends PropertyContext {
  /** Both bounds are included. */
  integer(min: number, max: number): number
  /** Returns undefined if there are no items. */
  pick<Item>(items: readonly Item[]): Item | undefined
  /** True in one of `count` calls. */
  oneIn(count: number): boolean
}

/**
 * Real brokers on simulated machines. Time passes only while a function of the property waits for `sleep` or for a client. A fault
 * returns at once, and ends by itself. A `machine` is the id of a broker, or the name of a client.
 */
export interface VirtualCluster {
  /** Their ids. */
  readonly brokers: readonly number[]
  /** Virtual time. */
  readonly nowMs: number
  /** samsa's client on a machine of its own. The same name gives the same client. A case can have 100. */
  client(name: string): Client
  sleep(ms: number): Promise<void>
  /** The present state of a partition. Default: partition 0. */
  partition(topic: string, partition?: number): PartitionState
  /** Kills a broker's process, which starts again after `downMs`. What it has written survives. */
  kill(broker: number, downMs: number): void
  /** As `kill`, but what the broker has not flushed may be lost. */
  cutPower(broker: number, downMs: number): void
  /** Stops a machine's process for a while, as a long garbage collection does. */
  pause(machine: number | string, ms: number): void
  /** Holds back all traffic to and from a machine for a while. */
  isolate(machine: number | string, ms: number): void
  /** Resets a machine's connections, so that the requests and responses on their way are lost. */
  disconnect(machine: number | string): void
}
