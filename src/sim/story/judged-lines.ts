/** Describes the steps that are too frequent or too detailed for a timeline, when one of them violates an invariant. */

import { apis } from '../../protocol/apis.ts'
import { errorName } from '../../protocol/errors.ts'
import type { Fact, FactOf } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { Line } from './entry.ts'
import { groupWords } from './group-words.ts'
import { metadataLines } from './metadata-lines.ts'
import { failedWriteLine, stateRequestLine } from './share-state-lines.ts'
import { flushedEnds } from './voter-lines.ts'

/** A decision may have many parts. */
const CLAUSES_MAX = 3

/** `partition` is that of the violation. */
export function judgedLine(fact: Fact, model: Model, partition: string | undefined): Line | undefined {
  switch (fact.type) {
    case 'ControllerDecided': {
      const lines = metadataLines(fact.records, fact.after, model)
      const clauses = lines.filter((line) => [undefined, partition].includes(line.partition)).map(({ what }) => what)
      const types = new Set(fact.records.map(({ type }) => type))
      return { what: `decides as the controller: ${firstOf(clauses.length > 0 ? clauses : [...types])}` }
    }
    case 'GroupWritten':
      return groupWrite(fact)
    case 'GroupCallAnswered':
      return groupResponse(fact, model)
    case 'QuorumHighWatermarkMoved':
      return {
        what: `moves the high watermark of the metadata log to ${fact.highWatermark} (${flushedEnds(model, fact.node)})`,
      }
    case 'VoterCalled':
      return {
        what: `calls voter ${fact.voterId}${model.quorum.hasLedSince(fact.voterId, 0) ? ', a former leader,' : ''} at port ${fact.port}`,
      }
    case 'ShareStateCallStarted':
      return stateRequestLine(fact, model)
    case 'CoordinatorWrote':
      return failedWriteLine(fact, model)
    case 'ImageApplied':
      return { what: `applies the metadata below offset ${fact.endOffset}` }
    case 'ProblemLogged':
      return { what: `logs: ${fact.message}` }
    case 'CleaningBegun': {
      const tombstones = fact.removesTombstones ? ', and to remove tombstones' : ''
      return { what: `starts to compact ${partition} below offset ${fact.endOffset}${tombstones}` }
    }
    case 'FollowerFetched': {
      const fetch = `a fetch of ${partition} by node ${fact.follower} at offset ${fact.offset}`
      return { what: `accepts ${fetch}; it had assumed that this follower's log ends at ${fact.previousOffset}` }
    }
    case 'TransactionsRebuilt':
      return { what: `finds open transactions in ${partition} of: ${fact.openProducerIds.join(', ') || 'no producer'}` }
    default:
      return undefined
  }
}

function groupWrite({ term: { catalog }, group: { id: group }, records, after, call }: FactOf<'GroupWritten'>): Line {
  const clauses = records.flatMap(({ record: { type, key, value } }) => {
    if ('partition' in key)
      return `${value && 'offset' in value ? `offset ${value.offset}` : 'no offset'} of ${key.topic}-${key.partition}`
    if (type === 'GroupMetadata') return value ? `generation ${value.generation}` : 'no classic group'
    if (type === 'ShareGroupStatePartitionMetadata' && value) {
      const names = value.initializingTopics.flatMap((one) =>
        one.partitions.map((index) => `${one.topicName}-${index}`),
      )
      const deleting = value.deletingTopics.map(({ topicName }) => `the states of ${topicName} are to be deleted`)
      return [...(names.length === 0 ? [] : [`new states are due for ${names.join(', ')}`]), ...deleting]
    }
    if (type === 'ConsumerGroupMetadata') return value ? `epoch ${value.epoch}` : 'no consumer group'
    if (type !== 'ConsumerGroupCurrentMemberAssignment') return []
    const member = after.consumer?.members.get(key.memberId)
    return `${key.memberId} ${member ? `in epoch ${member.epoch} with ${catalog.namesOf(member.assigned)}` : 'removed'}`
  })
  const cause = call === undefined ? '' : `, for the ${call.api} of ${call.clientId}`
  return { what: `stores in group ${group}${cause}: ${firstOf(clauses) || 'its members'}`, group }
}

function groupResponse({ call }: FactOf<'GroupCallAnswered'>, { topicNames }: Model): Line {
  const api = Object.values(apis).find(({ name }) => name === call.api)!
  const clauses = groupWords({ api, body: call.body }, call.response, topicNames)
  const epoch = 'memberEpoch' in call.body ? ` in member epoch ${call.body.memberEpoch}` : ''
  const outcome = firstOf(clauses) || `${call.api} for ${call.groupId}${epoch}: ${errorName(call.error)}`
  return { what: `responds to ${call.clientId}: ${outcome}`, group: call.groupId }
}

function firstOf(clauses: readonly string[]): string {
  return clauses.slice(0, CLAUSES_MAX).join('; ') + (clauses.length > CLAUSES_MAX ? '; …' : '')
}
