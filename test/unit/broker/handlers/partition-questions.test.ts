/** What a broker tells of its replicas: the ends of leader epochs, producers, and how much they take of its directory. */

import { beforeEach, describe, expect, it } from 'vitest'
import { bytesOfLog } from '../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { PartitionFixture } from './partition-fixture.ts'

let broker: PartitionFixture

beforeEach(async () => {
  broker = await PartitionFixture.start()
  broker.addElsewhere('bills')
})

describe('the end of a leader epoch', () => {
  async function endOf(leaderEpoch: number, version = 4, currentLeaderEpoch = -1, topic = 'orders', partition = 0) {
    const request = {
      ...(version < 3 ? {} : { replicaId: -1 }),
      topics: [{ topic, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }],
    }
    const { topics } = await broker.ask(apis.offsetForLeaderEpoch, version, request)
    const { errorCode, leaderEpoch: epoch, endOffset } = topics[0]!.partitions[0]!
    return errorCode === 0 ? [epoch, endOffset] : errorName(errorCode)
  }

  it.each([2, 3, 4])('is where the next one begins, or the log ends (version %i)', async (version) => {
    broker.append({}, {})
    broker.elect(1)
    broker.elect(1)
    broker.append({})
    broker.elect(1)
    expect(await endOf(0, version)).toEqual([0, 2])
    // Nothing was ever written in epoch 1: the response is the largest below.
    expect(await endOf(1, version)).toEqual([0, 2])
    expect(await endOf(2, version)).toEqual([2, 3])
    expect(await endOf(3, version)).toEqual([3, 3])
    expect(await endOf(4, version)).toEqual([-1, -1])
    expect(await endOf(-1, version)).toEqual([-1, -1])
  })

  it('is where the log begins for an epoch whose records are all deleted', async () => {
    broker.append({}, {})
    broker.elect(1)
    broker.append({}, {})
    broker.orders.log.moveStart(3)
    expect(await endOf(0)).toEqual([0, 3])
  })

  it('of a log without records is the log start', async () => {
    expect(await endOf(0)).toEqual([0, 0])
    broker.elect(1)
    expect(await endOf(0)).toEqual([0, 0])
  })

  it('is the log start for an epoch below all others, even a negative one, but not for an undefined epoch', async () => {
    expect(await endOf(-2)).toEqual([-2, 0])
    broker.append({}, {})
    broker.elect(1)
    broker.append({}, {})
    broker.orders.log.moveStart(3)
    expect([await endOf(-2), await endOf(-1)]).toEqual([
      [-2, 3],
      [-1, -1],
    ])
  })

  it('is returned only by the leader, to a client with the current leader epoch', async () => {
    expect(await endOf(0, 4, 1)).toBe('UNKNOWN_LEADER_EPOCH')
    broker.elect(2)
    expect(await endOf(0, 4, 0)).toBe('FENCED_LEADER_EPOCH')
    expect(await endOf(0)).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(await endOf(0, 4, -1, 'bills')).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(await endOf(0, 4, -1, 'bills', 1)).toBe('UNKNOWN_TOPIC_OR_PARTITION')
  })
})

describe('producers', () => {
  async function describeProducers(name: string, ...partitionIndexes: number[]) {
    const { topics } = await broker.ask(apis.describeProducers, 0, { topics: [{ name, partitionIndexes }] })
    return topics[0]!.partitions
  }

  it('are described from the state of the log, each with its last batch', async () => {
    broker.append({ producerId: 7, producerEpoch: 1, baseSequence: 0, values: ['a', 'b'], timestamp: 500 })
    broker.append({ producerId: 8, producerEpoch: 0, baseSequence: 0, timestamp: 600 })
    broker.append({ producerId: 7, producerEpoch: 1, baseSequence: 2, timestamp: 400 }, {})
    const [partition] = await describeProducers('orders', 0)
    const none = { coordinatorEpoch: -1, currentTxnStartOffset: -1 }
    expect(partition).toMatchObject({ errorCode: 0, errorMessage: null })
    expect(partition!.activeProducers).toEqual([
      { producerId: 7, producerEpoch: 1, lastSequence: 2, lastTimestamp: 400, ...none },
      { producerId: 8, producerEpoch: 0, lastSequence: 0, lastTimestamp: 600, ...none },
    ])
  })

  it('are described by any broker that has a replica', async () => {
    broker.elect(2)
    const errors = async (name: string) =>
      (await describeProducers(name, 0, 9)).map(({ errorCode }) => errorName(errorCode))
    expect(await errors('orders')).toEqual(['NONE', 'UNKNOWN_TOPIC_OR_PARTITION'])
    expect(await errors('bills')).toEqual(['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION'])
    expect(await errors('a b')).toEqual(['INVALID_TOPIC_EXCEPTION', 'INVALID_TOPIC_EXCEPTION'])
  })
})

describe('the log directory', () => {
  it.each([1, 2, 3, 4])('is reported with the bytes of the replicas in it (version %i)', async (version) => {
    broker.append({}, {})
    const { results } = await broker.ask(apis.describeLogDirs, version, { topics: null })
    const partitionSize = bytesOfLog(broker.orders.log)
    expect(partitionSize).toBeGreaterThan(100)
    const orders = { partitionIndex: 0, partitionSize, offsetLag: 0, isFutureKey: false }
    expect(results).toEqual([
      {
        errorCode: 0,
        logDir: '/data',
        isCordoned: false,
        totalBytes: -1,
        usableBytes: -1,
        topics: [{ name: 'orders', partitions: [orders] }],
      },
    ])
  })

  it('is reported with the total and usable bytes of its volume, from version 4 on', async () => {
    broker.append({})
    const { disk } = broker.machine.node
    disk.capacityBytes = 1_000_000
    const told = async (version: number) => {
      const { results } = await broker.ask(apis.describeLogDirs, version, { topics: null })
      return results.map(({ totalBytes, usableBytes }) => [totalBytes, usableBytes])
    }
    expect(disk.usedBytes).toBeGreaterThan(0)
    expect(await told(4)).toEqual([[1_000_000, 1_000_000 - disk.usedBytes]])
    expect(await told(3)).toEqual([[-1, -1]])
  })

  it('is reported as failed if it cannot be measured', async () => {
    broker.machine.node.disk.injector = ({ kind }) => (kind === 'measure' ? { kind: 'error' } : undefined)
    const { errorCode, results } = await broker.ask(apis.describeLogDirs, 4, { topics: null })
    expect(errorCode).toBe(0)
    const unknown = { totalBytes: -1, usableBytes: -1, topics: [] }
    expect(results).toMatchObject([{ ...unknown, logDir: '/data' }])
    expect(errorName(results[0]!.errorCode)).toBe('KAFKA_STORAGE_ERROR')
  })

  it('is reported without replicas that were not asked for', async () => {
    const topics = [
      { topic: 'orders', partitions: [1] },
      { topic: 'bills', partitions: [0] },
    ]
    const { results } = await broker.ask(apis.describeLogDirs, 4, { topics })
    expect(results).toMatchObject([{ errorCode: 0, topics: [] }])
  })

  it.each([1, 2])('is the only one, so replicas cannot move to another (version %i)', async (version) => {
    const topics = ['orders', 'bills', 'rest'].map((name) => ({ name, partitions: [0] }))
    const codes = async (path: string) => {
      const { results } = await broker.ask(apis.alterReplicaLogDirs, version, { dirs: [{ path, topics }] })
      return results.map(({ partitions }) => errorName(partitions[0]!.errorCode))
    }
    expect(await codes('/data')).toEqual(['NONE', 'REPLICA_NOT_AVAILABLE', 'UNKNOWN_TOPIC_OR_PARTITION'])
    expect(await codes('/other')).toEqual(Array(3).fill('LOG_DIR_NOT_FOUND'))
  })

  it('is not changed for a topic whose name is too long to move, which is reported first', async () => {
    const longest = 'n'.repeat(213)
    const topics = [longest, `${longest}n`].map((name) => ({ name, partitions: [0] }))
    const { results } = await broker.ask(apis.alterReplicaLogDirs, 2, { dirs: [{ path: '/other', topics }] })
    expect(results.map(({ partitions }) => errorName(partitions[0]!.errorCode))).toEqual([
      ...['LOG_DIR_NOT_FOUND', 'INVALID_TOPIC_EXCEPTION'],
    ])
  })

  it('is taken from the last entry for a replica, and topics without partitions are omitted', async () => {
    const dirs = [
      { path: '/other', topics: [{ name: 'orders', partitions: [0, 0] }] },
      {
        path: '/data',
        topics: [
          { name: 'orders', partitions: [0] },
          { name: 'bills', partitions: [] },
        ],
      },
    ]
    const { results } = await broker.ask(apis.alterReplicaLogDirs, 2, { dirs })
    expect(results).toEqual([{ topicName: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0 }] }])
  })
})
