/**
 * DescribeShareGroupOffsets (key 90), versions 0 and 1: returns the start offsets of share groups, and since version 1 their lag
 * (KIP-1226). An unknown group, topic or partition is not an error, and has the start offset −1.
 *
 * A partition whose share coordinator is unavailable has that error. Kafka reports it as if it had no start offset.
 *
 * Each partition is a call to a share coordinator, through the client that also stores acknowledgements. A large request is therefore
 * served in rounds.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Decoded, Encodable } from '../../protocol/schema.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import type { Access } from '../authorization/access.ts'
import { collectAll } from '../delayed/when-all.ts'
import { named } from '../groups/consumer/group-description.ts'
import { noProgress, type Progress } from '../share-state/share-progress.ts'
import { limitRepeats } from './repeats.ts'
import { handler, type Services } from './services.ts'
import { errorFields, isShareProtocolEnabled } from './share-protocol.ts'

const api = apis.describeShareGroupOffsets
const needs = { perResource: ['Group:Describe', 'Topic:Describe'] } as const

type Asked = Decoded<typeof api.request>['groups'][number]
type AskedTopic = NonNullable<Asked['topics']>[number]
type DescribedTopic = Encodable<typeof api.response>['groups'][number]['topics'][number]
type Allowed = Access<(typeof needs.perResource)[number]>

/** A round ends with the topic that takes it to this many partitions. */
const ROUND_PARTITIONS = 1000

/** One topic of one group, and the list that receives its description. */
interface Reading extends AskedTopic {
  readonly groupId: string
  readonly into: DescribedTopic[]
}

export const handleDescribeShareGroupOffsets = handler(api, needs, (services, { access }, request, answer) => {
  const acceptsGroup = limitRepeats()
  const readings: Reading[] = []
  const asked = request.groups.filter(({ groupId }) => acceptsGroup(groupId))
  const groups = asked.map((group) => {
    const { groupId } = group
    const wanted = topicsOf(services, access, group)
    if (typeof wanted === 'number') return { groupId, topics: [], errorCode: wanted }
    const acceptsTopic = limitRepeats()
    const into: DescribedTopic[] = []
    for (const { topicName, partitions } of wanted) {
      if (acceptsTopic(topicName)) readings.push({ groupId, topicName, partitions, into })
    }
    return { groupId, topics: into, errorCode: errorCode.NONE }
  })
  readInRounds(services, access, readings, () => answer({ throttleTimeMs: 0, groups }))
})

function readInRounds(services: Services, access: Allowed, readings: readonly Reading[], done: () => void): void {
  const { clock } = services.world
  // The partitions of rounds that would begin later get REQUEST_TIMED_OUT.
  const deadlineUs = clock.monotonicUs() + services.settings.value('internal.request.timeout.ms') * 1000
  let next = 0
  const readRound = (): void => {
    const round: Reading[] = []
    for (let size = 0; size < ROUND_PARTITIONS && next < readings.length; next++) {
      round.push(readings[next]!)
      size += Math.max(readings[next]!.partitions.length, 1)
    }
    const isLate = clock.monotonicUs() > deadlineUs
    collectAll<Reading, DescribedTopic>(
      round,
      (reading, finished) => read(services, { access, isLate }, reading, finished),
      (topics) => {
        for (const [at, { into }] of round.entries()) into.push(topics[at]!)
        if (next === readings.length) done()
        else clock.setTimer(0, readRound)
      },
    )
  }
  readRound()
}

function read(
  { image, shareProgress }: Services,
  { access, isLate }: { readonly access: Allowed; readonly isLate: boolean },
  { groupId, topicName, partitions }: Reading,
  done: (topic: DescribedTopic) => void,
): void {
  const error = access.allows('Topic:Describe', topicName) ? errorCode.NONE : errorCode.TOPIC_AUTHORIZATION_FAILED
  const topicId = error === errorCode.NONE ? image.topic(topicName)?.id : undefined
  const respond = (all: readonly Progress[]): void =>
    done({ topicName, topicId: topicId ?? ZERO_UUID, partitions: all.map(withMessage) })
  if (topicId === undefined || groupId === '') respond(partitions.map((index) => noProgress(index, error)))
  else if (isLate) respond(partitions.map((index) => noProgress(index, errorCode.REQUEST_TIMED_OUT)))
  else shareProgress.read(groupId, topicId, partitions, respond)
}

function withMessage({ partitionIndex, startOffset, leaderEpoch, lag, errorCode: code }: Progress) {
  return {
    partitionIndex,
    startOffset,
    leaderEpoch,
    lag,
    errorCode: code,
    errorMessage: errorFields(code).errorMessage,
  }
}

/** Only a request for all topics needs the group's coordinator. */
function topicsOf(services: Services, access: Allowed, { groupId, topics }: Asked): readonly AskedTopic[] | ErrorCode {
  if (!isShareProtocolEnabled(services)) return errorCode.UNSUPPORTED_VERSION
  if (!access.allows('Group:Describe', groupId)) return errorCode.GROUP_AUTHORIZATION_FAILED
  if (topics !== null) return topics
  const shard = services.groups.shardOf(groupId)
  if (typeof shard === 'number') return shard
  const group = shard.shares.get(groupId)
  if (group === undefined) return []
  return named(group.states.initialized, services.image).filter(({ topicName }) =>
    access.allowsQuietly('Topic:Describe', topicName),
  )
}
