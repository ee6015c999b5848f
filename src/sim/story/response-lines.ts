/** Describes the responses that clients receive. */

import { apis } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, batchLastOffset, readBatchHeader } from '../../protocol/record-batch.ts'
import type { AtReplica } from '../model/facts.ts'
import type { Line } from './entry.ts'
import { groupWords } from './group-words.ts'
import { type Narration, offsetRange, producerClause } from './narration.ts'

/** The fields by which the requests of several APIs name a group and a member. */
interface GroupRequest {
  readonly groupId?: string
  readonly groups?: readonly { readonly groupId?: string }[]
  readonly memberId?: string
  readonly transactionalId?: string
}

/** Each clause follows `responds to <client>:`. */
export const responseLines: Narration = {
  Produced: (fact) => {
    const { replica, baseOffset, sent, acks } = fact
    if (sent.length < BATCH_HEADER_BYTES) return refusal(fact, 'a write')
    const { recordCount, producerId, producerEpoch, baseSequence } = readBatchHeader(sent, 0)
    const batch = `the batch of producer ${producerId} in epoch ${producerEpoch} with sequence ${baseSequence}`
    if (fact.errorCode !== errorCode.NONE) return refusal(fact, producerId < 0 ? 'a write' : batch)
    const offsets = [baseOffset, baseOffset + recordCount] as const
    const by = producerClause({ producerId, producerEpoch, baseSequence })
    const what = `records acknowledged at ${offsetRange(...offsets)} of ${replica.name} (acks=${acks < 0 ? 'all' : acks}${by})`
    return { what, kind: 'decision', partition: replica.name, offsets }
  },
  Fetched: (fact) => {
    if (fact.errorCode !== errorCode.NONE) return refusal(fact, `a fetch${epochOf(fact)}`)
    const { replica, records, highWatermark } = fact
    if (records.length < BATCH_HEADER_BYTES) return undefined
    const { baseOffset } = readBatchHeader(records, 0)
    const what = `records of ${replica.name} from offset ${baseOffset}; the high watermark is ${highWatermark}`
    return { what, partition: replica.name, offsets: [baseOffset, batchLastOffset(records, 0) + 1] }
  },
  OffsetListed: (fact) => {
    if (fact.errorCode !== errorCode.NONE) return refusal(fact, `ListOffsets${epochOf(fact)}`)
    const { replica, requestedTimestamp, offset } = fact
    const what = `offset ${offset} of ${replica.name} for timestamp ${requestedTimestamp}${epochOf(fact)}`
    return { what, kind: 'routine', partition: replica.name }
  },
  RecordsDeleted: (fact) => {
    if (fact.errorCode !== errorCode.NONE) return refusal(fact, `the deletion below offset ${fact.requestedOffset}`)
    const { replica, lowWatermark } = fact
    const what = `the records of ${replica.name} below offset ${lowWatermark} are deleted`
    return { what, kind: 'decision', partition: replica.name, offsets: [0, lowWatermark + 1] }
  },
  CreateTopicsResponse: ({ request, body }) => {
    const outcome = request.body.validateOnly ? 'does not exist and could be created' : 'is created'
    return body.topics.map(({ name, errorCode: code }) => ({
      what: code === errorCode.NONE ? `topic ${name} ${outcome}` : `topic ${name}: ${errorName(code)}`,
      resource: name,
    }))
  },
  InitProducerIdResponse: ({ request, body: { errorCode: code, producerId } }) => {
    const what = code === errorCode.NONE ? `producer id ${producerId}` : `no producer id: ${errorName(code)}`
    return request.body.transactionalId ? undefined : { what, kind: 'routine' }
  },
  Response: ({ request, body }, { topicNames }) => {
    const { groupId, groups, memberId, transactionalId } = request.body as GroupRequest
    const group = groupId || groups?.[0]?.groupId
    if (group === undefined) return undefined
    const clauses = groupWords(request, body, topicNames)
    if (request.api === apis.offsetFetch) return clauses.map((what) => ({ what, group }))
    const isCommit = request.api === apis.offsetCommit || request.api === apis.txnOffsetCommit
    const member = isCommit && memberId ? `, as member ${memberId}` : ''
    const ofTransaction = request.api === apis.txnOffsetCommit && transactionalId !== undefined && { transactionalId }
    return clauses.map((what) => ({ what: what + member, kind: 'decision', group, ...ofTransaction }))
  },
}

function refusal({ replica, errorCode: code }: AtReplica & { readonly errorCode: number }, asked: string): Line {
  return { what: `${errorName(code)} for ${asked} (${replica.name})`, partition: replica.name }
}

function epochOf({ requestedEpoch }: { readonly requestedEpoch: number }): string {
  return requestedEpoch < 0 ? '' : ` in leader epoch ${requestedEpoch}`
}
