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

  'coordinator-loading': {
    area: 'coordinator',
    description: 'A coordinator is loading a partition of an internal topic.',
  },
  'coordinator-loaded-uncommitted': {
    area: 'coordinator',
    description: 'A coordinator serves records that it has loaded and that are not committed yet.',
  },
  'coordinator-write-pending': {
    area: 'coordinator',
    description: 'A coordinator has applied records that are not committed yet.',
  },
  'offsets-expiring': { area: 'coordinator', description: 'The tombstones of expired offsets are being written.' },
  'member-id-pending': {
    area: 'classic-group',
    description: 'A client has received a member id and has not joined with it yet.',
  },
  'awaiting-joins': { area: 'classic-group', description: 'A classic group waits for its members to rejoin.' },
  'awaiting-assignment': { area: 'classic-group', description: 'A classic group is between JoinGroup and SyncGroup.' },
  'assignment-uncommitted': {
    area: 'classic-group',
    description: 'The assignment of a generation is written and not committed yet.',
  },
  'static-member-replaced': {
    area: 'classic-group',
    description: 'A static member has replaced its previous incarnation.',
  },
  'member-revoking': {
    area: 'consumer-group',
    description: 'A member must revoke partitions and has not confirmed that yet.',
  },
  'member-awaiting-partitions': {
    area: 'consumer-group',
    description: 'A member waits for partitions that other members still hold.',
  },
  'static-member-away': { area: 'consumer-group', description: 'A static member has left and keeps its partitions.' },
  'assignment-deferred': {
    area: 'consumer-group',
    description: 'A large group collects changes before it gets a new target assignment.',
  },
  'matching-patterns': {
    area: 'consumer-group',
    description: 'The patterns of a group are being matched against the topics.',
  },
  'group-converted': {
    area: 'consumer-group',
    description: 'A group has changed its protocol, and its members do not know yet.',
  },
} as const satisfies Readonly<Record<string, NamedState>>

export type StateName = keyof typeof namedStates

/** What is in the state, unless it is the whole node. */
export interface StateSubject {
  /** The name of the partition's directory, such as `orders-0`. */
  readonly partition?: string
  readonly group?: string
}
