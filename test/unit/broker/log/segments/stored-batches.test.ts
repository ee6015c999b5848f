/** Batches that are found now and read later: what is found, and what becomes of it. */

import { beforeEach, describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import type { BatchSearch, StoredBatches } from '../../../../../src/broker/log/segments/stored-batches.ts'
import { appendAll, createLog, DIRECTORY, read } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../../../../src/protocol/record-batch.ts'
import { BufferPool } from '../../../../../src/world/buffer-pool.ts'
import type { DiskError } from '../../../../../src/world/disk.ts'

const buffers = new BufferPool({ idleBytesMax: 0 })
const BATCHES = 60
const LOG_FILE = `${DIRECTORY}/00000000000000000000.log`

let machine: SimulatedMachine
let log: PartitionLog

/** Batches of one to three records, between 100 bytes and 20 KB, of which not each has an entry in the index. */
beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, { 'segment.bytes': '150000', 'index.interval.bytes': '1000' })
  for (let at = 0; at < BATCHES; at++) {
    const value = 'x'.repeat(at % 7 === 0 ? 20_000 : 30 + ((at * 97) % 900))
    appendAll(log, [{ values: Array.from({ length: 1 + (at % 3) }, () => value) }])
  }
})

function find(asked: Partial<BatchSearch> = {}): Promise<StoredBatches | undefined> {
  const search = { offset: 0, upTo: log.endOffset, bytesMin: 1, bytesMax: 1_000_000, buffers, ...asked }
  return machine.run(
    new Promise((resolve) => {
      log.findBatches(search, (found) => {
        machine.world.promises.mark()
        resolve(found)
      })
    }),
  )
}

/** The bytes, or why there are none. */
function content(found: StoredBatches, from = 0): Promise<Uint8Array | DiskError> {
  const into = new Uint8Array(found.length - from)
  return machine.run(
    new Promise((resolve) => {
      found.read(from, into, (error) => {
        machine.world.promises.mark()
        resolve(error ?? into)
      })
    }),
  )
}

async function bytesOf(found: StoredBatches): Promise<Uint8Array> {
  const bytes = await content(found)
  if (bytes instanceof Uint8Array) return bytes
  throw bytes
}

describe('batches that are found', () => {
  it('are a prefix of those that a read returns, whatever the offset and the limits', async () => {
    let found = 0
    for (let offset = 0; offset < log.endOffset; offset++) {
      for (const bytesMax of [500, 5000, 45_000, 1_000_000]) {
        const upTo = Math.min(log.endOffset, offset + bytesMax / 100)
        const batches = await find({ offset, upTo, bytesMax })
        if (batches === undefined) continue
        found++
        const bytes = await bytesOf(batches)
        const whole = await read(machine, log, { offset, upTo, maxBytes: bytesMax, atLeastOne: true })
        expect(Buffer.compare(bytes, whole.subarray(0, bytes.length))).toBe(0)
        let end = 0
        for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) end = batchLastOffset(bytes, at) + 1
        expect(end).toBeLessThanOrEqual(Math.min(upTo, batches.endOffset))
      }
    }
    expect(found).toBeGreaterThan(log.endOffset)
  })

  it('reach to the end of their segment if that is wanted', async () => {
    const [segment, next] = log.segments
    const found = await find()
    expect([found?.length, found?.endOffset]).toEqual([segment!.bytes, next!.baseOffset])
  })

  it('can be read from any position', async () => {
    const found = (await find())!
    const whole = await bytesOf(found)
    expect(Buffer.from((await content(found, 777)) as Uint8Array).equals(whole.subarray(777))).toBe(true)
  })

  it('are not streamed if there are too few', async () => {
    expect(await find({ bytesMin: 10_000, bytesMax: 9000 })).toBeUndefined()
    expect(await find({ offset: log.endOffset - 1, bytesMin: 10_000 })).toBeUndefined()
  })

  it('hold no record above the upper limit, even if more are appended meanwhile', async () => {
    const upTo = log.endOffset
    const searched = find({ offset: log.segments.at(-1)!.baseOffset, upTo })
    appendAll(log, [{ values: ['later'] }])
    const bytes = await bytesOf((await searched)!)
    for (let at = 0; at < bytes.length; at += batchBytes(bytes, at))
      expect(batchBaseOffset(bytes, at)).toBeLessThan(upTo)
  })
})

describe('batches that were found and are read', () => {
  it('are refused when their segment was removed', async () => {
    const found = (await find())!
    log.moveStart(log.segments[1]!.baseOffset)
    log.removeBelow(log.startOffset)
    expect(await content(found)).toMatchObject({ code: 'CLOSED' })
  })

  it('are refused if the log was truncated, even if it has regrown to the same size', async () => {
    const { baseOffset } = log.segments.at(-1)!
    const found = (await find({ offset: baseOffset }))!
    await machine.run(log.truncate(baseOffset + 1))
    appendAll(
      log,
      Array.from({ length: 100 }, () => ({ values: ['y'.repeat(1000)] })),
    )
    expect(await content(found)).toMatchObject({ code: 'CLOSED' })
  })

  it('are no longer streamed from a segment that had a read error, so that a normal read reports it', async () => {
    const found = (await find())!
    machine.node.disk.breakReads(LOG_FILE, { from: 50_000, to: 50_001, once: true })
    expect(await content(found)).toMatchObject({ code: 'IO' })
    expect(await find()).toBeUndefined()
    expect(await find({ offset: log.segments[1]!.baseOffset })).toBeDefined()
  })
})
