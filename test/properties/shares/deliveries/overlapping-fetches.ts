/** The trace does not say which of a session's overlapping fetches has done what, so the model must forget its guesses about them. */

import type { ShareFetchRequest } from '../../../../src/protocol/messages/78-share-fetch.ts'
import { SHARE_SESSION_EPOCH } from '../../../../src/protocol/messages/79-share-acknowledge.ts'
import type { ShareSession } from '../../../../src/sim/model/queues/share-call.ts'
import type { ShareBroker } from '../broker/share-broker.ts'

export function expectOverlappingFetches({ model }: ShareBroker): void {
  const overlapped: ShareSession[] = []
  model.listen({
    // The oldest fetch is credited with all records, but may still acquire its own.
    ShareRecordsAcquired: ({ node }) => {
      for (const { isAlone, fetched } of model.queues.leaderAt(node).calls.values())
        if (!isAlone) for (const part of fetched.values()) delete part.acquired
    },
    // One fetch may have listed a partition that the other has added.
    ShareCallAnswered: ({ call }) => call.isAlone || overlapped.push(call.session!),
    RequestStarted: ({ node, request }) => {
      // A fetch that closes the session can add partitions too.
      const { memberId, shareSessionEpoch, forgottenTopicsData } = request!.body as Partial<ShareFetchRequest>
      if (forgottenTopicsData && shareSessionEpoch === SHARE_SESSION_EPOCH.close)
        for (const call of model.queues.leaderAt(node).calls.values())
          if (call.session?.member === memberId) call.isAlone = false
      for (const { targets } of overlapped.splice(0)) for (const queue of targets.keys()) targets.set(queue, undefined)
    },
  })
}
