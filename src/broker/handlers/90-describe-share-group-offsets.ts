/**
 * DescribeShareGroupOffsets (key 90), versions 0 and 1: returns the start offsets of share groups, and since version 1 their lag
 * (KIP-1226). An unknown group, topic or partition is not an error, and has the start offset −1.
 *
 * A partition whose share coordinator is unavailable has that error. Kafka reports it as if it had no start offset.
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
type Described = Encodable<typeof api.response>['groups'][number]
type Allowed = Access<(typeof needs.perResource)[number]>

export const handleDescribeShareGroupOffsets = handler(api, needs, (services, { access }, request, answer) => {
  const isWithinLimit = limitRepeats()
  collectAll<Asked, Described>(
    request.groups.filter(({ groupId }) => isWithinLimit(groupId)),
    (group, done) => describe(services, access, group, done),
    (groups) => answer({ throttleTimeMs: 0, groups }),
  )
})

function describe(services: Services, access: Allowed, asked: Asked, done: (group: Described) => void): void {
  const { groupId } = asked
  const wanted = topicsOf(services, access, asked)
  if (typeof wanted === 'number') return done({ groupId, topics: [], errorCode: wanted })
  const read = (
    { topicName, partitions }: AskedTopic,
    finished: (topic: Described['topics'][number]) => void,
  ): void => {
    const error = access.allows('Topic:Describe', topicName) ? errorCode.NONE : errorCode.TOPIC_AUTHORIZATION_FAILED
    const topicId = error === errorCode.NONE ? services.image.topic(topicName)?.id : undefined
    const respond = (all: readonly Progress[]): void =>
      finished({
        topicName,
        topicId: topicId ?? ZERO_UUID,
        partitions: all.map((each) => ({ ...each, ...errorFields(each.errorCode) })),
      })
    if (topicId === undefined || groupId === '') respond(partitions.map((index) => noProgress(index, error)))
    else services.shareProgress.read(groupId, topicId, partitions, respond)
  }
  collectAll(wanted, read, (topics) => done({ groupId, topics, errorCode: errorCode.NONE }))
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
