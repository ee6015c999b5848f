/** The facts that the model derives about groups. Each is emitted before it is applied. */

import type { GroupChange } from '../../../broker/observe/group-events.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { GroupRequest, ResponseOf } from './call.ts'
import type { ClassicGroup } from './classic/classic-group.ts'
import type { LoggedRecord, StoredGroup } from './stored-group.ts'
import type { AnsweredCall, GroupState, RoutedCall, Term } from './term.ts'

export interface AtGroup extends AtNode {
  readonly term: Term
  readonly group: GroupState
}

/** `call` is the request about this group that the coordinator is handling, if any. */
export type GroupFact =
  | (AtNode & { readonly type: 'GroupCallAnswered'; readonly call: AnsweredCall })
  | (AtNode & {
      readonly type: 'GroupsListed'
      readonly request: GroupRequest<'ListGroups'>
      readonly response: ResponseOf<'ListGroups'>
    })
  /** A coordinator has appended these records in one batch. They are not committed yet. */
  | (AtGroup & {
      readonly type: 'GroupWritten'
      readonly records: readonly LoggedRecord[]
      readonly before: StoredGroup
      readonly after: StoredGroup
      readonly call: RoutedCall | undefined
    })
  | (AtGroup & {
      readonly type: 'ClassicGroupChanged'
      readonly classic: ClassicGroup
      readonly change: GroupChange
      readonly call: RoutedCall | undefined
    })
  /** An event has ended in which the group was used, so everything that must follow at once has happened. */
  | (AtGroup & { readonly type: 'GroupSettled' })
  /** At each `NodeTick`, for each group that the node serves. */
  | (AtGroup & { readonly type: 'GroupTick' })
