import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { encodeMetadataRecord } from '../../../src/protocol/metadata-records/table.ts'
import { compressBatch } from '../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import type { Uuid } from '../../../src/protocol/uuid.ts'
import { nativeCodecs } from '../../../src/real/codecs.ts'
import { type AbortedTransaction, consume } from '../../../tools/soak/damage/consumer.ts'
import type { Damage } from '../../../tools/soak/damage/damages.ts'
import {
  describeMissing,
  isStall,
  missingRecords,
  recordsWithoutCopy,
  wrongReading,
} from '../../../tools/soak/damage/judge.ts'
import { type Entry, type Ledger, OFFSETS_TOPIC } from '../../../tools/soak/damage/ledger.ts'
import { chooseSteps } from '../../../tools/soak/damage/steps.ts'
import { unflushedLossOf } from '../../../tools/soak/damage/unflushed-loss.ts'
import { Dice } from '../../../tools/soak/hostile/dice.ts'

const entry = (offset: number, state: Entry['state'] = 'committed', key = `key ${offset}`): Entry => ({
  offset,
  state,
  key,
  timestamp: 1000 + offset,
  value: `value ${offset}`,
  headers: [],
})

function batchOf(entries: readonly Entry[], header = {}): Buffer {
  const records = entries.map(({ timestamp, key, value }) => ({
    timestamp,
    key: Buffer.from(key!),
    value: Buffer.from(value!),
  }))
  return Buffer.from(encodeBatch({ baseOffset: entries[0]!.offset, records, ...header }, nativeCodecs.crc32c))
}

function flipped(batch: Buffer, at: number, mask = 1): Buffer {
  return Buffer.from(batch.map((byte, index) => (index === at ? byte ^ mask : byte)))
}

const entries = [entry(0), entry(1), entry(2, 'aborted'), entry(4), entry(5), entry(6, 'open')]
const transactional = { producerId: 7, producerEpoch: 0, isTransactional: true }
const first = batchOf(entries.slice(0, 2))
const aborted = batchOf([entries[2]!], transactional)
const marker = batchOf([entry(3, 'committed', '\0\0\0\0')], { isControl: true, ...transactional })
const last = Buffer.from(compressBatch(batchOf(entries.slice(3, 5), transactional), nativeCodecs, 'gzip'))
const open = batchOf([entries[5]!], transactional)
const abortedList = [{ producerId: 7, firstOffset: 2 }]

describe('the judge of readers', () => {
  const verdictOn = (batches: readonly Buffer[], list: readonly AbortedTransaction[] = abortedList) =>
    wrongReading(entries, consume(0, Buffer.concat(batches), list))

  test('accepts exactly the committed records', () => {
    const reading = consume(1, Buffer.concat([first, aborted, marker, last]), abortedList)
    expect(reading.records.map(({ offset }) => offset)).toEqual([1, 4, 5])
    expect(wrongReading(entries, reading)).toBeUndefined()
  })

  test('takes an empty response for a stall only if it holds back a record that the leader knows to be committed', () => {
    const ledger = { topics: { a: entries }, internal: { a: [entry(7)] } } as unknown as Ledger
    expect(isStall(ledger, 'a', 2, 8)).toBe(true)
    expect(isStall(ledger, 'a', 2, 7)).toBe(false)
    expect(isStall(ledger, 'a', 6, 8)).toBe(false)
  })

  test('takes a malformed batch for an error, not for a wrong record', () => {
    const batches = [first, aborted, marker, flipped(last, 75)]
    expect(consume(0, Buffer.concat(batches), abortedList).to).toBe(4)
    expect(verdictOn(batches)).toBeUndefined()
  })

  test.each([
    ['received other bytes than were written, at offset 1', [flipped(first, first.length - 3)], abortedList],
    ['received the record of offset 0 at offset 1', [flipped(first, 7)], abortedList],
    ['received a record of an aborted transaction, at offset 2', [first, aborted, marker, last], []],
    ['received a record of an open transaction, at offset 6', [first, aborted, marker, last, open], abortedList],
    ['silently skipped 2 records from offset 0 to 1', [aborted, marker, last], abortedList],
    ['silently skipped 2 records from offset 4 to 5', [first, aborted, last], abortedList],
  ])('notices that a reader %s', (verdict, batches, list) => {
    expect(verdictOn(batches, list)).toBe(verdict)
  })
})

describe('the judge of files', () => {
  const SEGMENT = '00000000000000000000.log'
  const producer = { producerId: 1, producerEpoch: 0, transactionalId: null, sequences: {} }
  const ledger: Ledger = { topics: { orders: entries }, internal: {}, groups: {}, producer }

  function nodeWith(batches: readonly Buffer[], topic = 'orders'): string {
    const directory = mkdtempSync(join(tmpdir(), 'samsa-judge-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    mkdirSync(join(directory, `${topic}-0`))
    writeFileSync(join(directory, `${topic}-0`, SEGMENT), Buffer.concat(batches))
    return directory
  }

  test('accepts a replica with every record', () => {
    expect(missingRecords(ledger, nodeWith([first, aborted, marker, last, open]))).toEqual([])
  })

  test('notices a truncated log', () => {
    expect(missingRecords(ledger, nodeWith([first, aborted, marker]))).toEqual(['orders: 3 records from offset 4 to 6'])
  })

  test('notices a batch whose checksum is wrong', () => {
    const directory = nodeWith([first, aborted, marker, last, flipped(open, 18)])
    expect(missingRecords(ledger, directory)).toEqual(['orders: the record at offset 6'])
  })

  test('notices a segment that was set aside', () => {
    const directory = nodeWith([first, aborted, marker, last, open])
    renameSync(join(directory, 'orders-0', SEGMENT), join(directory, 'orders-0', `${SEGMENT}.stray`))
    expect(missingRecords(ledger, directory)).toEqual(['orders: 6 records from offset 0 to 6'])
  })

  test('finds an intact copy in a file of any name, also after a batch whose length is wrong', () => {
    const one = nodeWith([flipped(first, 9), aborted, marker, last, flipped(open, 18)])
    renameSync(join(one, 'orders-0', SEGMENT), join(one, 'orders-0', 'any.name'))
    renameSync(join(one, 'orders-0'), join(one, 'orders-0.0-stray'))
    const withoutCopy = (...others: string[]) => describeMissing(recordsWithoutCopy(ledger, [one, ...others]))
    expect(withoutCopy()).toEqual(['orders: 3 records from offset 0 to 6'])
    expect(withoutCopy(nodeWith([first, flipped(open, 7)]))).toEqual(['orders: the record at offset 6'])
    expect(withoutCopy(nodeWith([first]), nodeWith([open]))).toEqual([])
  })

  test('misses a marker, although a later one has its key', () => {
    const markers = [entry(3, 'committed', '\0\0\0\0'), entry(7, 'committed', '\0\0\0\0')]
    const directory = nodeWith([first, aborted, last, open, batchOf([markers[1]!])])
    const missing = recordsWithoutCopy({ ...ledger, internal: { orders: markers } }, [directory])
    expect(describeMissing(missing)).toEqual(['orders: the record at offset 3'])
  })

  test("misses a coordinator's record unless a later one has its key", () => {
    const commits = [entry(0, 'committed', 'billing'), entry(1, 'committed', 'audit'), entry(2, 'committed', 'billing')]
    const ofCommits = { ...ledger, topics: {}, internal: { [OFFSETS_TOPIC]: commits } }
    const directory = nodeWith([batchOf([commits[2]!])], OFFSETS_TOPIC)
    expect(missingRecords(ofCommits, directory)).toEqual([`${OFFSETS_TOPIC}: the record at offset 1`])
  })
})

describe('the loss that a power loss would have caused too', () => {
  const topicId = 'oNQbK3Q1TxiKpGVDqZ3CQA' as Uuid
  const segment = Buffer.concat([first, aborted, marker])

  function lossOf({
    topic = 'min-isr-1',
    isr = [3],
    recoveryPoint = 2,
    kind = 'cut' as Damage['kind'],
    more = '',
    hasAnotherFailed = false,
  }) {
    const directory = mkdtempSync(join(tmpdir(), 'samsa-unflushed-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const value = encodeMetadataRecord({ type: 'PartitionChangeRecord', version: 2, partitionId: 0, topicId, isr })
    const records = [{ timestamp: 0, key: null, value }]
    const path = `${topic}-0/0.log`
    const files = {
      [path]: segment,
      [`${topic}-0/partition.metadata`]: `version: 0\ntopic_id: ${topicId}`,
      '__cluster_metadata-0/0.log': encodeBatch({ baseOffset: 0, records }, nativeCodecs.crc32c),
      'recovery-point-offset-checkpoint': `0\n1\n${topic} 0 ${recoveryPoint}\n`,
      [more || '.lock']: '',
    }
    for (const [name, bytes] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true })
      writeFileSync(join(directory, name), bytes)
    }
    const bytes = kind === 'cut' ? segment.subarray(0, first.length + 5) : flipped(segment, first.length + 30)
    return unflushedLossOf(directory, { node: 3, kind, path, bytes, fileKind: '', described: '' }, hasAnotherFailed)
  }

  test('begins at the first batch that a killed sole in-sync replica has lost', () => {
    expect(lossOf({})).toEqual({ topic: 'min-isr-1', fromOffset: 2 })
  })

  test('begins at the recovery point if the file is cut below it', () => {
    expect(lossOf({ recoveryPoint: 3 })).toEqual({ topic: 'min-isr-1', fromOffset: 3 })
  })

  test('is the same in any topic if another node has failed too', () => {
    expect(lossOf({ topic: 'plain', isr: [2, 3], hasAnotherFailed: true })).toEqual({ topic: 'plain', fromOffset: 2 })
  })

  test.each([
    ['another replica was in sync', { isr: [2, 3] }],
    ['the topic needs two in-sync replicas', { topic: 'plain' }],
    ['all batches were flushed', { recoveryPoint: 4 }],
    ['a flushed batch has zeros', { recoveryPoint: 3, kind: 'sector' as const }],
    ['the segment was rolled', { more: 'min-isr-1-0/4.log' }],
    ['the broker has stopped cleanly', { more: '.kafka_cleanshutdown' }],
    ['a bit has flipped', { kind: 'bit' as const }],
    ['several bytes have changed inside a batch', { kind: 'bytes' as const, hasAnotherFailed: true }],
  ])('is not the case if %s', (_, change) => {
    expect(lossOf(change)).toBeUndefined()
  })
})

test('the steps after a damage kill only running nodes, at least once, and end with all nodes running', () => {
  for (let number = 0; number < 100; number++) {
    const steps = chooseSteps([2], new Dice(1, number)).filter(({ act }) => act !== 'lead')
    const ofNodes = [1, 2, 3].map((node) => steps.flatMap(({ act, id }) => (id === node ? [act] : [])).join(' '))
    expect(ofNodes).toEqual(Array(3).fill(expect.stringMatching(/^start( kill start)*$/)))
    expect(steps.length).toBeGreaterThan(3)
  }
})
