/**
 * ShareAcknowledge (key 79), versions 1 and 2: accepts, releases or rejects acquired records (KIP-932), and from version 2
 * renews their locks (KIP-1222). It responds when the share coordinator has stored the outcome.
 *
 * It can close a share session, which releases the member's other records, but cannot open one.
 */

import { apis } from '../../protocol/apis.ts'
import { SHARE_SESSION_EPOCH } from '../../protocol/messages/79-share-acknowledge.ts'
import { outcomeOf } from '../queues/outcome.ts'
import { handler } from './services.ts'
import { acknowledgeAll, identify, refusal, shareNeeds, shareResponse } from './share-requests.ts'

export const handleShareAcknowledge = handler(
  apis.shareAcknowledge,
  shareNeeds,
  (services, context, request, answer) => {
    const { sessions } = services.queues
    const sender = identify(services, context, request)
    if ('errorCode' in sender) return answer(refusal(sender))
    const session = sessions.resume(sender.group, sender.member, request.shareSessionEpoch)
    if (typeof session === 'number') return answer(refusal(outcomeOf(session)))
    const call = { services, context, session }
    acknowledgeAll(call, request, (results) => {
      if (request.shareSessionEpoch === SHARE_SESSION_EPOCH.close) sessions.close(session)
      answer(shareResponse(call, results))
    })
  },
)
