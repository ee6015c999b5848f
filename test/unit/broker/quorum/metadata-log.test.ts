import { beforeEach, describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { logConfigOf } from '../../../../src/broker/config/topic-settings.ts'
import { LogDirectory } from '../../../../src/broker/log/directory/log-directory.ts'
import { offsetFileName } from '../../../../src/broker/log/files.ts'
import { logRules } from '../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { MetadataLog } from '../../../../src/broker/quorum/metadata-log.ts'
import { quorumRules } from '../../../../src/broker/quorum/rules.ts'
import { snapshotRules } from '../../../../src/broker/quorum/snapshots/rules.ts'
import { type SnapshotId, snapshotFileName } from '../../../../src/broker/quorum/snapshots/snapshot-id.ts'
import { writeSnapshot } from '../../../../src/broker/quorum/snapshots/snapshot-writer.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { METADATA_PARTITION } from '../../../../src/protocol/constants.ts'
import type { MetadataRecordInput } from '../../../../src/protocol/metadata-records/table.ts'
import { encodeMetadataRecord } from '../../../../src/protocol/metadata-records/table.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { METADATA_TOPIC_ID } from '../../../../src/protocol/uuid.ts'

const noOp: MetadataRecordInput = { type: 'NoOpRecord', version: 0 }

let machine: SimulatedMachine
let lines: string[]
let directory: LogDirectory

beforeEach(() => {
  machine = new SimulatedMachine()
  lines = []
})

async function open(): Promise<MetadataLog> {
  const { world } = machine
  const observer = new Observer(world.trace, (_level, message) => lines.push(message))
  const options = { world, observer, rules: logRules, nodeId: 1, mayFound: true }
  directory = await machine.run(LogDirectory.open(options))
  return machine.run(
    MetadataLog.open({ world, observer, settings: new BrokerSettings(), rules: quorumRules, directory }),
  )
}

/** Kills the process, and opens the log in a new one. */
async function openAgain(): Promise<MetadataLog> {
  machine.crash('kill')
  machine.startProcess()
  return open()
}

/** The bytes of a segment with one record for each offset of `[from, to)`, each a batch. */
function segment(from: number, to: number): Uint8Array {
  const batches = Array.from({ length: to - from }, (_, index) =>
    encodeBatch(
      {
        baseOffset: from + index,
        leaderEpoch: 1,
        records: [{ timestamp: 5, key: null, value: encodeMetadataRecord(noOp) }],
      },
      machine.world.codecs.crc32c,
    ),
  )
  return Uint8Array.from(batches.flatMap((batch) => [...batch]))
}

const placeSegment = (from: number, to: number) =>
  machine.place(`${METADATA_PARTITION}/${offsetFileName(from, 'log')}`, segment(from, to))

async function placeSnapshot(id: SnapshotId, lastContainedTimestamp = 5): Promise<void> {
  const { world } = machine
  const place = { world, rules: snapshotRules, directory: METADATA_PARTITION, name: snapshotFileName(id) }
  const content = { epoch: id.epoch, lastContainedTimestamp, records: [noOp].values() }
  const written = (done: () => void) => writeSnapshot(place, content, done)
  await machine.run(new Promise<void>((resolve) => written(() => resolve(world.promises.mark()))))
}

const segmentsThere = () =>
  machine
    .names(METADATA_PARTITION)
    .filter((name) => name.endsWith('.log'))
    .map((name) => Number(name.slice(0, -4)))

describe('the metadata log', () => {
  it('starts at 0 while nothing was deleted, whatever snapshots there are', async () => {
    await open()
    await placeSegment(0, 10)
    await placeSegment(10, 20)
    await placeSnapshot({ endOffset: 15, epoch: 1 })
    const log = await openAgain()
    expect([log.startOffset, log.endOffset, lines]).toEqual([0, 20, []])
  })

  it('starts at the first snapshot that its segments continue, once older segments are deleted', async () => {
    await open()
    await machine.world.disk.remove(`${METADATA_PARTITION}/${offsetFileName(0, 'log')}`)
    await placeSegment(10, 20)
    await placeSegment(20, 30)
    await placeSnapshot({ endOffset: 12, epoch: 1 })
    await placeSnapshot({ endOffset: 25, epoch: 1 })
    const log = await openAgain()
    expect([log.startOffset, log.endOffset]).toEqual([12, 30])
  })

  describe('after a power loss that restored a removed segment, but not the next one', () => {
    it.each([
      ['the first', [[0, 10]], [20, 30, 40]],
      ['the second, at the edge of what is kept', [[10, 20]], [30, 40]],
      [
        'the first and the third',
        [
          [0, 10],
          [20, 30],
        ],
        [40],
      ],
    ] as const)('continues after the snapshot, and loses nothing acknowledged: %s', async (_what, back, kept) => {
      await open()
      await machine.world.disk.remove(`${METADATA_PARTITION}/${offsetFileName(0, 'log')}`)
      for (const [from, to] of back) await placeSegment(from, to)
      for (const from of kept) await placeSegment(from, from + 10)
      await placeSnapshot({ endOffset: 45, epoch: 1 })
      const log = await openAgain()
      expect([log.startOffset, log.endOffset]).toEqual([45, 50])
      expect(segmentsThere()).toEqual([40])
      expect(lines[0]).toMatch(/deleted segments below offset \d0 reappeared after a crash/)
    })

    it('keeps the records that an older snapshot still covers', async () => {
      await open()
      await placeSegment(0, 10)
      await placeSegment(20, 30)
      await placeSegment(30, 40)
      await placeSnapshot({ endOffset: 22, epoch: 1 })
      await placeSnapshot({ endOffset: 35, epoch: 1 })
      const log = await openAgain()
      expect([log.startOffset, log.endOffset, segmentsThere()]).toEqual([22, 40, [20, 30]])
    })
  })

  it('ends before a gap that no snapshot covers, because the records after it were never durable', async () => {
    await open()
    await placeSegment(0, 10)
    await placeSegment(20, 30)
    await placeSnapshot({ endOffset: 8, epoch: 1 })
    const log = await openAgain()
    expect([log.startOffset, log.endOffset, segmentsThere()]).toEqual([0, 10, [0]])
  })

  it.each([10, 15])('drops the records of an earlier leader up to %i if a crash interrupted its reset', async (end) => {
    await open()
    await placeSegment(0, end)
    await placeSnapshot({ endOffset: 10, epoch: 2 })
    const log = await openAgain()
    expect([log.startOffset, log.endOffset, log.lastEpoch]).toEqual([10, 10, 2])
  })

  it('is truncated without a checkpoint, which might not fit on the disk', async () => {
    await open()
    await placeSegment(0, 10)
    const log = await openAgain()
    directory.create('orders-0', METADATA_TOPIC_ID, logConfigOf(new BrokerSettings(), new Map()))
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'append' && path.includes('offset-checkpoint') ? { kind: 'full' } : undefined
    await machine.run(log.truncate(4))
    expect(log.endOffset).toBe(4)
  })

  describe('keeps', () => {
    const snapshotsThere = () => machine.names(METADATA_PARTITION).filter((name) => name.endsWith('.checkpoint')).length
    /** Three segments of ten records, and a snapshot at each of their ends; the records of the first are ten days old. */
    const openWithThree = async (): Promise<MetadataLog> => {
      await open()
      const now = machine.world.clock.wallMs()
      for (const [index, days] of [10, 2, 0].entries()) {
        await placeSegment(index * 10, index * 10 + 10)
        await placeSnapshot({ endOffset: index * 10 + 10, epoch: 1 }, now - days * 86_400_000)
      }
      return openAgain()
    }
    const sizes = () => {
      const { disk } = machine.world
      const files = machine.names(METADATA_PARTITION).filter((name) => /\.(log|checkpoint)$/.test(name))
      return files.map((name) => {
        const file = disk.open(`${METADATA_PARTITION}/${name}`, { create: false })
        file.close()
        return file.size
      })
    }

    it.each([
      ['everything within its limits', 0, 7, 0, 3],
      ['no more bytes than its limit, including snapshots', 1, 30, 20, 2],
      ['nothing that is too old', 0, 5, 20, 2],
      ['the newest snapshot, however small the limit', 1_000_000, 0, 30, 1],
    ])('%s', async (_what, bytesLess, days, startOffset, snapshots) => {
      const log = await openWithThree()
      const bytesMax = Math.max(0, sizes().reduce((sum, size) => sum + size, 0) - bytesLess)
      const ageMaxMs = days === 7 ? -1 : days * 86_400_000
      await machine.run(log.retain({ bytesMax, ageMaxMs }, 30))
      expect([log.startOffset, log.endOffset, snapshotsThere()]).toEqual([startOffset, 30, snapshots])
    })

    it('no snapshot forever, although a full disk has interrupted its deletion', async () => {
      const log = await openWithThree()
      const limits = { bytesMax: 0, ageMaxMs: -1 }
      machine.node.disk.injector = ({ kind }) => (kind === 'append' ? { kind: 'full' } : undefined)
      await expect(machine.run(log.retain(limits, 30))).rejects.toThrow('no space')
      machine.node.disk.injector = undefined
      await machine.run(log.retain(limits, 30))
      expect([log.startOffset, snapshotsThere()]).toEqual([30, 1])
    })

    it('everything once its node has shut down', async () => {
      const log = await openWithThree()
      await machine.run(directory.stop())
      await machine.run(log.retain({ bytesMax: 0, ageMaxMs: -1 }, 30))
      expect([log.startOffset, snapshotsThere()]).toEqual([0, 3])
    })
  })

  it('is not trimmed while it restarts at the end of a loaded snapshot', async () => {
    await open()
    await placeSegment(0, 10)
    for (const endOffset of [3, 6]) await placeSnapshot({ endOffset, epoch: 1 })
    const log = await openAgain()
    const beginning = log.beginAt({ endOffset: 20, epoch: 2 })
    log.addSnapshot({ endOffset: 9, epoch: 1 })
    const retained = log.retain({ bytesMax: 0, ageMaxMs: -1 }, 10)
    expect([log.startOffset, log.endOffset]).toEqual([0, 10])
    await machine.run(Promise.all([beginning, retained]))
    expect([log.startOffset, log.endOffset]).toEqual([20, 20])
  })
})
