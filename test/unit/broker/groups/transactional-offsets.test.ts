/** TxnOffsetCommit, and the markers that end its transactions. */

import { beforeEach, describe, expect, it } from 'vitest'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { joining } from '../../../support/broker/groups/group-broker.ts'
import { aloneWithAll, beat, look } from '../../../support/broker/groups/mixed-broker.ts'
import { type CommitFields, TransactingBroker } from './transacting-broker.ts'

const UNSTABLE = 'UNSTABLE_OFFSET_COMMIT'
const DAY_MS = 86_400_000

let scene: TransactingBroker

beforeEach(async () => {
  scene = await TransactingBroker.start()
})

const logEnd = () => scene.broker.topic.partition().log.endOffset

describe('an offset in a transaction', () => {
  it.each([0, 1, 2, 3, 4, 5])('is pending until the commit marker, in version %i', async (version) => {
    scene.commit(1)
    expect(await scene.send(2, {}, version)).toBe('NONE')
    expect([await scene.fetch(false), await scene.fetch(true), await scene.fetch(true, 1)]).toEqual([1, UNSTABLE, -1])
    expect(await scene.mark(true)).toBe('NONE')
    expect([await scene.fetch(false), await scene.fetch(true)]).toEqual([2, 2])
  })

  it('never takes effect after an abort marker', async () => {
    scene.commit(1)
    await scene.send(2)
    await scene.mark(false)
    await scene.mark(true)
    expect([await scene.fetch(false), await scene.fetch(true)]).toEqual([1, 1])
  })

  it('does not replace an offset that was committed after it', async () => {
    await scene.send(2)
    scene.commit(3)
    await scene.mark(true)
    expect([await scene.fetch(false), await scene.fetch(true)]).toEqual([3, 3])
  })

  it('is not ended by the marker of another producer', async () => {
    await scene.send(2)
    await scene.send(3, { producerId: 8 })
    await scene.mark(false, { producerId: 8 })
    expect(await scene.fetch(true)).toBe(UNSTABLE)
  })

  it('is still pending after a restart', async () => {
    await scene.send(2)
    await scene.broker.topic.restart()
    await scene.broker.topic.pass()
    expect(await scene.fetch(true)).toBe(UNSTABLE)
    await scene.mark(true)
    expect(await scene.fetch(true)).toBe(2)
  })
})

describe('while the marker is not replicated', () => {
  async function appendMarker(settings: Record<string, string> = {}) {
    scene = await TransactingBroker.start([1, 2], settings)
    const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, committedOffset: 2, committedMetadata: '' }))
    scene.commit(1)
    void scene.beginSend(2, { topics: [{ name: 'a', partitions }] })
    await scene.broker.topic.pass()
    scene.broker.topic.replicate()
    return { marked: scene.beginMark(true) }
  }

  it('a fetch returns the earlier offset', async () => {
    const { marked } = await appendMarker()
    expect([await scene.fetch(false), await scene.fetch(false, 1)]).toEqual([1, -1])
    scene.broker.topic.replicate()
    expect([await scene.run(marked), await scene.fetch(false), await scene.fetch(false, 1)]).toEqual(['NONE', 2, 2])
  })

  it('a fetch waits if the transaction has more offsets than the coordinator tracks', async () => {
    await appendMarker({ 'internal.offsets.unreplicated.changes': '1' })
    expect(await scene.fetch(false)).toBe('NOT_COORDINATOR')
    scene.broker.topic.replicate()
    expect(await scene.fetch(false)).toBe(2)
  })

  it('a stable fetch returns neither offset, and the marker is not acknowledged', async () => {
    const { marked } = await appendMarker()
    expect([await scene.fetch(true), await scene.run(marked)]).toEqual(['NOT_COORDINATOR', 'NOT_LEADER_OR_FOLLOWER'])
    scene.broker.topic.replicate()
    expect(await scene.fetch(true)).toBe(2)
  })

  it('the loss of leadership makes the transaction coordinator look for the new leader', async () => {
    const { marked } = await appendMarker()
    scene.broker.topic.elect(2)
    expect([await scene.run(marked), await scene.mark(true)]).toEqual([
      'NOT_LEADER_OR_FOLLOWER',
      'NOT_LEADER_OR_FOLLOWER',
    ])
    expect(await scene.send(3)).toBe('NOT_COORDINATOR')
  })
})

describe('the transaction', () => {
  it('is verified before its first append, and version 5 adds the partition', async () => {
    await scene.send(1, {}, 4)
    await scene.send(2, {}, 4)
    await scene.mark(true)
    await scene.send(3, { producerEpoch: 4 }, 5)
    expect(scene.verifyOnly).toEqual([true, false])
  })

  it.each([
    ['TRANSACTION_ABORTABLE', 4, 'TRANSACTION_ABORTABLE'],
    ['TRANSACTION_ABORTABLE', 3, 'INVALID_TXN_STATE'],
    ['PRODUCER_FENCED', 5, 'INVALID_PRODUCER_EPOCH'],
    ['CONCURRENT_TRANSACTIONS', 5, 'CONCURRENT_TRANSACTIONS'],
    ['COORDINATOR_LOAD_IN_PROGRESS', 2, 'COORDINATOR_LOAD_IN_PROGRESS'],
    ['COORDINATOR_LOAD_IN_PROGRESS', 1, 'COORDINATOR_NOT_AVAILABLE'],
    [undefined, 2, 'COORDINATOR_LOAD_IN_PROGRESS'],
    [undefined, 1, 'COORDINATOR_NOT_AVAILABLE'],
  ] as const)('that its coordinator refuses with %s fails in version %i with %s', async (refusal, version, error) => {
    scene.verification = refusal && errorCode[refusal]
    expect([await scene.send(2, {}, version), logEnd()]).toEqual([error, 0])
  })

  it('is not opened again by a commit that its marker has overtaken', async () => {
    const late = scene.beginSend(2, {}, 3)
    await scene.mark(false)
    expect([await scene.run(late), await scene.fetch(true)]).toEqual(['INVALID_TXN_STATE', -1])
  })

  it('of a fenced producer commits nothing', async () => {
    await scene.send(2)
    await scene.mark(false, { producerEpoch: 4 })
    expect([await scene.send(3), await scene.fetch(true)]).toEqual(['INVALID_PRODUCER_EPOCH', -1])
  })

  it.each([
    [{ producerEpoch: 2 }, 'INVALID_PRODUCER_EPOCH'],
    [{ transactionVersion: 2 }, 'INVALID_PRODUCER_EPOCH'],
    [{ coordinatorEpoch: 0 }, 'TRANSACTION_COORDINATOR_FENCED'],
  ])('is not ended by a stale marker: %o', async (fields, error) => {
    await scene.mark(false)
    await scene.send(2, {}, 3)
    expect([await scene.mark(true, fields), await scene.fetch(true)]).toEqual([error, UNSTABLE])
  })
})

describe('fencing by the group', () => {
  it('checks the generation, member id and instance id in a classic group', async () => {
    const member = {
      memberId: await aloneWithAll(scene.broker, { groupInstanceId: 'i' }),
      generationIdOrMemberEpoch: 1,
    }
    expect(await scene.send(1, { ...member, generationIdOrMemberEpoch: 0 })).toBe('ILLEGAL_GENERATION')
    expect(await scene.send(1, { ...member, memberId: 'other' })).toBe('UNKNOWN_MEMBER_ID')
    expect(await scene.send(1, { ...member, memberId: 'other', groupInstanceId: 'i' })).toBe('FENCED_INSTANCE_ID')
    expect(await scene.fetch(true)).toBe(-1)
    expect(await scene.send(1, { ...member, groupInstanceId: 'i' })).toBe('NONE')
    expect(await scene.send(2, {}, 2)).toBe('NONE')
  })

  it('accepts the new generation before its assignment is known', async () => {
    const { memberId, generationId } = await scene.broker.join()
    expect([
      await look(scene.broker),
      await scene.send(1, { memberId, generationIdOrMemberEpoch: generationId }),
    ]).toEqual(['classic CompletingRebalance', 'NONE'])
  })

  it('checks the member epoch in a consumer group', async () => {
    const generationId = Number.parseInt(await beat(scene.broker, 'm', 0), 10)
    expect(await scene.send(1, { memberId: 'm', generationIdOrMemberEpoch: generationId - 1 })).toBe(
      'ILLEGAL_GENERATION',
    )
    expect(await scene.send(1, { memberId: 'other', generationIdOrMemberEpoch: generationId })).toBe(
      'UNKNOWN_MEMBER_ID',
    )
    expect(await scene.send(1, { groupInstanceId: 'i' })).toBe('UNKNOWN_MEMBER_ID')
    expect(await scene.fetch(true)).toBe(-1)
    expect(await scene.send(1, { memberId: 'm', generationIdOrMemberEpoch: generationId }, 3)).toBe('NONE')
    expect(await scene.send(2, {}, 2)).toBe('NONE')
  })

  it('refuses a member of a group that does not exist or has only offsets', async () => {
    expect(await scene.send(1, { memberId: 'm', generationIdOrMemberEpoch: 1 })).toBe('ILLEGAL_GENERATION')
    scene.commit(1)
    expect(await scene.send(1, { memberId: 'm', generationIdOrMemberEpoch: 1 })).toBe('UNKNOWN_MEMBER_ID')
  })

  it('sees a rebalance that happens during the verification', async () => {
    const memberId = await scene.broker.alone()
    const sent = scene.beginSend(1, { memberId, generationIdOrMemberEpoch: 1 })
    void scene.broker.begin(apis.joinGroup, joining({ memberId }))
    expect(await scene.run(sent)).toBe('ILLEGAL_GENERATION')
  })
})

describe('a pending offset', () => {
  it('is deleted with its group, and the marker does not bring it back', async () => {
    await scene.send(2)
    const { results } = await scene.broker.ask(apis.deleteGroups, { groupsNames: ['g'] })
    expect([results[0]!.errorCode, await look(scene.broker)]).toEqual([0, ''])
    await scene.mark(true)
    expect([await scene.fetch(true), await look(scene.broker)]).toEqual([-1, ''])
  })

  it('is deleted with its topic', async () => {
    await scene.send(2)
    scene.deleteTopic(2)
    scene.createTopic(3)
    await scene.broker.topic.pass()
    expect(await scene.fetch(true)).toBe(-1)
    await scene.mark(true)
    expect(await scene.fetch(true)).toBe(-1)
  })

  it('of a new topic survives the deletion of the offsets of its predecessor', async () => {
    scene = await TransactingBroker.start([1], { 'internal.coordinator.slice.records': '1' })
    // The deletion takes several slices, and reaches the offset of `g` last.
    for (const groupId of ['x', 'y', 'g']) await scene.send(1, { groupId })
    await scene.mark(true)
    await scene.send(1, { groupId: 'x' })
    scene.deleteTopic(2)
    scene.createTopic(3)
    expect(await scene.send(2)).toBe('NONE')
    await scene.broker.topic.pass()
    await scene.mark(true)
    expect(await scene.fetch(true)).toBe(2)
  })

  it('is not written if its topic is deleted during the verification', async () => {
    const sent = scene.beginSend(2)
    scene.deleteTopic(2)
    expect([await scene.run(sent), logEnd()]).toEqual(['UNKNOWN_TOPIC_OR_PARTITION', 0])
  })

  it('keeps its group and the offset of its partition from expiring', async () => {
    scene.commit(1)
    await scene.send(2)
    await scene.broker.topic.pass(8 * DAY_MS)
    expect([await scene.fetch(false), await look(scene.broker)]).toEqual([1, 'classic Empty'])
    await scene.mark(false)
    await scene.broker.topic.pass(DAY_MS)
    expect([await scene.fetch(false), await look(scene.broker)]).toEqual([-1, ''])
  })
})

describe('bad input', () => {
  it.each<[CommitFields, string]>([
    [{ groupId: '' }, 'INVALID_GROUP_ID'],
    [{ producerId: -1 }, 'INVALID_PRODUCER_ID_MAPPING'],
    [{ producerEpoch: -1 }, 'INVALID_PRODUCER_EPOCH'],
    [{ topics: [] }, ''],
    [{ topics: [{ name: 'a', partitions: [] }] }, ''],
  ])('%o is refused without asking the transaction coordinator', async (fields, error) => {
    expect([await scene.send(2, fields), scene.verifyOnly, logEnd()]).toEqual([error, [], 0])
  })

  it('in one partition does not affect the others', async () => {
    const offset = (partitionIndex: number, committedMetadata = '') => ({
      partitionIndex,
      committedOffset: 2n ** 63n - 1n,
      committedMetadata,
    })
    const topics = [
      { name: 'a', partitions: [offset(0), offset(1, 'x'.repeat(4097)), offset(-1)] },
      { name: 'b', partitions: [offset(0)] },
    ]
    expect(await scene.send(0, { topics })).toBe(
      'NONE,OFFSET_METADATA_TOO_LARGE,UNKNOWN_TOPIC_OR_PARTITION,UNKNOWN_TOPIC_OR_PARTITION',
    )
    await scene.mark(true)
    expect([await scene.fetch(true), await scene.fetch(true, 1)]).toEqual([2n ** 63n - 1n, -1])
  })

  it('that does not fit in one batch stores nothing', async () => {
    const partitions = new Array(300).fill({
      partitionIndex: 0,
      committedOffset: 1,
      committedMetadata: 'x'.repeat(4096),
    })
    const errors = await scene.send(0, { topics: [{ name: 'a', partitions }] })
    expect([new Set(errors.split(',')), logEnd()]).toEqual([new Set(['UNKNOWN_SERVER_ERROR']), 0])
  })
})

describe('version 6 of TxnOffsetCommit', () => {
  const partitions = [{ partitionIndex: 0, committedOffset: 5, committedMetadata: null }]
  const topics = [{ topicId: topicIdOf(2), partitions }]

  it('has the errors of the consumer protocol', async () => {
    const own = await TransactingBroker.start()
    const send = (epoch: number) => own.send(5, { topics, memberId: 'm', generationIdOrMemberEpoch: epoch }, 6)
    expect(await send(1)).toBe('GROUP_ID_NOT_FOUND')
    const epoch = Number.parseInt(await beat(own.broker, 'm', 0), 10)
    expect([await send(epoch - 1), await send(epoch)]).toEqual(['STALE_MEMBER_EPOCH', 'NONE'])
    await own.mark(true)
    expect(await own.fetch(true)).toBe(5)
  })

  it('stores nothing for a topic that is replaced during the verification', async () => {
    const own = await TransactingBroker.start()
    const sent = own.beginSend(5, { topics }, 6)
    own.deleteTopic(2)
    own.createTopic(3)
    expect(await own.run(sent)).toBe('UNKNOWN_TOPIC_ID')
  })
})
