/**
 * Named states: short phases between two stable states, where a fault or a request is most likely to expose a bug.
 * A broker reports entering one with `Observer.enter`. The simulator counts them and triggers faults on them, so a new
 * state takes one line here and one call where it begins.
 */

/** The part of the broker that has the state. It tells the simulator which runs can reach it. */
export type StateArea =
  | 'log'
  | 'cleaner'
  | 'replication'
  | 'quorum'
  | 'controller'
  | 'membership'
  | 'coordinator'
  | 'classic-group'
  | 'consumer-group'

export interface NamedState {
  readonly area: StateArea
  /** One sentence. */
  readonly description: string
}

export const namedStates = {
  // Logs and the cleaner

  cleaning: { area: 'cleaner', description: 'The cleaner is rewriting the segments of a log.' },

  // Replication

  'isr-change-pending': { area: 'replication', description: 'A leader waits for the result of its ISR change.' },

  // The quorum, the controller and membership

  // Coordinators and groups
} as const satisfies Readonly<Record<string, NamedState>>

export type StateName = keyof typeof namedStates

/** What is in the state, unless it is the whole node. */
export interface StateSubject {
  /** The name of the partition's directory, such as `orders-0`. */
  readonly partition?: string
  readonly group?: string
}
