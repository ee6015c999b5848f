/** A header is damaged while its log is in use. */

import { describe, expect, it } from 'vitest'
import type { StoredBatches } from '../../../../../src/broker/log/segments/stored-batches.ts'
import { BrokerCluster } from '../../../../../src/properties/fixtures/broker-cluster.ts'
import {
  appendAll,
  batchOf,
  createLog,
  find,
  killAndLoad,
  logFile,
  read,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { BATCH_FIELD } from '../../../../../src/protocol/record-batch.ts'
import { BufferPool } from '../../../../../src/world/buffer-pool.ts'
import { promised } from '../../../../../src/world/promises.ts'

/** With a power of two, one flipped bit makes a batch end exactly where a later one does. */
const SIZE = 128
const values = ['x'.repeat(26), 'y'.repeat(27)]
const corrupt = { code: 'CORRUPT' }

/** Six batches of two records. */
function sixBatches(indexInterval = '4096') {
  const machine = new SimulatedMachine()
  const lines: string[] = []
  const log = createLog(machine, { 'index.interval.bytes': indexInterval }, undefined, (line) => lines.push(line))
  appendAll(
    log,
    Array.from({ length: 6 }, (_, index) => ({ values, timestamp: 1000 + index })),
  )
  expect(log.segments[0]!.bytes).toBe(6 * SIZE)
  return {
    machine,
    log,
    lines,
    flip: (batch: number, byte: number = BATCH_FIELD.batchLength, bit = 6) =>
      machine.node.disk.rot(logFile(0), batch * SIZE + byte, bit),
    readAt: (offset: number, maxBytes = 10_000) => read(machine, log, { offset, upTo: 12, maxBytes, atLeastOne: true }),
  }
}

const bytesFrom = (first: number, length: number) => Array.from({ length }, (_, index) => first + index)
const framing = [
  ...bytesFrom(0, 7),
  ...bytesFrom(BATCH_FIELD.batchLength, 4),
  BATCH_FIELD.magic,
  ...bytesFrom(BATCH_FIELD.lastOffsetDelta, 4),
]

describe('a log with a damaged header', () => {
  it.each([0, 2, 5].flatMap((batch) => ['0', '4096'].map((interval) => ({ batch, interval }))))(
    'returns what precedes batch $batch and then fails, whichever bit has flipped (index interval $interval)',
    async ({ batch, interval }) => {
      for (const byte of framing) {
        for (let bit = 0; bit < 8; bit++) {
          const { flip, readAt, lines } = sixBatches(interval)
          const where = `byte ${byte}, bit ${bit}`
          flip(batch, byte, bit)
          // Until the segment is inspected, the batch before the damage is in doubt too.
          if (batch > 0) expect([batch - 1, batch], where).toContain((await readAt(0)).length / SIZE)
          for (const maxBytes of [1, 10_000])
            await expect(readAt(2 * batch + 1, maxBytes), where).rejects.toMatchObject(corrupt)
          if (batch > 0) expect((await readAt(0)).length, where).toBe(batch * SIZE)
          expect(lines, where).toEqual([expect.stringContaining(`${logFile(0)} is corrupt at byte ${batch * SIZE}`)])
        }
      }
    },
  )

  it('can be read from the offset that its log line names', async () => {
    const { flip, readAt, lines } = sixBatches('200')
    flip(2)
    await expect(readAt(4)).rejects.toMatchObject(corrupt)
    expect(await readAt(Number(/resume at offset (\d+)/.exec(lines[0]!)![1]))).toHaveLength(3 * SIZE)
  })

  it.each([1004, -1])('fails a search for the time %i', async (timestamp) => {
    const { machine, log, flip, lines } = sixBatches()
    flip(2)
    await expect(find(machine, log, timestamp)).rejects.toMatchObject(corrupt)
    expect(lines).toHaveLength(1)
  })

  it('can be truncated after the damage, which stays, and at it', async () => {
    const { machine, log, flip, readAt, lines } = sixBatches()
    flip(2)
    await machine.run(log.truncate(8))
    expect([log.endOffset, log.damage.from, lines.length]).toEqual([8, 4, 1])
    expect(await readAt(6)).toHaveLength(SIZE)
    await machine.run(log.truncate(4))
    expect(await readAt(0)).toHaveLength(2 * SIZE)
    expect(log.damage.from).toBeUndefined()
  })

  it('is loaded with a log line if its producers are rebuilt from the batches', async () => {
    const { machine, flip, lines } = sixBatches('0')
    flip(2)
    const settings = { 'index.interval.bytes': '0' }
    const log = await killAndLoad(machine, {
      settings,
      isClean: true,
      recoveryPoint: 12,
      onLine: (line) => lines.push(line),
    })
    expect(log.endOffset).toBe(12)
    expect(lines).toContainEqual(expect.stringContaining('is corrupt at byte 256'))
  })

  it.each([1, 50, 150, 1000].flatMap((piece) => [BATCH_FIELD.batchLength, 15, 40, 100].map((byte) => [piece, byte])))(
    'stops streaming in pieces of %i bytes if byte %i of a batch is wrong, and streams no more',
    async (piece, byte) => {
      const { machine, log, flip } = sixBatches()
      const { promises } = machine.world
      const search = {
        offset: 0,
        upTo: 12,
        bytesMin: 1,
        bytesMax: 10_000,
        buffers: new BufferPool({ idleBytesMax: 0 }),
      }
      const stream = async () => {
        const found = await promised<StoredBatches | undefined>(promises, (done) =>
          log.findBatches(search, (each) => done(undefined, each)),
        )
        for (let at = 0; found !== undefined && at < found.length; at += piece) {
          const into = new Uint8Array(Math.min(piece, found.length - at))
          await promised<void>(promises, (done) => found.read(at, into, (error) => done(error, undefined)))
        }
        return found?.length
      }
      expect(await machine.run(stream())).toBe(6 * SIZE)
      flip(2, byte)
      await expect(machine.run(stream())).rejects.toMatchObject(corrupt)
      expect(await stream()).toBeUndefined()
    },
  )
})

it('consumers and followers of a damaged log get CORRUPT_MESSAGE, and both brokers log it', async () => {
  const cluster = await BrokerCluster.start()
  await cluster.create('orders', 2)
  const { id: topicId, partitions } = cluster.broker(1).image.topic('orders')!
  const [leader, follower] = partitions[0]!.replicas as [number, number]
  cluster.end(follower, 'kill')
  const records = batchOf({ timestamp: cluster.clientWorld.clock.wallMs() })
  await cluster.ask(leader, apis.produce, {
    acks: -1,
    timeoutMs: 9000,
    topicData: [{ topicId, partitionData: [{ index: 0, records }] }],
  })
  cluster.machines.node(leader).disk.rot(logFile(0), BATCH_FIELD.batchLength, 7)
  const fetched = await cluster.ask(leader, apis.fetch, {
    maxWaitMs: 500,
    minBytes: 1,
    topics: [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }],
  })
  const listed = await cluster.ask(leader, apis.listOffsets, {
    replicaId: -1,
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: 1 }] }],
  })
  for (const [topic] of [fetched.responses, listed.topics])
    expect(topic!.partitions[0]!.errorCode).toBe(errorCode.CORRUPT_MESSAGE)
  await cluster.restart(follower)
  await cluster.pass(2000)
  for (const id of [leader, follower])
    expect(cluster.lines).toContainEqual(expect.stringMatching(`^${id} error orders-0.* is corrupt at`))
})
