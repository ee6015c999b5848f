/**
 * The log of a partition against a model, on a simulated disk: an array of batches that is appended to, read, cut at both
 * ends, and comes back after every kind of end of a life. And against rot: whatever byte is wrong, what is loaded of a
 * log that was not cleanly closed was appended, and the broker says what it cannot load.
 */

import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { LogConfig } from '../../src/broker/config/topic-settings.ts'
import { DirectoryError } from '../../src/broker/log/directory/meta-properties.ts'
import { batchBytes, readBatchHeader } from '../../src/protocol/record-batch.ts'
import { DiskError } from '../../src/world/disk.ts'
import { amount } from '../support/amount.ts'
import { expectBytes } from './log-model.ts'
import { anyConfigs, logConfigs, type Operation, operations, writes } from './log-operations.ts'
import { LogRun } from './log-run.ts'

const sent = {
  kind: 'append',
  producer: 3,
  how: 'next',
  back: 0,
  records: [{ bytes: 0, timestamp: 1000 }],
  nextLeaderEpoch: true,
  gap: 0,
} as const
const later = { ...sent, producer: 0, records: [{ bytes: 0, timestamp: 3001 }] } as const
const repeated = { ...sent, how: 'duplicate' } as const

/**
 * The start has passed all that a producer sent, and a power loss takes the snapshot that remembered it. What it sends
 * again is appended as that of a new producer, and repeats that second copy when it comes a third time.
 */
const forgottenProducer: [number, LogConfig, Operation[]] = [
  35835562,
  {
    segmentBytes: 400,
    segmentMs: 2000,
    segmentIndexBytes: 40,
    indexIntervalBytes: 0,
    readBytes: 256,
    retentionMs: -1,
    retentionBytes: 0,
    maxMessageBytes: 2 ** 24,
    flushMessages: 1,
    flushMs: 1,
    maxDecompressedMessageBytes: 2_147_483_639,
    timestampType: 'CreateTime',
    timestampBeforeMaxMs: 2 ** 50,
    timestampAfterMaxMs: 2 ** 50,
    compressionType: 'producer',
    gzipLevel: -1,
    lz4Level: 9,
    zstdLevel: 3,
    cleanupPolicy: 'delete',
    fileDeleteDelayMs: 60_000,
    minInsyncReplicas: 1,
    leaderThrottled: '',
    followerThrottled: '',
    minCleanableDirtyRatio: 0.5,
    deleteRetentionMs: 86_400_000,
    minCompactionLagMs: 0,
    maxCompactionLagMs: 2 ** 50,
  },
  [
    ...[sent, later],
    { kind: 'retain', nowMs: 1000, limit: 500, interruption: { events: 4, how: 'powerLoss' } },
    ...[repeated, repeated],
  ],
]

const aborted = { kind: 'end-transaction', producer: 2, type: 'ABORT' } as const
const plain = { ...sent, producer: 0 } as const

/** A compacted log is cut in a gap and holds no batch any more. Its snapshot still remembers a producer of deleted batches. */
const emptiedInGap: [number, LogConfig, Operation[]] = [
  0,
  { ...forgottenProducer[1], retentionBytes: -1, cleanupPolicy: 'compact' },
  [
    ...[{ ...sent, records: [{ bytes: 0, timestamp: -1 }] }, plain, aborted, { ...plain, gap: 3 }],
    { kind: 'move-start', at: 429, emptied: 'roll' },
    ...[plain, aborted],
    { kind: 'truncate', at: 167 },
    { ...sent, gap: 1 },
  ],
]

/** A truncation to a start in a gap removes the deleted first batch of a transaction, which then seems to begin later. */
const forgottenTransaction: [number, LogConfig, Operation[]] = [
  2161424,
  { ...emptiedInGap[1], segmentBytes: 2 ** 30, flushMs: 2 ** 50 },
  [
    { ...sent, nextLeaderEpoch: false, gap: 0, records: Array(2).fill(sent.records[0]) },
    { ...sent, nextLeaderEpoch: false, gap: 41, records: Array(4).fill(sent.records[0]) },
    { kind: 'move-start', at: 88, emptied: 'keep', interruption: { events: 12, how: 'kill' } },
    { kind: 'truncate', at: 831, interruption: { events: 11, how: 'kill' } },
    { ...sent, nextLeaderEpoch: true, gap: 29, records: Array(1).fill(sent.records[0]) },
    { kind: 'end-transaction', producer: 3, type: 'ABORT' },
    { kind: 'find-aborted', at: 34, upTo: 455 },
  ],
]

it('a log behaves like the array of its batches, whatever is done to it and however its process ends', async () => {
  await fc.assert(
    fc.asyncProperty(fc.nat(), anyConfigs, operations, async (seed, config, planned) => {
      const run = new LogRun(seed, config)
      await run.begin()
      for (const operation of planned) await run.perform(operation)
      await run.finish()
    }),
    // Shrinking can outlast the test's timeout, which would hide the counterexample.
    {
      numRuns: amount(200, 20),
      examples: [forgottenProducer, emptiedInGap, forgottenTransaction],
      interruptAfterTimeLimit: 100_000,
      markInterruptAsFailure: true,
    },
  )
})

const byte = fc.record({ file: fc.nat(), position: fc.nat(), bit: fc.nat(7) })

it('whatever byte of a log is wrong after a crash, only whole batches that were appended are loaded, in their order', async () => {
  await fc.assert(
    fc.asyncProperty(fc.nat(), logConfigs, writes, byte, async (seed, config, planned, rot) => {
      const run = await rottenRun(new LogRun(seed, config), planned, rot)
      if (run === undefined || run.wasCreated) return
      const { log, model } = run
      const first = model.batches.findIndex(({ header }) => header.lastOffset >= log.startOffset)
      const expected = model.batches.slice(first < 0 ? model.batches.length : first)
      const found = await run.readAll()
      expect(found.length).toBeLessThanOrEqual(expected.length)
      for (const [index, bytes] of found.entries()) {
        // The leader epoch is the one field that neither a checksum covers nor the batch's place in the log.
        for (const batch of [bytes, expected[index]!.bytes]) batch.fill(0, 12, 16)
        expectBytes(bytes, expected[index]!.bytes, `batch ${index}`)
      }
      const end = found.length === 0 ? log.startOffset : readBatchHeader(found.at(-1)!, 0).lastOffset + 1
      expect(log.endOffset).toBe(end)
      run.appendOne()
    }),
    { numRuns: amount(300, 25) },
  )
})

it('a log with one wrong byte in its trusted part can be loaded, read and written, or the error says why not', async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.nat(),
      logConfigs,
      writes,
      byte,
      fc.constantFrom('stop' as const, 'checkpoint' as const),
      async (seed, config, planned, rot, before) => {
        const run = await rottenRun(new LogRun(seed, config), planned, rot, before)
        if (run === undefined) return
        const { log } = run
        const orCorrupt = (error: unknown) => {
          expect(error).toMatchObject({ code: 'CORRUPT', path: run.spoilt })
          return []
        }
        const found = await run.readAll().catch(orCorrupt)
        for (const bytes of found) expect(batchBytes(bytes, 0)).toBeLessThanOrEqual(bytes.length)
        for (const timestamp of [0, 2000, 5000]) await run.find(timestamp).catch(orCorrupt)
        const middle = log.startOffset + Math.floor((log.endOffset - log.startOffset) / 2)
        await run.machine.run(log.truncate(middle)).then(() => run.appendOne(), orCorrupt)
      },
    ),
    { numRuns: amount(300, 25) },
  )
})

it('a segment keeps no indexed timestamp when a truncation removes a batch whose base offset is corrupt', async () => {
  const planned = [1000, -1, 3001, 5002].map((timestamp) => ({ ...plain, records: [{ bytes: 0, timestamp }] }))
  const rot = { file: 9, position: 4, bit: 0 }
  // Only a compacted log is loaded with such a gap.
  const config: LogConfig = { ...forgottenProducer[1], cleanupPolicy: 'compact' }
  const run = (await rottenRun(new LogRun(0, config), planned, rot, 'stop'))!
  expect(run.log.endOffset).toBe(2 ** 24 + 4)
  await run.machine.run(run.log.truncate(2 ** 23))
  expect(run.log.segments.at(-1)).toMatchObject({ baseOffset: 3, bytes: 0, maxTimestamp: -1 })
})

/** A log that was written, left, and spoilt; undefined if the next life could not begin and said why. */
async function rottenRun(
  run: LogRun,
  planned: Parameters<LogRun['perform']>[0][],
  rot: { readonly file: number; readonly position: number; readonly bit: number },
  before?: 'stop' | 'checkpoint',
): Promise<(LogRun & { spoilt: string }) | undefined> {
  await run.begin()
  for (const operation of planned) await run.perform(operation)
  await run.leave(before)
  const { disk } = run.machine.node
  const files = disk.files().filter((path) => disk.peek(path).length > 0)
  const path = files[rot.file % files.length]!
  disk.rot(path, rot.position % disk.peek(path).length, rot.bit)
  try {
    await run.comeBack()
    return Object.assign(run, { spoilt: path })
  } catch (error) {
    expect(error instanceof DiskError || error instanceof DirectoryError, String(error)).toBe(true)
    return undefined
  }
}
