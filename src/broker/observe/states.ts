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
  | 'transaction'

export interface NamedState {
  readonly area: StateArea
  /** One sentence. */
  readonly description: string
}

export const namedStates = {
  // Logs and the cleaner

  'recovering-log': { area: 'log', description: 'A log is being recovered after an unclean shutdown.' },
  'rolling-segment': { area: 'log', description: 'A segment was rolled, and the finished one is not durable yet.' },
  'deleting-segments': { area: 'log', description: 'The log start has advanced, but is not persisted yet.' },
  'truncating-log': { area: 'log', description: 'A log is being truncated or reset.' },
  'removing-log': { area: 'log', description: 'A log is being removed, and its name cannot be reused yet.' },
  'closing-logs': { area: 'log', description: 'A broker flushes its logs before it writes the clean-shutdown marker.' },
  'swapping-segments': {
    area: 'cleaner',
    description: 'A cleaned segment is replacing the segments it was made from.',
  },
  cleaning: { area: 'cleaner', description: 'The cleaner is rewriting the segments of a log.' },

  // Replication

  'isr-change-pending': { area: 'replication', description: 'A leader waits for the result of its ISR change.' },
  'isr-change-in-doubt': {
    area: 'replication',
    description: 'A leader cannot tell whether its ISR change took effect.',
  },
  'high-watermark-lagging': {
    area: 'replication',
    description: "A new leader's high watermark is below the start of its epoch.",
  },
  'under-min-isr': { area: 'replication', description: "A leader's ISR is too small to commit records." },
  truncating: { area: 'replication', description: 'A follower is truncating its log, or restarting it at an offset.' },
  'offset-out-of-range': { area: 'replication', description: "A follower asks for the range of its leader's log." },
  'removing-replica': { area: 'replication', description: 'A broker is removing a replica that it no longer has.' },
  reassigning: {
    area: 'replication',
    description: 'The controller is starting, changing or cancelling a reassignment.',
  },

  // The quorum, the controller and membership

  'persisting-vote': { area: 'quorum', description: 'A node is making a new epoch, leader or vote durable.' },
  'epoch-uncommitted': { area: 'quorum', description: 'A new quorum leader has not committed a record of its epoch.' },
  'truncating-metadata': { area: 'quorum', description: 'A follower is truncating its metadata log.' },
  'fetching-snapshot': { area: 'quorum', description: "A follower is downloading its leader's snapshot." },
  'installing-snapshot': { area: 'quorum', description: 'A follower is replacing its log with a snapshot.' },
  'writing-snapshot': { area: 'quorum', description: 'A node is writing a snapshot of its image.' },
  'decision-uncommitted': {
    area: 'controller',
    description: 'The controller has appended records and awaits the commit.',
  },
  'metadata-transaction': { area: 'controller', description: 'The controller is writing a change as several batches.' },
  'change-in-slices': { area: 'controller', description: 'The controller has changed only a part of the partitions.' },
  fencing: { area: 'controller', description: 'The controller is fencing a broker whose session has expired.' },
  'registered-but-fenced': { area: 'membership', description: 'A broker has registered and is not unfenced yet.' },
  'controlled-shutdown': { area: 'membership', description: 'A broker has asked for a controlled shutdown.' },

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
  'transaction-open': {
    area: 'transaction',
    description: 'A transaction has added partitions and is not yet decided.',
  },
  'verifying-transaction': {
    area: 'transaction',
    description: 'A leader waits for the coordinator before the first append of a transaction.',
  },
  'offsets-pending': { area: 'transaction', description: 'A group has offsets of a transaction that has not ended.' },
  'transaction-prepared': {
    area: 'transaction',
    description: 'The outcome of a transaction is committed, and its markers are not yet written.',
  },
  'marker-unreplicated': {
    area: 'transaction',
    description: 'A leader has appended the marker of a transaction, and no follower has it yet.',
  },
  'transaction-markers-written': {
    area: 'transaction',
    description: 'The markers of a transaction are written, and its completion is not yet stored.',
  },
  'transaction-timed-out': {
    area: 'transaction',
    description: 'The coordinator aborts a transaction whose producer may still be running.',
  },
  'transaction-resumed': {
    area: 'transaction',
    description: 'A new coordinator completes a transaction that its predecessor decided.',
  },
} as const satisfies Readonly<Record<string, NamedState>>

export type StateName = keyof typeof namedStates

/** What is in the state, unless it is the whole node. */
export interface StateSubject {
  /** The name of the partition's directory, such as `orders-0`. */
  readonly partition?: string
  readonly group?: string
}
