import { errorCode } from '../../../../protocol/errors.ts'
import { indexFor } from '../../../model/groups/catalog.ts'
import { OFFSETS_TOPIC } from '../../../model/groups/stored-group.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import { STATE_TOPIC } from '../../../model/transactions/stored-state.ts'
import { checkEach, protocolRule } from '../../invariant.ts'
import { checkCode, checkEquals } from '../codes.ts'
import { Intervals } from '../intervals.ts'

/** By key type. */
const topics: readonly string[] = [OFFSETS_TOPIC, STATE_TOPIC]
const SEVERAL_KEYS_SINCE = 4

export const foundCoordinators = protocolRule<Intervals>('S31 found coordinators', {
  statement:
    'FindCoordinator names the leader of the partition that stores the group or transactional id, or reports that it has no unfenced leader.',
  source: 'KIP-98; KIP-699',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    FindCoordinatorRequest: (intervals, fact, model) => intervals.begin(model, fact),
    FindCoordinatorResponse(intervals, fact, model) {
      const { request, body } = fact
      const states = intervals.states(model, fact)
      const topic = topics[request.body.keyType]
      const found = request.version < SEVERAL_KEYS_SINCE ? [{ ...body, key: request.body.key }] : body.coordinators
      return checkEach(found, ({ key, errorCode: code, nodeId }) => {
        const what = `FindCoordinator for ${key}`
        if (topic === undefined) return checkCode(what, code, [errorCode.INVALID_REQUEST])
        const expected = states?.map((state) => answerIn(state, topic, key))
        return expected && checkEquals(`${what}, as error code and node,`, [code, nodeId], expected)
      })
    },
  },
})

function answerIn(state: PastState, topic: string, key: string): readonly [code: number, nodeId: number] {
  const topicId = state.topicId(topic)
  const { leader = -1 } = state.partition(topicId, indexFor(key, state.partitionsOf(topicId).length)) ?? {}
  return state.brokers.get(leader)?.isFenced === false
    ? [errorCode.NONE, leader]
    : [errorCode.COORDINATOR_NOT_AVAILABLE, -1]
}
