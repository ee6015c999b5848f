/** Scenarios for ShareFetch and ShareAcknowledge. */

import { type Ack, requestsOf } from '../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../src/protocol/apis.ts'
import type { ShareFetchRequest } from '../../../src/protocol/messages/78-share-fetch.ts'
import { type Scenarios, type Scene, timeoutMs, UNKNOWN_ID } from './scene.ts'

type Fields = Partial<ShareFetchRequest>

/** For a fetch that is not expected to get records. */
const BRIEF = { maxWaitMs: 300 }
const CLOSE = { shareSessionEpoch: -1 }
const RENEW = { isRenewAck: true, maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 }

function memberOf(scene: Scene, id: string, version?: number) {
  const next = requestsOf(id, scene.topicId)
  const request = (acks: readonly Ack[], fields: Fields) =>
    next(acks, { groupId: scene.name, maxWaitMs: 10_000, ...fields })
  return {
    fetch: (label: string, fields: Fields = {}, ...acks: readonly Ack[]) =>
      scene.note(label, apis.shareFetch, request(acks, fields), version),
    acknowledge: (label: string, fields: Fields, ...acks: readonly Ack[]) =>
      scene.note(label, apis.shareAcknowledge, request(acks, fields), version),
  }
}

/** Two members, and batches of these sizes to read. */
async function begin(scene: Scene, sizes: readonly number[], version?: number) {
  await scene.produce(...sizes)
  await scene.startAt(0)
  return [memberOf(scene, 'ann', version), memberOf(scene, 'bob', version)] as const
}

async function outcomes(scene: Scene, version: number): Promise<void> {
  const [ann, bob] = await begin(scene, [3, 3, 3], version)
  await ann.fetch('all')
  await bob.fetch('all are locked', BRIEF)
  await ann.acknowledge('every type', {}, [1, 4, 'accept', 'release', 'reject', 'gap'])
  await scene.offsets('with holes')
  await scene.note('with holes', apis.readShareGroupState, scene.about({ leaderEpoch: 0 }))
  await bob.fetch('the released record')
  await bob.fetch('with an accept', BRIEF, [2, 2, 'accept'])
  await ann.acknowledge('the first record', {}, [0, 0, 'accept'])
  await scene.offsets('without holes')
  await ann.acknowledge('closing', CLOSE, [5, 5, 'accept'])
  await bob.fetch('the records of the closed session')
  await bob.fetch('closing', CLOSE, [6, 8, 'accept'])
  await scene.offsets('at the end')
}

async function transactions(scene: Scene, level: string): Promise<void> {
  await scene.set('share.isolation.level', level)
  for (const committed of [true, false, true]) await scene.transact(committed)
  const [ann] = await begin(scene, [1])
  await ann.fetch('committed, aborted, committed')
  await ann.acknowledge('the aborted records', {}, [3, 4, 'accept'])
  await ann.acknowledge('a marker', {}, [2, 2, 'gap'])
}

export const deliveryScenarios: Scenarios = {
  'outcomes in version 1': (scene) => outcomes(scene, 1),
  'outcomes in version 2': (scene) => outcomes(scene, 2),
  read_committed: (scene) => transactions(scene, 'read_committed'),
  read_uncommitted: (scene) => transactions(scene, 'read_uncommitted'),

  async sessions(scene) {
    const [ann] = await begin(scene, [2])
    const both = async (label: string, fields: Fields) => {
      for (const send of [ann.fetch, ann.acknowledge]) await send(label, { ...BRIEF, shareSessionEpoch: 1, ...fields })
    }
    for (const shareSessionEpoch of [1, -1, -2])
      await both(`no session, epoch ${shareSessionEpoch}`, { shareSessionEpoch })
    for (const groupId of [null, '']) await both(`group "${groupId}"`, { groupId })
    for (const memberId of [null, '', 'm'.repeat(37)]) await both(`member "${memberId}"`, { memberId })
    await ann.acknowledge('opening', { shareSessionEpoch: 0 })
    await ann.fetch('opening with an accept', { shareSessionEpoch: 0 }, [0, 0, 'accept'])
    await ann.fetch('opening')
    for (const shareSessionEpoch of [2, -2]) await both(`epoch ${shareSessionEpoch}`, { shareSessionEpoch })
    await ann.fetch('opening again', { ...BRIEF, shareSessionEpoch: 0 })
    await ann.acknowledge('a record of the previous session', {}, [0, 0, 'accept'])
    await scene.produce(1)
    await ann.fetch('no topics', { topics: [] })
    await scene.produce(1)
    const forgottenTopicsData = [{ topicId: scene.topicId, partitions: [0] }]
    await ann.fetch('forgetting', { ...BRIEF, topics: [], forgottenTopicsData })
    await ann.acknowledge('a forgotten partition', {}, [1, 1, 'accept'])
    await ann.fetch('adding it again')
    await both('closing', CLOSE)
  },

  async 'invalid acknowledgements'(scene) {
    const [ann, bob] = await begin(scene, [10, 2])
    await ann.fetch('the first batch', { maxRecords: 1 })
    await bob.fetch('the second batch')
    await ann.acknowledge('valid', {}, [0, 0, 'accept'], [5, 5, 'accept'])
    const cases: Readonly<Record<string, readonly Ack[]>> = {
      nothing: [],
      backwards: [[2, 1, 'accept']],
      descending: [
        [3, 3, 'accept'],
        [1, 1, 'accept'],
      ],
      overlapping: [
        [1, 3, 'accept'],
        [2, 4, 'accept'],
      ],
      'one offset twice': [
        [1, 2, 'accept'],
        [2, 3, 'accept'],
      ],
      'no type': [[1, 1]],
      'too few types': [[1, 3, 'accept', 'accept']],
      'too many types': [[1, 1, 'accept', 'accept']],
      'an unannounced renewal': [[1, 1, 'renew']],
      'below the start': [[0, 0, 'release']],
      negative: [[-5, -3, 'accept']],
      'accepted before': [[5, 5, 'accept']],
      'of another member': [[10, 11, 'accept']],
      'partly of another member': [[9, 10, 'accept']],
      'across the end': [[11, 12, 'accept']],
      'beyond the end': [[20, 21, 'accept']],
    }
    for (const [label, acks] of Object.entries(cases))
      for (const send of [ann.acknowledge, ann.fetch]) await send(label, { maxWaitMs: 0 }, ...acks)
    await ann.acknowledge('all that it still holds', {}, [0, 4, 'accept'], [6, 9, 'accept'])
    await bob.acknowledge('the rest', {}, [10, 11, 'accept'])
    await bob.acknowledge('nothing in flight', {}, [12, 12, 'accept'])
  },

  async 'unknown partitions'(scene) {
    const { topicId } = scene
    const targets = [
      ['topic', UNKNOWN_ID, 0],
      ['index', topicId, 7],
      ['negative', topicId, -1],
      ['no state', topicId, 0],
    ] as const
    const accept = { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }
    for (const [label, topicId, partitionIndex] of targets) {
      const member = memberOf(scene, label)
      const fields = (...acknowledgementBatches: (typeof accept)[]) => ({
        topics: [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches }] }],
      })
      await member.fetch(label, fields())
      await member.acknowledge(label, fields(accept))
      await member.acknowledge(`${label}, nothing`, fields())
      await member.fetch(`${label}, with an accept`, fields(accept))
    }
  },

  async 'limits of a fetch'(scene) {
    const [ann] = await begin(scene, Array(12).fill(4))
    await ann.fetch('5 records', { maxRecords: 5 })
    await ann.fetch('exactly 5', { maxRecords: 5, shareAcquireMode: 1 })
    await ann.fetch('exactly 2', { maxRecords: 2, shareAcquireMode: 1 })
    await ann.fetch('the rest of a batch', { maxRecords: 1 })
    await ann.fetch('16 in ranges of 5', { maxRecords: 16, batchSize: 5 })
    await ann.fetch('1 byte', { maxBytes: 1 })
    await ann.fetch('0 records', { ...BRIEF, maxRecords: 0 })
    await ann.fetch('too few bytes', { ...BRIEF, minBytes: 100_000, maxRecords: 1 })
    await ann.fetch('an unknown mode', { ...BRIEF, shareAcquireMode: 2 })
  },

  async 'the limit on records in flight'(scene) {
    await scene.set('share.partition.max.record.locks', '100')
    const [ann, bob] = await begin(scene, [60, 60, 60, 60])
    await ann.fetch('up to the limit')
    await bob.fetch('at the limit', BRIEF)
    await ann.acknowledge('the second batch', {}, [60, 119, 'accept'])
    await bob.fetch('still at the limit', BRIEF)
    await ann.acknowledge('the first batch', {}, [0, 59, 'accept'])
    await bob.fetch('exactly', { shareAcquireMode: 1 })
  },

  async 'the delivery limit'(scene) {
    const [ann] = await begin(scene, [4])
    for (let round = 1, deliveries = 0; deliveries < 4 * 5 && round <= 20; round++) {
      const { responses } = await ann.fetch(`round ${round}`)
      const ranges = responses[0]?.partitions[0]?.acquiredRecords ?? []
      for (const { firstOffset, lastOffset } of ranges) deliveries += lastOffset - firstOffset + 1
      await ann.acknowledge(
        `round ${round}`,
        {},
        ...ranges.map((each): Ack => [each.firstOffset, each.lastOffset, 'release']),
      )
    }
    await ann.fetch('all are archived', BRIEF)
    await scene.offsets('all are archived')
  },

  async renewals(scene) {
    const [ann, bob] = await begin(scene, [3])
    await ann.fetch('all')
    await bob.fetch('all are locked', BRIEF)
    for (const send of [ann.acknowledge, ann.fetch]) await send('renewing', RENEW, [0, 2, 'renew'])
    await bob.acknowledge('of another member', RENEW, [0, 2, 'renew'])
    await ann.acknowledge('with an accept', RENEW, [0, 1, 'renew', 'accept'])
    await ann.acknowledge('an accepted record', RENEW, [1, 1, 'renew'])
    await scene.set('share.renew.acknowledge.enable', 'false')
    await ann.acknowledge('disabled', RENEW, [0, 0, 'renew'])
    await ann.fetch('renewing and fetching', { isRenewAck: true }, [0, 0, 'renew'])
  },

  async 'an expired lock'(scene) {
    await scene.set('share.record.lock.duration.ms', '1000')
    const [ann, bob] = await begin(scene, [2])
    await ann.fetch('all')
    await bob.fetch('after the expiry')
    await ann.acknowledge('too late', {}, [0, 1, 'accept'])
  },

  async 'deleted records'(scene) {
    await scene.set('share.auto.offset.reset', 'earliest')
    await scene.produce(3, 3, 3)
    const deleteBelow = (offset: number) =>
      scene.ensure(apis.deleteRecords, {
        topics: [{ name: scene.name, partitions: [{ partitionIndex: 0, offset }] }],
        timeoutMs,
      })
    await deleteBelow(1)
    await scene.startAt(-1)
    const ann = memberOf(scene, 'ann')
    await ann.fetch('the earliest', { maxRecords: 1 })
    await deleteBelow(3)
    await ann.acknowledge('deleted', {}, [1, 2, 'accept'])
    await ann.fetch('the rest')
  },

  async 'offsets that change under a session'(scene) {
    const [ann] = await begin(scene, [3])
    await ann.fetch('all')
    await scene.startAt(1)
    await ann.acknowledge('of the old state', {}, [0, 2, 'accept'])
  },
}
