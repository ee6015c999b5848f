import { errorCode } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import { protocolRule } from '../../invariant.ts'

/** What the responses of one session have last reported, by topic and partition. */
type Reported = Map<string, { readonly highWatermark: number; readonly logStartOffset: number }>

type Result = FactOf<'FetchResponse'>['body']['responses'][number]['partitions'][number]

/** The state is by session id. */
export const incrementalResponses = protocolRule('S30 incremental fetches omit what has not changed', {
  statement:
    'A response in a fetch session lists a partition only if it has records, an error or other offsets than before, or if the request has named it.',
  source: 'KIP-227',
  scope: 'node',
  initial: () => new Map<number, Reported>(),
  on: {
    ProcessEnded: (sessions) => sessions.clear(),
    FetchResponse(sessions, { request, body: { sessionId, responses } }, { topicNames }) {
      if (sessionId === 0) return undefined
      const { sessionEpoch, topics } = request.body
      const reported: Reported = (sessionEpoch > 0 && sessions.get(sessionId)) || new Map()
      sessions.set(sessionId, reported)
      for (const { topic, topicId, partitions } of topics)
        for (const { partition } of partitions) reported.delete(`${topic}${topicId}/${partition}`)
      for (const { topic, topicId, partitions } of responses) {
        for (const result of partitions) {
          const { partitionIndex, highWatermark, logStartOffset } = result
          const key = `${topic}${topicId}/${partitionIndex}`
          const before = reported.get(key)
          const isSame = before?.highWatermark === highWatermark && before.logStartOffset === logStartOffset
          if (isRefused(result)) reported.delete(key)
          else if (!isSame) reported.set(key, { highWatermark, logStartOffset })
          else if (!result.records?.length && result.preferredReadReplica < 0) {
            const partition = `${topic || topicNames.get(topicId)}-${partitionIndex}`
            return {
              message: `the fetch of ${request.clientId} in session epoch ${sessionEpoch} returned ${partition} unchanged`,
              partition,
            }
          }
        }
      }
      return true
    },
  },
})

/** A client ignores the offsets in such a result. */
function isRefused({ errorCode: code, divergingEpoch }: Result): boolean {
  return code !== errorCode.NONE || divergingEpoch.endOffset >= 0
}
