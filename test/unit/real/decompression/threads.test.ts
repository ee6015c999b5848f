import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { inputOf } from '../../../../src/broker/produce/background-decompression.ts'
import { batchCrc } from '../../../../src/protocol/record-batch.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { nativeCodecs } from '../../../../src/real/codecs.ts'
import { THREADS_MAX } from '../../../../src/real/decompression/layout.ts'
import { TASKS_MAX } from '../../../../src/real/decompression/task-board.ts'
import { realBackground } from '../../../../src/real/decompression/threads.ts'
import { Life } from '../../../../src/real/life.ts'
import { simFindings } from '../../../../src/sim/devices/sim-background.ts'
import { BACKGROUND_OUTPUT_BYTES_MAX, type Compressed } from '../../../../src/world/background.ts'
import { CODECS, HeldThreads, noisyBatch, until } from './fixture.ts'

const short = inputOf(noisyBatch('lz4', 'short', 10), 'lz4')
const long = inputOf(noisyBatch('lz4', 'long'), 'lz4')
const expected = (input: Compressed) => [simFindings(input) ?? 'the input must be valid']

describe('decompression threads', () => {
  let hasSpareCores = true
  const held = new HeldThreads({ threads: THREADS_MAX, hasSpareCores: () => hasSpareCores })
  beforeAll(() => held.start())
  afterAll(() => held.kill())

  /** Runs a task on copies in the shared memory, of which the task is then the only holder. */
  function run(inputs: readonly Compressed[], life = new Life()): Promise<unknown> {
    const background = realBackground(life, held.threads)
    const buffers = background.openBuffers!()
    const copies = inputs.map((input) => ({ ...input, bytes: buffers.take(input.bytes.length)! }))
    for (const [index, { bytes }] of copies.entries()) bytes.set(inputs[index]!.bytes)
    return new Promise((resolve) => {
      if (!background.decompress(copies, resolve)) resolve('declined')
      buffers.close()
    })
  }

  it.each(CODECS)('find the checksum, size, keys and timestamps of a %s batch, unless it is damaged', async (codec) => {
    const batches = [Uint8Array.of(), null].map((last) => {
      const records = [5000, 4990, 5020].map((timestamp, at) => ({
        timestamp,
        key: at < 2 ? Uint8Array.of() : last,
        value: null,
      }))
      return compressBatch(encodeBatch({ baseOffset: 0, records }, nativeCodecs.crc32c), nativeCodecs, codec)
    })
    const inputs = batches.map((batch) => inputOf(batch, codec))
    const first = inputs[0]!
    const damaged = [
      { ...first, recordCount: 4 },
      { ...first, bytes: first.bytes.subarray(0, -1) },
    ]
    const found = batches.map((batch, at) => ({
      crc32c: batchCrc(batch, 0),
      plainBytes: 21,
      hasKeys: at === 0,
      min: -10,
      max: 20,
    }))
    expect(await run([...damaged, ...inputs, long])).toEqual([undefined, undefined, ...found, ...expected(long)])
  })

  it('leave a batch that exceeds their room to the caller', async () => {
    const record = { timestamp: 0, key: null, value: new Uint8Array(BACKGROUND_OUTPUT_BYTES_MAX / 32) }
    const plain = encodeBatch({ baseOffset: 0, records: Array.from({ length: 32 }, () => record) }, nativeCodecs.crc32c)
    const oversized = inputOf(compressBatch(plain, nativeCodecs, 'gzip', 1), 'gzip')
    expect(await run([oversized, long])).toEqual([undefined, ...expected(long)])
  })

  it('work side by side, leave further tasks to the main thread, and decline those beyond their limit', async () => {
    const inputs = Array.from({ length: THREADS_MAX }, (_, thread) => inputOf(noisyBatch('zstd', `${thread}`), 'zstd'))
    const onThreads: Promise<unknown>[] = []
    await held.hold(() => onThreads.push(...inputs.map((input) => run([input]))), THREADS_MAX)
    const others = await Promise.all(Array.from({ length: TASKS_MAX - THREADS_MAX + 1 }, () => run([short])))
    held.release()
    expect(others.pop()).toBe('declined')
    expect(others).toEqual(others.map(() => expected(short)))
    expect(await Promise.all(onThreads)).toEqual(inputs.map(expected))
    expect(held.isMemoryFree).toBe(true)
  })

  it('decline most short tasks that come one at a time', async () => {
    let declined = 0
    const before = held.claims
    for (let task = 0; task < 400; task++) if ((await run([short])) === 'declined') declined++
    // A thread that is still awake may claim some.
    expect(declined + held.claims - before).toBeGreaterThan(200)
    expect(declined).toBeLessThan(400)
  })

  it('decline input that is not in their memory, and all input while the machine has no spare cores', async () => {
    expect(held.threads.decompress([long], () => undefined)).toBe(false)
    hasSpareCores = false
    const result = run([long])
    hasSpareCores = true
    expect(await result).toBe('declined')
  })

  it('deliver nothing to a world while it is paused, or after it has ended', async () => {
    const paused = new Life()
    const ended = new Life()
    const done = vi.fn()
    const [late] = [paused, ended].map((life) => run([long], life).then(done))
    paused.pause()
    ended.end()
    await until(() => held.threads.isIdle)
    expect(done).not.toHaveBeenCalled()
    paused.resume()
    await late
    expect(done.mock.calls).toEqual([[expected(long)]])
  })
})
