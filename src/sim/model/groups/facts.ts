/** The facts that the model derives about groups. Each is emitted before it is applied. */

import type { GroupChange } from '../../../broker/observe/group-events.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { ByType } from '../view.ts'
import type { GroupRequest, ResponseOf } from './call.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type { LoggedRecord, StoredGroup } from './stored-group.ts'
import type { AnsweredCall, GroupState, RoutedCall, Term } from './term.ts'

export interface AtGroup extends AtNode {
  readonly term: Term
  readonly group: GroupState
}

/** `call` is the request about this group that the coordinator is handling, if any. */
type InCall = AtGroup & { call: RoutedCall | undefined }

export type GroupFact = ByType<{
  GroupCallAnswered: AtNode & { call: AnsweredCall }
  GroupsListed: AtNode & { request: GroupRequest<'ListGroups'>; response: ResponseOf<'ListGroups'> }
  /** A coordinator has appended these records in one batch. They are not committed yet. */
  GroupWritten: InCall & { records: readonly LoggedRecord[]; before: StoredGroup; after: StoredGroup }
  ClassicGroupChanged: InCall & { classic: ClassicGroup; change: GroupChange }
  /** An event has ended in which the group was used, so everything that must follow at once has happened. */
  GroupSettled: AtGroup
  /** At each `NodeTick`, for each group that the node serves. */
  GroupTick: AtGroup
}>
