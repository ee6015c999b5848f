/** The other inputs of a Raft step: the voters, the timeouts, a view of the log, the time and a random source. */

import { type Uuid, ZERO_UUID } from '../../../protocol/uuid.ts'
import type { QuorumRules } from '../rules.ts'
import type { LogEnd } from './raft-events.ts'
import type { Leader, ReplicaKey, ReplicaProgress } from './raft-state.ts'

/** In microseconds; named after Kafka's settings `controller.quorum.*`. */
export interface QuorumTimeouts {
  readonly electionUs: number
  readonly fetchUs: number
  readonly electionBackoffMaxUs: number
  readonly retryBackoffUs: number
}

/** The metadata log, read only. */
export interface LogView {
  readonly startOffset: number
  readonly endOffset: number
  /** The offset up to which this node counts records as stored; see the rule `heldEnd`. */
  readonly heldEnd: number
  /** The epoch of the last record; 0 in an empty log. */
  readonly lastEpoch: number
  /** The end of `epoch`, or of the largest earlier epoch in the log. Undefined if there is neither. */
  endOf(epoch: number): LogEnd | undefined
  /** The newest snapshot, if any. */
  readonly latestSnapshot?: LogEnd | undefined
  /** The snapshot at which the log starts. Undefined if it starts at 0. */
  readonly firstSnapshot?: LogEnd | undefined
}

/** The voters of the last voter set in the log, committed or not, or else those of `controller.quorum.voters`. Raft thesis §4.1. */
export interface Electorate {
  /** Their ids, ascending. Empty if this node has yet to learn them. */
  readonly voters: readonly number[]
  /** The directory of each voter. Undefined if the voters are static, and known only by their ids. */
  readonly directories?: ReadonlyMap<number, Uuid> | undefined
}

export interface Surroundings extends Electorate {
  readonly self: ReplicaKey
  /** Negative ids that stand for the bootstrap servers of a dynamic quorum. Default: none. */
  readonly bootstrapIds?: readonly number[] | undefined
  /**
   * Whether the last voter set removes this node, and is not known to be committed. The node may have the only log that can win an
   * election, so it still stands, without a vote of its own. Raft thesis §4.2.2. Default: false.
   */
  readonly isLeaving?: boolean
  /** Whether this node acts as an observer although it is one of the voters; see `admission.ts`. Default: false. */
  readonly abstains?: boolean
  readonly timeouts: QuorumTimeouts
  readonly rules: QuorumRules
  readonly log: LogView
  readonly nowUs: number
  /** Returns a uniformly random integer in `[0, below)`. */
  readonly draw: (below: number) => number
}

/** Whether this node starts elections. */
export function isVoter(around: Surroundings): boolean {
  return !around.abstains && (around.isLeaving === true || isAmongVoters(around, around.self))
}

export function isAmongVoters({ voters, directories, rules }: Surroundings, { id, directoryId }: ReplicaKey): boolean {
  return voters.includes(id) && (directories === undefined || rules.isSameDirectory(directories.get(id)!, directoryId))
}

/** The key to which requests for a voter are addressed. */
export function voterKey({ directories }: Electorate, id: number): ReplicaKey {
  return { id, directoryId: directories?.get(id) ?? ZERO_UUID }
}

/** A replica's key in `Leader.replicas`. It starts with the node id. In a dynamic quorum, a node with a new disk is a new replica. */
export function progressKey({ directories }: Electorate, { id, directoryId }: ReplicaKey): number | string {
  return directories === undefined ? id : `${id}/${directoryId}`
}

/** The replica of an entry in `Leader.replicas`. */
export function replicaAt(key: number | string, { directoryId }: ReplicaProgress): ReplicaKey {
  return { id: Number.parseInt(String(key), 10), directoryId }
}

/** Whether the node is a voter that has not fetched in this epoch. */
export function isUnheard(role: Leader, electorate: Electorate, id: number): boolean {
  return electorate.voters.includes(id) && progressOf(role, electorate, id) === undefined
}

/** Undefined if the voter has not fetched in this epoch. The keys stay static from an upgrade's append until the next step. */
export function progressOf({ replicas }: Leader, electorate: Electorate, voterId: number): ReplicaProgress | undefined {
  return replicas.get(progressKey(electorate, voterKey(electorate, voterId))) ?? replicas.get(voterId)
}

/** The entries of `Leader.replicas` that belong to no voter. */
export function observersIn(
  replicas: Leader['replicas'],
  electorate: Electorate,
): [number | string, ReplicaProgress][] {
  const ofVoters = electorate.voters.flatMap((id) => [id, progressKey(electorate, voterKey(electorate, id))])
  return [...replicas].filter(([key]) => !ofVoters.includes(key))
}

/** What a candidate or leader itself adds to a majority: its id, or nothing if it is leaving. */
export function ownVote({ self, voters }: Surroundings): readonly number[] {
  return voters.includes(self.id) ? [self.id] : []
}

export function isSoleVoter({ self, voters }: Surroundings): boolean {
  return voters.length === 1 && voters[0] === self.id
}

/** The other voters. */
export function otherVoters({ self, voters }: Surroundings): readonly number[] {
  return voters.filter((id) => id !== self.id)
}

/** Whether `count` is more than half of the voters. */
export function isMajority({ voters }: Surroundings, count: number): boolean {
  return count > voters.length / 2
}

/** A random deadline between one and two election timeouts from now, so that voters do not start elections together. */
export function electionDeadline({ nowUs, timeouts, draw }: Surroundings): number {
  return nowUs + timeouts.electionUs + draw(timeouts.electionUs)
}
