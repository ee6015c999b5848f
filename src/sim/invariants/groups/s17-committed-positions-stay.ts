/**
 * S17: a commit that was acknowledged is in the committed log, and from then on OffsetFetch answers it, or a later one, whichever node
 * coordinates the group. Who is answered too early, or by a coordinator that has not loaded everything, has records processed
 * again or passes over them. Sources: KAFKA-16030, KAFKA-5600.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { OffsetCommitRequest, OffsetCommitResponse } from '../../../protocol/messages/08-offset-commit.ts'
import type { OffsetFetchRequest, OffsetFetchResponse } from '../../../protocol/messages/09-offset-fetch.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { GroupInvariant, GroupJudged } from './group-invariant.ts'
import { NO_POSITION } from './group-records.ts'

export function committedPositionsStay(): GroupInvariant {
  return {
    name: 'S17 committed positions stay',
    source: 'KAFKA-16030; KAFKA-5600',
    onResponse(judged, response) {
      if (response.request.api === apis.offsetCommit) checkCommitted(judged, response)
      else if (response.request.api === apis.offsetFetch) checkFetched(judged, response)
    },
  }
}

function checkCommitted(judged: GroupJudged, response: SeenResponse): void {
  const { groupId, topics } = response.request.body as OffsetCommitRequest
  const answered = response.body as OffsetCommitResponse
  const known = judged.known(response, groupId)
  if (known === undefined) return
  const { records, from } = known
  for (const [at, { name, topicId, partitions }] of topics.entries()) {
    const topic = name || judged.topicNamed(topicId)
    for (const [partitionAt, { partitionIndex, committedOffset }] of partitions.entries()) {
      const code = answered.topics[at]?.partitions[partitionAt]?.errorCode
      if (code !== errorCode.NONE || topic === undefined) continue
      const [, ...since] = records.positions(groupId, topic, partitionIndex, from)
      if (since.some(({ value }) => value === committedOffset)) continue
      return judged.broken(
        `${judged.nameOf(response.request.server)} acknowledged the commit of offset ${committedOffset} of ${topic}-${partitionIndex} for the group ${groupId}, but its record is not committed in ${records.log.name}`,
        { partition: records.log.name },
      )
    }
  }
}

function checkFetched(judged: GroupJudged, response: SeenResponse): void {
  const { groupId } = response.request.body as OffsetFetchRequest
  const { groups, ...alone } = response.body as OffsetFetchResponse
  for (const { groupId: group, errorCode: code, topics } of groups.length > 0 ? groups : [{ ...alone, groupId }]) {
    const known = judged.known(response, group)
    if (code !== errorCode.NONE || known === undefined) continue
    const { records, from } = known
    for (const { name, partitions, ...ids } of topics) {
      const topic = name || ('topicId' in ids ? judged.topicNamed(ids.topicId) : undefined)
      for (const { partitionIndex, committedOffset, errorCode: problem } of partitions) {
        if (problem !== errorCode.NONE || topic === undefined) continue
        const possible = records.positions(group, topic, partitionIndex, from).map(({ value }) => value)
        if (possible.some((position) => position === committedOffset)) continue
        return judged.broken(
          `${judged.nameOf(response.request.server)} returned ${wordOf(committedOffset)} as the position of the group ${group} in ${topic}-${partitionIndex}, but the group committed ${possible.map(wordOf).join(', then ')}`,
          { partition: records.log.name },
        )
      }
    }
  }
}

function wordOf(position: number | bigint): string {
  return position === NO_POSITION ? 'nothing' : String(position)
}
