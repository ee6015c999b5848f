/** What a consumer's request does, whichever type its group has. */

import type { InterceptedRequest } from '../../broker/handlers/interceptor.ts'
import { ACKNOWLEDGE_TYPE, type ShareAcknowledgeRequest } from '../../protocol/messages/79-share-acknowledge.ts'

type Batch = ShareAcknowledgeRequest['topics'][number]['partitions'][number]['acknowledgementBatches'][number]

export const isFetch = (api: string): boolean => api === 'Fetch' || api === 'ShareFetch'

/** These have a `memberEpoch`, which is 0 for a member that joins. */
export const isGroupHeartbeat = (api: string): boolean =>
  api === 'ConsumerGroupHeartbeat' || api === 'ShareGroupHeartbeat'

export const isOfShareSession = (api: string): boolean => api === 'ShareFetch' || api === 'ShareAcknowledge'

/** Whether a request accepts or rejects records, which is how a share consumer commits. */
export function finishesRecords({ api, body }: InterceptedRequest): boolean {
  const isFinal = ({ acknowledgeTypes: types }: Batch): boolean =>
    types.includes(ACKNOWLEDGE_TYPE.accept) || types.includes(ACKNOWLEDGE_TYPE.reject)
  return (
    isOfShareSession(api.name) &&
    (body as ShareAcknowledgeRequest).topics.some(({ partitions }) =>
      partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.some(isFinal)),
    )
  )
}

/** Whether a request produces or commits. */
export function isWrite(request: InterceptedRequest): boolean {
  return ['Produce', 'OffsetCommit', 'EndTxn'].includes(request.api.name) || finishesRecords(request)
}
