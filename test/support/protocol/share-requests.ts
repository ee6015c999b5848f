/** Requests of a member of the share group `work` for one partition, and their responses as short texts. */

import type { apis } from '../../../src/protocol/apis.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import type { ShareFetchRequest } from '../../../src/protocol/messages/78-share-fetch.ts'
import { ACKNOWLEDGE_TYPE } from '../../../src/protocol/messages/79-share-acknowledge.ts'
import type { Decoded } from '../../../src/protocol/schema.ts'
import type { Uuid } from '../../../src/protocol/uuid.ts'

/** The first offset, the last offset, and the types. */
export type Ack = readonly [number, number, ...(keyof typeof ACKNOWLEDGE_TYPE)[]]

/** Returns a function that builds the session's next request, which suits both APIs. */
export function requestsOf(memberId: string, topicId: Uuid) {
  let epoch = 0
  return (acks: readonly Ack[] = [], fields: Partial<ShareFetchRequest> = {}) => {
    const acknowledgementBatches = acks.map(([firstOffset, lastOffset, ...types]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes: types.map((type) => ACKNOWLEDGE_TYPE[type]),
    }))
    return {
      groupId: 'work',
      memberId,
      shareSessionEpoch: fields.shareSessionEpoch ?? epoch++,
      maxWaitMs: 40,
      minBytes: 1,
      maxRecords: 500,
      batchSize: 500,
      forgottenTopicsData: [],
      topics: [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }],
      ...fields,
    }
  }
}

/** The first error, or else the acquired ranges with their delivery counts, such as `0-4#1 7-7#2`. */
export function textOf({
  errorCode,
  responses,
}: Decoded<(typeof apis)['shareFetch' | 'shareAcknowledge']['response']>): string {
  const result = { errorCode, acknowledgeErrorCode: 0, acquiredRecords: [], ...responses[0]?.partitions[0] }
  const error = result.errorCode || result.acknowledgeErrorCode
  if (error !== 0) return errorName(error)
  return result.acquiredRecords.map((each) => `${each.firstOffset}-${each.lastOffset}#${each.deliveryCount}`).join(' ')
}
