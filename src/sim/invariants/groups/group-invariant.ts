/** What an invariant over groups is, and what it is shown. */

import type { Uuid } from '../../../protocol/uuid.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import type { Obliged } from '../obligations/obligation.ts'
import type { AssignedStep, GroupRecords, RecordedGroup } from './group-records.ts'

/** What a request about a group met. */
export interface Known {
  /** The partition of `__consumer_offsets` in which the group lies. */
  readonly records: GroupRecords
  /**
   * Whoever coordinates the group has applied everything below, if it is the node that was asked: what was committed when it was
   * asked, by leaders up to the epoch that this node knew of.
   */
  readonly from: number
  /** The leader epoch that the node knew of. */
  readonly leaderEpoch: number
}

/** What an invariant may look at, and whom it tells. */
export interface GroupJudged {
  /** What people call a node: `the broker` where it is the only one. */
  nameOf(node: number): string
  /** The name of a topic that is named by its id. */
  topicNamed(id: Uuid): string | undefined
  /** The partitions of a topic that there is, in their order, by its id: `id/0`. */
  partitionsOf(topic: string): readonly string[]
  /** What counts of the time that a node takes. */
  obliged(node: number): Pick<Obliged, 'nowUs' | 'quietSinceUs' | 'slackUs' | 'setting'>
  /** What the request met of a group that it is about; undefined where the group lies nowhere yet. */
  known(response: SeenResponse, group: string): Known | undefined
  /** Says that the promise is broken. The first ends the run. */
  broken(message: string, where?: { readonly partition?: string; readonly offset?: number }): void
  /** Says that something was not done in time. */
  late(message: string): void
}

/** One promise. The records have been read on when a hook is called. */
export interface GroupInvariant {
  /** `S17 …`: the code of the catalogue and a name. */
  readonly name: string
  /** Where the promise comes from. */
  readonly source: string
  /** A group was put on record: it has a new assignment, another member in the place of one, or nobody left. */
  onRecord?(judged: GroupJudged, name: string, group: RecordedGroup, where: GroupRecord): void
  /** The same for a group whose coordinator assigns. */
  onAssigned?(judged: GroupJudged, name: string, step: AssignedStep, where: GroupRecord): void
  /** A client asks a coordinator. */
  onRequest?(request: SeenRequest): void
  /** A client was answered by a coordinator. */
  onResponse?(judged: GroupJudged, response: SeenResponse): void
}

/** Where a group lies. */
export interface GroupRecord {
  readonly partition: string
  readonly offset: number
}
