/** OffsetCommit and OffsetFetch of older versions, through the codecs. */

import { beforeEach, expect, it } from 'vitest'
import { Groups } from '../../../../src/broker/groups/groups.ts'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { correctRules } from '../../../../src/broker/rules.ts'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../src/properties/fixtures/metadata-records.ts'
import { type Api, apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../../../src/protocol/schema.ts'
import { InternalTopic } from '../../../support/broker/coordinator/internal-topic.ts'
import { askHandler } from '../../../support/broker/handlers/ask-handler.ts'

const MINUTE_MS = 60_000

let broker: InternalTopic
let groups: Groups

beforeEach(async () => {
  broker = await InternalTopic.start({}, ({ machine, observer, settings, image, partitions }) => {
    const about = { world: machine.world, observer, settings, image, partitions }
    groups = new Groups({
      ...about,
      rules: correctRules,
      hasFellowVoters: false,
      askController: () => undefined,
      shareState: { call: () => undefined },
    })
  })
  broker.commit(topicRecord('orders', topicIdOf(2)), partitionRecord(topicIdOf(2), 0))
})

function ask<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  request: Encodable<Request>,
): Promise<Decoded<Response>> {
  const { machine, image, settings } = broker
  const { world } = machine
  const services: Partial<Services> = { world, image, settings, groups }
  const run = (start: (done: (answer: unknown) => void) => void): Promise<unknown> =>
    machine.run(
      new Promise((resolve) => {
        start((answer) => {
          world.promises.mark()
          resolve(answer)
        })
      }),
    )
  return askHandler({ services, listener: 'broker', run }, api, version, request)
}

async function commit(version: number, offset: number, about: object = {}): Promise<string> {
  const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: 'note' }]
  const body = { groupId: 'group', memberId: '', topics: [{ name: 'orders', partitions }], ...about }
  const { topics } = await ask(apis.offsetCommit, version, body)
  return errorName(topics[0]!.partitions[0]!.errorCode)
}

it('one group is asked for until version 7, several after that', async () => {
  await commit(2, 5)
  const topics = [{ name: 'orders', partitionIndexes: [0, 1] }]
  const expected = [
    { partitionIndex: 0, committedOffset: 5, metadata: 'note', errorCode: 0 },
    { partitionIndex: 1, committedOffset: -1, metadata: '', errorCode: 0 },
  ]
  for (const version of [1, 5, 7]) {
    const one = await ask(apis.offsetFetch, version, { groupId: 'group', topics })
    expect(one.topics[0]!.partitions).toMatchObject(expected)
  }
  const several = await ask(apis.offsetFetch, 8, {
    groups: ['group', 'nobody'].map((groupId) => ({ groupId, topics })),
  })
  expect(several.groups.map(({ groupId }) => groupId)).toEqual(['group', 'nobody'])
  expect(several.groups[0]!.topics[0]!.partitions).toMatchObject(expected)
  expect(several.groups[1]!.topics[0]!.partitions[0]!.committedOffset).toBe(-1)
})

it.each([
  [2, 2],
  [1000, 17],
])('a group or partition that is requested %i times is returned %i times', async (requested, returned) => {
  await commit(2, 5)
  const topics = [{ name: 'orders', partitionIndexes: [...new Array<number>(requested).fill(0), 1] }]
  const one = await ask(apis.offsetFetch, 2, { groupId: 'group', topics })
  const offsets = one.topics[0]!.partitions.map(({ committedOffset }) => committedOffset)
  expect(offsets).toEqual([...new Array<number>(returned).fill(5), -1])

  const ids = [...new Array<string>(requested).fill('group'), 'other']
  const responses = [
    await ask(apis.offsetFetch, 8, { groups: ids.map((groupId) => ({ groupId, topics: null })) }),
    await ask(apis.describeGroups, 5, { groups: ids, includeAuthorizedOperations: false }),
    await ask(apis.consumerGroupDescribe, 0, { groupIds: ids, includeAuthorizedOperations: false }),
  ]
  for (const response of responses) {
    expect(response.groups.map(({ groupId }) => groupId)).toEqual(ids.slice(requested - returned))
  }
})

it('version 1 repeats the error of a group for each partition', async () => {
  broker.elect(2)
  const topics = [{ name: 'orders', partitionIndexes: [0] }]
  const first = await ask(apis.offsetFetch, 1, { groupId: 'group', topics })
  expect(errorName(first.topics[0]!.partitions[0]!.errorCode)).toBe('NOT_COORDINATOR')
  const second = await ask(apis.offsetFetch, 2, { groupId: 'group', topics })
  expect([errorName(second.errorCode), second.topics]).toEqual(['NOT_COORDINATOR', []])
})

it('a commit for an unknown group gets ILLEGAL_GENERATION before version 9', async () => {
  const member = { generationIdOrMemberEpoch: 3, memberId: 'me' }
  expect(await commit(8, 5, member)).toBe('ILLEGAL_GENERATION')
  expect(await commit(9, 5, member)).toBe('GROUP_ID_NOT_FOUND')
})

it('versions 2 to 4 say how long an offset is kept', async () => {
  await commit(4, 5, { retentionTimeMs: 15 * MINUTE_MS })
  const all = () => ask(apis.offsetFetch, 8, { groups: [{ groupId: 'group', topics: null }] })
  await broker.pass(11 * MINUTE_MS)
  expect((await all()).groups[0]!.topics).toHaveLength(1)
  await broker.pass(10 * MINUTE_MS)
  expect((await all()).groups[0]!.topics).toEqual([])
})

it('a fetch that times out gets NOT_COORDINATOR, the only error that older consumers retry', async () => {
  broker = await InternalTopic.start({ replicas: [1, 2] }, ({ machine, observer, settings, image, partitions }) => {
    const about = { world: machine.world, observer, settings, image, partitions }
    groups = new Groups({
      ...about,
      rules: correctRules,
      hasFellowVoters: false,
      askController: () => undefined,
      shareState: { call: () => undefined },
    })
  })
  broker.commit(topicRecord('orders', topicIdOf(2)), partitionRecord(topicIdOf(2), 0))
  expect(await commit(8, 5)).toBe('COORDINATOR_NOT_AVAILABLE')
  const { groups: found } = await ask(apis.offsetFetch, 8, {
    requireStable: true,
    groups: [{ groupId: 'group', topics: null }],
  })
  expect(errorName(found[0]!.errorCode)).toBe('NOT_COORDINATOR')
})
