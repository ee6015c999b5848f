import { expect, test } from 'vitest'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { configRecord } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { timeoutsHaveACause } from '../../../../../src/sim/invariants/progress/requests.ts'
import {
  deletionsTimeOutForACause,
  deletionsWaitForFollowers,
} from '../../../../../src/sim/invariants/replication/deletions-wait.ts'
import {
  followersConfirmTheStart,
  followersKeepUp,
  noNeedlessTruncation,
} from '../../../../../src/sim/invariants/replication/fetchers.ts'
import { highWatermark, highWatermarksAreKept } from '../../../../../src/sim/invariants/replication/high-watermark.ts'
import {
  laggingFollowers,
  leadersProposeTheRightIsr,
} from '../../../../../src/sim/invariants/replication/isr-proposals.ts'
import { replicasFollowTheImage } from '../../../../../src/sim/invariants/replication/replicas-follow-the-image.ts'
import { leadersThrottle } from '../../../../../src/sim/invariants/replication/throttles.ts'
import {
  brokerChange,
  ClusterScript,
  change,
  describeCases,
  newPartition,
  registration,
  topicId,
} from '../cluster-script.ts'

const partition = 'orders-0'
const LAG_MS = 1000

/** All replicas have their roles and two records, which the followers have not confirmed. */
class Replicas extends ClusterScript {
  constructor(invariant: AnyInvariant, settings: Readonly<Record<string, string>> = {}) {
    super(invariant, { 'replica.lag.time.max.ms': String(LAG_MS), 'replica.socket.timeout.ms': '500', ...settings })
    for (const node of [1, 2, 3]) this.takeRole(node, 0)
    for (const baseOffset of [0, 1]) {
      const batch = encodeBatch(
        { baseOffset, leaderEpoch: 0, records: [{ timestamp: 5, key: null, value: null }] },
        crc32c,
      )
      for (const node of [1, 2, 3]) this.appendBatch(node, partition, batch)
    }
  }

  takeRole(node: number, leaderEpoch: number, highWatermark = 0): void {
    const role = node === 1 ? 'leader' : 'follower'
    this.trace(node, { type: 'ReplicaRoleChanged', partition, topicId, role, leaderEpoch, highWatermark })
    if (node === 1) this.adopt(0, [1, 2, 3])
  }

  adopt(partitionEpoch: number, isr: readonly number[]): void {
    this.trace(1, { type: 'IsrAdopted', partition, partitionEpoch, isr })
  }

  /** The leader accepts a fetch, and may move its high watermark in the same event. */
  fetch(follower: number, offset: number, highWatermark?: number, previousOffset = -1): void {
    const fetch = { follower, offset, previousOffset, logStartOffset: 0, brokerEpoch: follower - 1 }
    this.model.applyTrace(1, { type: 'FollowerFetched', partition, ...fetch })
    if (highWatermark !== undefined) this.model.applyTrace(1, { type: 'HighWatermarkMoved', partition, highWatermark })
    this.model.applyEventEnd()
  }

  askFor(ids: readonly number[], partitionEpoch = 0): void {
    const isr = ids.map((brokerId) => ({ brokerId, brokerEpoch: brokerId - 1 }))
    this.trace(1, { type: 'IsrChangeAsked', partition, topicId, leaderEpoch: 0, partitionEpoch, isr })
  }

  /** Node 3 is out of the ISR, and the first record is committed. */
  dropThird(): void {
    this.commitMetadata(change({ isr: [1, 2] }))
    this.adopt(1, [1, 2])
    this.fetch(2, 1, 1)
  }
}

const create = (invariant: AnyInvariant) => new Replicas(invariant)

function bothFetch(cluster: Replicas, highWatermark?: number): void {
  cluster.fetch(2, 2)
  cluster.fetch(3, 1, highWatermark)
}

describeCases(highWatermark, create, [
  ['the high watermark is the lowest offset that the ISR has confirmed', (it) => bothFetch(it, 1), null],
  ['the high watermark is not higher', (it) => bothFetch(it, 2), 'node 3 is in the ISR and has fetched only at 1'],
  ['the high watermark is not lower', (it) => bothFetch(it), 'at 0, although the ISR 1, 2, 3 has confirmed 1'],
  [
    'a small ISR commits nothing',
    (it) => {
      it.adopt(0, [1])
      it.fetch(2, 2, 2)
    },
    'smaller than min.insync.replicas',
  ],
  [
    'fetches of an earlier process do not count',
    (it) => {
      it.commitMetadata(registration(2, 7))
      it.fetch(2, 2)
    },
    'from broker epoch 1, which has ended',
  ],
  [
    'fetches of an earlier epoch do not count',
    (it) => {
      it.fetch(2, 2)
      it.takeRole(1, 2)
      it.fetch(2, 0, undefined, 2)
    },
    'it had not fetched in leader epoch 2',
  ],
])

function shrinkAfter(cluster: Replicas, ms: number): void {
  cluster.pass(ms)
  cluster.askFor([1, 2])
}

describeCases(leadersProposeTheRightIsr, create, [
  ['a follower is removed after it has lagged', (it) => shrinkAfter(it, LAG_MS), null],
  ['a follower is not removed earlier', (it) => shrinkAfter(it, LAG_MS - 100), 'node 3 has not lagged for 1000 ms'],
  [
    'a follower joins only with all committed records',
    (it) => {
      it.dropThird()
      it.fetch(3, 0)
      it.askFor([1, 2, 3], 1)
    },
    'node 3 has fetched at 0',
  ],
  [
    'a follower that has caught up is proposed soon',
    (it) => {
      it.dropThird()
      it.fetch(3, 1)
      it.fetch(3, 2)
      it.pass(20)
      it.fetch(3, 2)
    },
    'does not propose node 3',
  ],
  ['a leader has the committed ISR', (it) => it.adopt(0, [1, 2]), 'partition epoch 0 has the ISR 1, 2, 3'],
])

describeCases(laggingFollowers, create, [
  ['a follower may lag until the next check', (it) => it.pass(1.5 * LAG_MS), null],
  ['a follower does not lag much longer', (it) => it.pass(3 * LAG_MS), 'keeps node 2 in the ISR of orders-0'],
])

describeCases(followersKeepUp, create, [
  ['a follower may wait for a timeout', (it) => it.pass(2000), null],
  ['a follower fetches after the timeout', (it) => it.pass(10_000), 'node 2 has sent no fetch of orders-0'],
  [
    'a follower learns the high watermark',
    (it) => {
      bothFetch(it, 1)
      it.pass(10_000)
    },
    'node 2 has not learned the high watermark 1',
  ],
])

test.each([
  [`${partition}/0.log`, []],
  ['log-start-offset-checkpoint', [expect.stringContaining('has the same batch')]],
])('a follower with a flip in %s begins a repair, and does not know that its topic is deleted', (path, messages) => {
  const cluster = create(noNeedlessTruncation)
  cluster.model.apply({ type: 'FileCorrupted', node: 2, path, position: 0, isCovered: true })
  cluster.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId })
  cluster.trace(2, { type: 'LogTruncated', partition, endOffset: 1 })
  expect(cluster.messages).toEqual(messages)
})

describeCases(noNeedlessTruncation, create, [
  [
    'a follower removes what its leader lacks',
    (it) => {
      it.appendBatch(
        2,
        partition,
        encodeBatch({ baseOffset: 2, leaderEpoch: 0, records: [{ timestamp: 5, key: null, value: null }] }, crc32c),
      )
      it.trace(2, { type: 'LogTruncated', partition, endOffset: 2 })
    },
    null,
  ],
  [
    'a follower keeps what its leader has',
    (it) => it.trace(2, { type: 'LogTruncated', partition, endOffset: 1 }),
    'has the same batch of epoch 0 at 1',
  ],
  [
    'a follower skips no records',
    (it) => it.trace(2, { type: 'LogBegunAnew', partition, offset: 2 }),
    "its leader's log starts at 0",
  ],
  [
    "a follower may restart at its own log start, because a crash may have moved the leader's back",
    (it) => {
      it.trace(2, { type: 'LogStartMoved', partition, startOffset: 2 })
      it.trace(2, { type: 'LogBegunAnew', partition, offset: 2 })
    },
    null,
  ],
])

function changeAndWait(cluster: Replicas, record: MetadataRecordInput): void {
  cluster.commitMetadata(record)
  cluster.pass(2000)
}

const inSlices = (invariant: AnyInvariant) => new Replicas(invariant, { 'internal.metadata.slice.partitions': '1' })

describeCases(replicasFollowTheImage, inSlices, [
  ['replicas match an unchanged image', (it) => it.pass(2000), null],
  [
    'they follow a new leader',
    (it) => changeAndWait(it, change({ leader: 2 })),
    'is leader of orders-0 in epoch 0, not follower in epoch 1',
  ],
  ['they follow a new ISR', (it) => changeAndWait(it, change({ isr: [1, 2] })), 'with the ISR of partition epoch 0'],
  [
    'they follow a deletion',
    (it) => changeAndWait(it, { type: 'RemoveTopicRecord', version: 0, topicId }),
    'still has a replica of orders-0',
  ],
  [
    'they follow a new setting',
    (it) => {
      it.trace(2, { type: 'ReplicaConfigured', partition, config: it.model.node(2).replicas.get(partition)!.config })
      changeAndWait(it, configRecord('retention.ms', 17, 'orders'))
    },
    'node 2 runs orders-0 with retentionMs 604800000, but its image at offset 8 says 17',
  ],
])

test.each([
  [2, 1900, 1],
  [50, 1900, 0],
  [50, 2400, 1],
])(
  'with %i partitions and late timers, a lag of %i ms behind the image gives %i violations',
  (partitions, lagMs, count) => {
    const cluster = inSlices(replicasFollowTheImage)
    cluster.delayTimers(10_000)
    cluster.commitMetadata(...Array.from({ length: partitions - 1 }, (_, index) => newPartition(index + 1, [2])))
    // More changes of a partition do not make the queue longer.
    cluster.commitMetadata(...Array.from({ length: 200 }, () => change({ isr: [1, 2] })))
    cluster.pass(lagMs)
    expect(cluster.messages.slice(0, 1)).toHaveLength(count)
  },
)

function restartAfter(cluster: Replicas, ms: number, highWatermark: number): void {
  bothFetch(cluster, 1)
  cluster.pass(ms)
  cluster.restart(1)
  cluster.takeRole(1, 0, highWatermark)
}

/** A crash takes all records, and another one follows soon after the next append. */
function loseAndAppend(cluster: Replicas): void {
  restartAfter(cluster, 15_000, 1)
  for (const endOffset of [0, 1]) {
    cluster.restart(1)
    cluster.trace(1, { type: 'LogLoaded', partition, startOffset: 0, endOffset, recovered: true, truncatedBytes: 0 })
    cluster.takeRole(1, 0, 0)
    const records = [{ timestamp: 5, key: null, value: null }]
    cluster.appendBatch(1, partition, encodeBatch({ baseOffset: endOffset, leaderEpoch: 0, records }, crc32c))
  }
}

describeCases(highWatermarksAreKept, create, [
  ['new records do not inherit the high watermark of lost ones', loseAndAppend, null],
  ['an old high watermark survives a crash', (it) => restartAfter(it, 15_000, 1), null],
  ['an old high watermark is not lost', (it) => restartAfter(it, 15_000, 0), 'must have checkpointed 1'],
])

/** Node 3 fetches on the wire, and receives so many bytes in session 7. */
function fetchOnWire(cluster: Replicas, sessionEpoch: number, fetchOffset: number, bytes = 0): void {
  const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset, currentLeaderEpoch: 0 }] }]
  const responses = [{ topicId, partitions: [{ partitionIndex: 0, records: new Uint8Array(bytes) }] }]
  const request = { sessionId: sessionEpoch === 0 ? 0 : 7, sessionEpoch, topics }
  cluster.pass(1)
  cluster.answered(1, apis.fetch, request, { errorCode: 0, sessionId: 7, responses }, 3)
}

function sendThrottled(cluster: Replicas, firstBytes: number): void {
  cluster.dropThird()
  cluster.commitMetadata(
    configRecord('leader.replication.throttled.rate', 10),
    configRecord('leader.replication.throttled.replicas', '*', 'orders'),
  )
  cluster.pass(2000)
  fetchOnWire(cluster, 0, 0, firstBytes)
  fetchOnWire(cluster, 1, 1, 100)
}

describeCases(leadersThrottle, create, [
  ['a follower that is out of sync gets records within the rate', (it) => sendThrottled(it, 110), null],
  ['it gets none beyond the rate', (it) => sendThrottled(it, 111), 'after 111 bytes in 11 s'],
])

function deleteRecords(cluster: Replicas, lowWatermark: number): void {
  bothFetch(cluster, 1)
  cluster.pass(1)
  const request = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: lowWatermark }] }] }
  cluster.answered(1, apis.deleteRecords, request, {
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, lowWatermark }] }],
  })
}

/** Both followers confirm a deletion after this time. It has a timeout of 1 s, and its response denies the confirmations. */
function timeOutDeletion(cluster: Replicas, confirmedMs: number): void {
  cluster.pass(10)
  const topics = (fields: object) => [{ name: 'orders', partitions: [{ partitionIndex: 0, ...fields }] }]
  const respond = cluster.request(1, apis.deleteRecords, { timeoutMs: 1000, topics: topics({ offset: 1 }) })
  cluster.pass(confirmedMs)
  const fetch = { partition, brokerEpoch: -1, offset: 2, logStartOffset: 1, previousOffset: -1 }
  for (const follower of [2, 3]) cluster.trace(1, { type: 'FollowerFetched', follower, ...fetch })
  cluster.pass(1000)
  respond({ topics: topics({ errorCode: 7, lowWatermark: 0 }) })
}

/** A deletion times out without any confirmation. */
function timeOutInSilence(cluster: Replicas, timeoutMs: number): void {
  const topics = (fields: object) => [{ name: 'orders', partitions: [{ partitionIndex: 0, ...fields }] }]
  const respond = cluster.request(1, apis.deleteRecords, { timeoutMs, topics: topics({ offset: 1 }) })
  cluster.pass(timeoutMs)
  respond({ topics: topics({ errorCode: 7, lowWatermark: 0 }) })
}

function disturb(cluster: Replicas, node: number, forMs: number): void {
  cluster.clock.apply({ node, resource: 'process', untilUs: cluster.model.nowUs + forMs * 1000 })
}

/** The leader's log starts at 1. Follower 2 fetches twice a second for 5 s, and reports that from this time on. */
function confirmStart(cluster: Replicas, afterMs: number): void {
  cluster.trace(1, { type: 'LogStartMoved', partition, startOffset: 1 })
  for (let passedMs = 0; passedMs < 5000; passedMs += 500) {
    cluster.pass(500)
    const fetch = { partition, brokerEpoch: -1, offset: 2, previousOffset: -1 }
    cluster.trace(1, { type: 'FollowerFetched', follower: 2, logStartOffset: Number(passedMs >= afterMs), ...fetch })
  }
}

/** The same with a slow disk, which gets so many more batches after the first of those fetches. */
function confirmStartAfterFlush(cluster: Replicas, batches: number): void {
  Object.assign(cluster.model.node(2).options, { syncUs: 100_000 })
  cluster.pass(500)
  cluster.trace(1, { type: 'LogStartMoved', partition, startOffset: 1 })
  cluster.fetch(2, 2)
  for (let baseOffset = 2; baseOffset < 2 + batches; baseOffset++) {
    const records = [{ timestamp: 5, key: null, value: null }]
    cluster.appendBatch(2, partition, encodeBatch({ baseOffset, leaderEpoch: 0, records }, crc32c))
  }
  confirmStart(cluster, 4500)
}

describeCases(followersConfirmTheStart, create, [
  ['its flush may include batches that come later', (it) => confirmStartAfterFlush(it, 20), null],
  ['it has no time for batches that never came', (it) => confirmStartAfterFlush(it, 0), 'still reports'],
  ['a follower confirms the start with its next fetch', (it) => confirmStart(it, 500), null],
  [
    'it does not keep reporting the old one',
    (it) => confirmStart(it, Infinity),
    'still reports that orders-0 starts at 0',
  ],
  [
    'it may while it is disturbed',
    (it) => {
      disturb(it, 2, 4000)
      confirmStart(it, Infinity)
    },
    null,
  ],
])

describeCases(timeoutsHaveACause, create, [
  ['a deletion may time out before the next fetch is due', (it) => timeOutInSilence(it, 500), null],
  [
    'the silence of healthy followers excuses no longer timeout',
    (it) => timeOutInSilence(it, 5000),
    'nothing disturbed the cluster',
  ],
  [
    'the disturbance of a silent follower does',
    (it) => {
      disturb(it, 2, 4000)
      timeOutInSilence(it, 5000)
    },
    null,
  ],
])

describeCases(deletionsTimeOutForACause, create, [
  ['a timeout is not excused by the low watermark that it reports', (it) => timeOutDeletion(it, 100), 'time out'],
  ['the followers may confirm between the timeout and its response', (it) => timeOutDeletion(it, 1100), null],
])

describeCases(deletionsWaitForFollowers, create, [
  ['the low watermark is the start of all logs', (it) => deleteRecords(it, 0), null],
  ['the low watermark is not higher', (it) => deleteRecords(it, 1), 'the log of node 2 starts at 0'],
  [
    "a leader does not forget where a follower's log starts",
    (it) => {
      const fetch = {
        type: 'FollowerFetched',
        partition,
        follower: 2,
        brokerEpoch: 1,
        offset: 0,
        logStartOffset: 0,
      } as const
      for (const previousOffset of [-1, 0]) it.trace(1, { ...fetch, previousOffset, previousStartOffset: -1 })
    },
    'to start at -1 on node 2, which had confirmed 0',
  ],
  [
    "it ignores followers that are fenced in the leader's image, which may be older than its ISR",
    (it) => {
      it.commitMetadata(...[2, 3].map((id) => brokerChange(id, { fenced: 1 })), change({ isr: [1] }))
      it.adopt(2, [1, 2, 3])
      it.commitMetadata(...[2, 3].map((id) => brokerChange(id, { fenced: -1 })), change({ isr: [1, 2, 3] }))
      deleteRecords(it, 1)
    },
    null,
  ],
])
