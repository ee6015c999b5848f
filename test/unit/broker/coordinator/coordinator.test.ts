/** A coordinator whose shards are words by name: what is answered when, and what a shard holds then. */

import { describe, expect, it } from 'vitest'
import { Coordinator } from '../../../../src/broker/coordinator/coordinator.ts'
import { internalTopics } from '../../../../src/broker/coordinator/internal-topics.ts'
import { coordinatorRules } from '../../../../src/broker/coordinator/rules.ts'
import type { LoggedRecord, Shard, ShardLog } from '../../../../src/broker/coordinator/shard.ts'
import { batchOf, bytesOf, markerOf, text } from '../../../../src/properties/fixtures/log-fixture.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { ProtocolError } from '../../../../src/protocol/protocol-error.ts'
import { encodeBatch, type RecordInput } from '../../../../src/protocol/record-batch-encode.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { InternalTopic, type InternalTopicOptions, TOPIC } from '../../../support/broker/coordinator/internal-topic.ts'
import { appendAsVerified } from '../../../support/broker/verified-append.ts'

const COMMIT_MS = 5000

class Words implements Shard {
  readonly words = new Map<string, string>()
  readonly ended: string[] = []
  state: 'new' | 'started' | 'stopped' = 'new'
  readonly log: ShardLog

  constructor(log: ShardLog) {
    this.log = log
  }

  apply({ key, value, producerId }: LoggedRecord): void {
    if (text(key) === 'damaged') throw new ProtocolError('MALFORMED', 0, 'no word')
    const name = producerId < 0 ? text(key) : `${producerId}:${text(key)}`
    if (value === null) this.words.delete(name)
    else this.words.set(name, text(value))
  }

  transactionEnded(producerId: number, isCommitted: boolean): void {
    this.ended.push(`${producerId} ${isCommitted}`)
  }

  started(): void {
    this.state = 'started'
  }

  stopped(): void {
    this.state = 'stopped'
  }

  check(): void {
    expect(this.state).toBe('started')
  }
}

let coordinator: Coordinator<Words>

function start(options: InternalTopicOptions = {}): Promise<InternalTopic> {
  return InternalTopic.start(options, ({ machine, observer, settings, image, partitions }) => {
    coordinator = new Coordinator({
      world: machine.world,
      observer,
      settings,
      rules: coordinatorRules,
      image,
      partitions,
      topic: { ...internalTopics.offsets, name: TOPIC },
      commitTimeoutMs: () => COMMIT_MS,
      newShard: (log) => new Words(log),
    })
  })
}

function shard(id = 'group'): Words {
  const found = coordinator.shardOf(id)
  if (typeof found === 'number') throw new Error(`no shard: ${found}`)
  return found
}

/** Writes words by name; the answers come into the list that is given back. */
function write(words: Readonly<Record<string, string | null>>, to = shard()): number[] {
  const answers: number[] = []
  const records = Object.entries(words).map(([key, value]) => ({
    key: bytesOf(key),
    value: value === null ? null : bytesOf(value),
  }))
  to.log.write(records, (error) => answers.push(error))
  return answers
}

/** Appends to the log beside the coordinator, as the life before may have. */
function appendBatch(topic: InternalTopic, batch: Uint8Array): void {
  expect(appendAsVerified(topic.partition(), batch).kind).toBe('appended')
}

function wordBatch(key: string | null, producerId = -1): Uint8Array {
  const records: RecordInput[] = [{ timestamp: 1, key: key === null ? null : bytesOf(key), value: bytesOf('word') }]
  const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  return encodeBatch({ baseOffset: 0, records, ...producer }, simCodecs.crc32c)
}

describe('a write', () => {
  it('is visible at once, and answered when every in-sync replica has it', async () => {
    const topic = await start({ replicas: [1, 2] })
    const answers = write({ a: '1', b: '2' })
    expect(Object.fromEntries(shard().words)).toEqual({ a: '1', b: '2' })
    await topic.pass()
    expect(answers).toEqual([])
    topic.replicate()
    expect(answers).toEqual([errorCode.NONE])
  })

  it('without other replicas is answered as soon as it is in the log, but never synchronously', async () => {
    const topic = await start()
    const answers = write({ a: '1' })
    expect(answers).toEqual([])
    await topic.pass(0)
    expect(answers).toEqual([errorCode.NONE])
  })

  it('times out after 5 s without a commit, and may still be committed', async () => {
    const topic = await start({ replicas: [1, 2] })
    const first = write({ a: '1' })
    await topic.pass(COMMIT_MS / 2)
    const second = write({ b: '2' })
    await topic.pass(COMMIT_MS / 2 + 1)
    expect([first, second]).toEqual([[errorCode.COORDINATOR_NOT_AVAILABLE], []])
    topic.replicate()
    expect(second).toEqual([errorCode.NONE])
    expect(shard().words.get('a')).toBe('1')
  })

  it('is refused as a whole if the disk is full, or if it does not fit in a batch', async () => {
    const topic = await start()
    const tooLarge = write({ a: 'x'.repeat(1_100_000) })
    topic.machine.node.disk.capacityBytes = topic.machine.node.disk.usedBytes
    const full = write({ a: '1' })
    await topic.pass()
    expect([tooLarge, full]).toEqual([[errorCode.UNKNOWN_SERVER_ERROR], [errorCode.NOT_COORDINATOR]])
    expect(shard().words.size).toBe(0)
  })
})

describe('a read of committed state', () => {
  it('waits for everything that is applied', async () => {
    const topic = await start({ replicas: [1, 2] })
    const answers: number[] = []
    shard().log.whenCommitted((error) => answers.push(error))
    await topic.pass()
    expect(answers).toEqual([errorCode.NONE])
    write({ a: '1' })
    shard().log.whenCommitted((error) => answers.push(error))
    await topic.pass()
    expect(answers).toHaveLength(1)
    topic.replicate()
    expect(answers).toEqual([errorCode.NONE, errorCode.NONE])
  })

  it('waits after a change of leadership until what was loaded is committed', async () => {
    const topic = await start({ replicas: [1, 2] })
    write({ a: '1' })
    await topic.restart()
    const answers: number[] = []
    expect(shard().words.get('a')).toBe('1')
    shard().log.whenCommitted((error) => answers.push(error))
    await topic.pass()
    expect(answers).toEqual([])
    topic.replicate()
    expect(answers).toEqual([errorCode.NONE])
  })
})

describe('when this broker loses the leadership', () => {
  it('waiting requests are answered, the shard stops, and nothing more is written for it', async () => {
    const topic = await start({ replicas: [1, 2] })
    const before = shard()
    const answers = write({ a: '1' })
    topic.elect(2)
    expect(answers).toEqual([errorCode.NOT_COORDINATOR])
    expect(before.state).toBe('stopped')
    expect(coordinator.shardOf('group')).toBe(errorCode.NOT_COORDINATOR)
    const late = write({ b: '2' }, before)
    await topic.pass()
    expect(late).toEqual([errorCode.NOT_COORDINATOR])
    expect(topic.partition().log.endOffset).toBe(1)
  })

  it('writes that were not replicated are rolled back', async () => {
    const topic = await start({ replicas: [1, 2] })
    write({ a: '1' })
    topic.replicate()
    write({ a: '2', b: '2' })
    topic.elect(2)
    // The new leader did not have the second write.
    topic.partition().asFollower.truncate({ endOffset: 1 })
    await topic.pass()
    topic.elect(1)
    await topic.pass()
    expect(Object.fromEntries(shard().words)).toEqual({ a: '1' })
  })

  it('but a new epoch in which it stays the leader changes nothing', async () => {
    const topic = await start({ replicas: [1, 2] })
    const before = shard()
    const answers = write({ a: '1' })
    topic.elect(1)
    topic.replicate()
    expect(answers).toEqual([errorCode.NONE])
    expect(shard()).toBe(before)
  })
})

describe('loading', () => {
  it('comes before the first request, and takes many events for a large log', async () => {
    const topic = await start()
    for (let at = 0; at < 3000; at++) write({ [`k${at % 1500}`]: String(at) })
    await topic.pass()
    write({ k0: null })
    topic.elect(2)
    topic.elect(1)
    for (const _event of ['the read', 'a thousand', 'two thousand']) {
      expect(coordinator.shardOf('group')).toBe(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
      expect([coordinator.shards(), coordinator.isLoading]).toEqual([[], true])
      await topic.machine.runEvents(1)
    }
    await topic.pass()
    expect(shard().state).toBe('started')
    expect(shard().words.size).toBe(1499)
    expect(shard().words.get('k1499')).toBe('2999')
    expect([coordinator.shards(), coordinator.isLoading]).toEqual([[shard()], false])
  })

  it('passes on the records of transactions, and how they ended', async () => {
    const topic = await start()
    for (const batch of [wordBatch('a', 7), wordBatch('b', 8), markerOf('COMMIT', 7), markerOf('ABORT', 8)]) {
      appendBatch(topic, batch)
    }
    await topic.restart()
    await topic.pass()
    expect([...shard().words.keys()]).toEqual(['7:a', '8:b'])
    expect(shard().ended).toEqual(['7 true', '8 false'])
  })

  it('skips records without a key, and begins at the log start', async () => {
    const topic = await start()
    write({ a: '1' })
    write({ b: '2' })
    appendBatch(topic, batchOf())
    topic.partition().log.moveStart(1)
    topic.elect(2)
    topic.elect(1)
    await topic.pass()
    expect([...shard().words.keys()]).toEqual(['b'])
  })

  it('ends when the leadership is lost', async () => {
    const topic = await start()
    write({ a: '1' })
    await topic.restart()
    topic.elect(2)
    await topic.pass()
    expect(coordinator.shardOf('group')).toBe(errorCode.NOT_COORDINATOR)
    expect(coordinator.shards()).toEqual([])
  })

  it('of a damaged partition fails with a line that says where, and others are served', async () => {
    const topic = await start({ partitions: 2 })
    // Java's hashes: "group" is in partition 1 of 2, "a" too, "b" in 0.
    write({ b: '1' }, shard('b'))
    appendBatch(topic, wordBatch('damaged'))
    await topic.restart()
    await topic.pass()
    expect(coordinator.shardOf('b')).toBe(errorCode.NOT_COORDINATOR)
    expect(shard('a').state).toBe('started')
    expect(topic.lines.join('\n')).toMatch(
      /__consumer_offsets-0 cannot be loaded.* offset 1: no word.*remove that directory/,
    )
  })

  it.each([
    [9, expect.objectContaining({ state: 'started' })],
    [10, errorCode.NOT_COORDINATOR],
  ])('tries a read ten times: %i fail', async (failures, outcome) => {
    const topic = await start()
    write({ a: '1' })
    await topic.pass()
    let left = failures
    topic.machine.node.disk.injector = ({ kind }) => (kind === 'read' && left-- > 0 ? { kind: 'error' } : undefined)
    topic.elect(2)
    topic.elect(1)
    await topic.pass()
    expect(coordinator.shardOf('group')).toBe(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
    await topic.pass(5000)
    expect(coordinator.shardOf('group')).toEqual(outcome)
  })

  it.each([
    ['the length', 8, 'is corrupt at byte 70: offset 1 cannot be read'],
    ['a record', 65, 'is corrupt at byte 70: offset 1 cannot be read'],
  ])('fails if %s of a batch is damaged on disk, and does not just end there', async (_what, at, problem) => {
    const topic = await start()
    for (const word of ['1', '2', '3']) {
      write({ a: word })
      await topic.pass()
    }
    const file = `${TOPIC}-0/00000000000000000000.log`
    topic.machine.node.disk.rot(file, topic.machine.peek(file).length / 3 + at, 0)
    topic.elect(2)
    topic.elect(1)
    await topic.pass()
    expect(coordinator.shardOf('group')).toBe(errorCode.NOT_COORDINATOR)
    expect(topic.lines.join('\n')).toMatch(new RegExp(`cannot be loaded.*${problem}`))
  })

  it.each([
    [[1], /no other replica.*remove that directory.*offsets are lost$/],
    [[1, 2], /Keep that directory.*start the others if they are down$/],
  ])('of a damaged log with the replicas %j gives the advice %s', async (replicas, advice) => {
    const topic = await start({ replicas })
    write({ a: '1' })
    await topic.pass()
    topic.machine.node.disk.rot(`${TOPIC}-0/00000000000000000000.log`, 65, 0)
    topic.elect(2)
    topic.elect(1)
    await topic.pass()
    expect(topic.lines.find((line) => line.includes('cannot be loaded'))).toMatch(advice)
  })
})

it('a stop unloads every shard and fails its waiting requests', async () => {
  const topic = await start({ replicas: [1, 2] })
  const before = shard()
  const answers = write({ a: '1' })
  coordinator.stop()
  topic.elect(1)
  expect(answers).toEqual([errorCode.NOT_COORDINATOR])
  expect(before.state).toBe('stopped')
  expect(coordinator.shardOf('group')).toBe(errorCode.NOT_COORDINATOR)
})
