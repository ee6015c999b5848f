/** Turns findings about a group or a call into listeners. A violation names the group, and the partition that stores it. */

import { errorCode } from '../../../protocol/errors.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Call, GroupApi } from '../../model/groups/call.ts'
import type { ConsumerGroup } from '../../model/groups/consumer-group.ts'
import type { AtGroup } from '../../model/groups/facts.ts'
import type { ShareGroup } from '../../model/groups/share-group.ts'
import type { AnsweredCall } from '../../model/groups/term.ts'
import type { Model } from '../../model/model.ts'
import { type Finding, outcomeOf } from '../findings.ts'
import type { Outcome } from '../invariant.ts'

export type Written = FactOf<'GroupWritten'>

/** `the SyncGroup of billing-0 for the group billing`. */
export function nameOf({ api, clientId, groupId }: Call): string {
  return `the ${api} of ${clientId} for the group ${groupId}`
}

export function inGroup({ term, group }: Pick<AtGroup, 'term' | 'group'>, finding: Finding): Outcome {
  if (!finding) return finding === false || undefined
  return { message: `in the group ${group.id} at ${term.node.name}, ${finding}`, partition: term.replica.name }
}

export function ofGroup<Fact extends AtGroup>(check: (fact: Fact, model: Model) => Finding) {
  return (_: unknown, fact: Fact, model: Model): Outcome => inGroup(fact, check(fact, model))
}

type WriteCheck<Group> = (fact: Written, after: Group, before?: Group) => Finding

/** Checks the writes that create or change a consumer group, and with `ofShare` those of a share group. */
export function ofConsumerGroup(check: WriteCheck<ConsumerGroup>, ofShare?: WriteCheck<ShareGroup>) {
  return (_: unknown, fact: Written): Outcome => {
    const { share } = fact.after
    if (share !== undefined && share !== fact.before.share)
      return inGroup(fact, ofShare?.(fact, share, fact.before.share))
    const before = fact.before.consumer
    const after = fact.after.consumer
    return after === undefined || after === before ? undefined : inGroup(fact, check(fact, after, before))
  }
}

type CallChecks = { readonly [Name in GroupApi]?: (call: AnsweredCall<Name>) => Finding }

/** Checks the calls that have rightly succeeded at their coordinator. `S16 errors have a cause` checks the others. */
export function ofSuccess(where: 'after' | 'in the response to', checks: CallChecks) {
  return (_: unknown, { call }: FactOf<'GroupCallAnswered'>): Outcome => {
    if (call.error !== errorCode.NONE || call.errors.length > 0 || call.term === undefined) return undefined
    const finding = checks[call.api]?.(call as never)
    const partition = call.term.replica.name
    return outcomeOf(finding, (problem) => ({ message: `${where} ${nameOf(call)}, ${problem}`, partition }))
  }
}
