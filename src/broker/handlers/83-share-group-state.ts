/**
 * The APIs of the share coordinator (KIP-932), which brokers send to each other: InitializeShareGroupState (key 83),
 * ReadShareGroupState (84), WriteShareGroupState (85), DeleteShareGroupState (86) and ReadShareGroupStateSummary (87).
 *
 * Version 1 of the write and the summary adds the number of finished records (KIP-1226). As in Kafka, a request without a group, or
 * with a topic without partitions, gets an empty response.
 */

import { errorCode } from '../../protocol/errors.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { type ShareStateOperation, shareStateApis } from '../coordinator/share-state-client.ts'
import { collectAll } from '../delayed/when-all.ts'
import { callerOf } from '../share-state/callers.ts'
import type { Outcome } from '../share-state/share-shard.ts'
import { limitRepeats } from './repeats.ts'
import { type Handler, handler } from './services.ts'
import { errorFields } from './share-protocol.ts'

const NO_STATE = {
  stateEpoch: 0,
  leaderEpoch: 0,
  startOffset: -1,
  deliveryCompleteCount: -1,
  stateBatches: [],
  progressEpoch: -1,
}
const FAILED = { ...NO_STATE, startOffset: 0 }

export const shareStateHandlers: readonly Handler[] = (Object.keys(shareStateApis) as ShareStateOperation[]).map(
  handlerOf,
)

function handlerOf(operation: ShareStateOperation): Handler {
  // The messages of the other APIs have all fields of this one.
  const api = shareStateApis[operation] as unknown as typeof shareStateApis.delete
  return handler(
    api,
    {
      required: ['Cluster:ClusterAction'],
      denied: (denial, request) =>
        responseTo(request.topics, () => ({ error: denial.errorCode, message: denial.errorMessage })),
    },
    ({ shareCoordinator, observer }, { clientId }, request, respond) => {
      if (observer.watching) observer.tell({ type: 'ShareStateRequestStarted', clientId, operation, request })
      const answer = (response: ReturnType<typeof responseTo>): void => {
        if (observer.watching) observer.tell({ type: 'ShareStateRequestAnswered', request, response })
        respond(response)
      }
      const { groupId } = request
      if (groupId === '' || request.topics.some(({ partitions }) => partitions.length === 0))
        return answer({ results: [] })
      const caller = callerOf(clientId)
      const accepts = limitRepeats()
      const topics = request.topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.filter(({ partition }) => accepts(`${topicId}${partition}`)),
      }))
      const asked = topics.flatMap(({ topicId, partitions }) => partitions.map((fields) => ({ topicId, fields })))
      const perform = ({ topicId, fields }: (typeof asked)[number], done: (outcome: Outcome) => void): void => {
        const key = { groupId, topicId, partition: fields.partition }
        const shard = shareCoordinator.shardOf(key)
        if (typeof shard === 'number') done({ error: shard })
        else shard.perform(operation, { caller, key }, fields, done)
      }
      collectAll(asked, perform, (outcomes) => {
        let at = 0
        answer(responseTo(topics, () => outcomes[at++]!))
      })
    },
  )
}

function responseTo(topics: Decoded<typeof shareStateApis.delete.request>['topics'], nextOutcome: () => Outcome) {
  const results = topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partition }) => resultOf(partition, nextOutcome())),
  }))
  return { results }
}

/** Has the fields of all five responses. Each schema encodes its own. */
function resultOf(partition: number, { error, message, state }: Outcome) {
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches, progressEpoch } =
    error === errorCode.NONE ? (state ?? NO_STATE) : FAILED
  return {
    partition,
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    stateBatches,
    progressEpoch,
    ...errorFields(error, message),
  }
}
