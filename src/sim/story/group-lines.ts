/** Describes the terms of all coordinators, and the decisions about groups. `group-words.ts` describes the responses that members receive. */

import { isShareStatePartition } from '../model/queues/state-log.ts'
import { isStatePartition } from '../model/transactions/stored-state.ts'
import type { Line } from './entry.ts'
import type { Narration } from './narration.ts'

const MEMBER_STATES = {
  stable: 'has its whole assignment',
  revoking: 'must revoke partitions',
  waiting: 'waits for partitions that others must revoke',
  away: 'is away',
}

const decision = (what: string, group: string): Line => ({ what, kind: 'decision', group })

const contentOf = (partition: string): string =>
  `the ${isStatePartition(partition) ? 'transactions' : isShareStatePartition(partition) ? 'share states' : 'groups'} of ${partition}`

export const groupLines: Narration = {
  CoordinatorLoading: ({ partition }) => ({ what: `starts to load ${contentOf(partition)}`, partition }),
  CoordinatorLoaded: ({ node, partition, endOffset }, model) => ({
    what: `has loaded ${contentOf(partition)} up to offset ${endOffset}, and coordinates them`,
    kind: endOffset === 0 && model.node(node).incarnation <= 1 ? 'routine' : 'decision',
    partition,
  }),
  CoordinatorLoadFailed: ({ partition, problem }) => ({
    what: `cannot load ${contentOf(partition)}: ${problem}`,
    kind: 'decision',
    partition,
  }),
  CoordinatorResigned: ({ partition }) => ({ what: `no longer coordinates ${contentOf(partition)}`, partition }),
  OffsetsExpired: ({ partition, offsets }) => ({
    what: `deletes committed offsets in ${partition}: ${offsets}`,
    kind: 'decision',
    partition,
  }),
  MemberJoined: ({ group, memberId, replacedId }) =>
    replacedId === undefined
      ? { what: `adds ${memberId} to group ${group}`, group }
      : decision(`replaces ${replacedId} by ${memberId} in group ${group}`, group),
  MemberRemoved: ({ group, memberId, reason }) => decision(`removes ${memberId} from group ${group}: ${reason}`, group),
  RebalanceBegun: ({ group, groupType, generation, reason }) => {
    const when = groupType === 'classic' ? 'after generation' : 'to epoch'
    return {
      what: `rebalances group ${group} ${when} ${generation}, because ${reason.replace(/ \(client id [^)]*\)/, '')}`,
      group,
    }
  },
  GenerationBegun: ({ group, generation, leaderId }) => ({
    what: `begins generation ${generation} of group ${group}, and waits for the assignment of ${leaderId}`,
    group,
  }),
  GenerationCompleted: ({ group, generation }) => ({
    what: `completes generation ${generation} of group ${group}`,
    group,
  }),
  MemberReconciled: ({ group, memberId, epoch, state }) =>
    decision(`puts ${memberId} in epoch ${epoch} of group ${group}; the member ${MEMBER_STATES[state]}`, group),
  GroupConverted: ({ group, groupType }) => decision(`converts group ${group} to the ${groupType} protocol`, group),
}
