import { randomBytes } from 'node:crypto'
import type { Worker } from 'node:worker_threads'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { BATCH_FIELD, BATCH_HEADER_BYTES, batchCrc } from '../../../../src/protocol/record-batch.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { nativeCodecs } from '../../../../src/real/codecs.ts'
import { copyBytes } from '../../../../src/real/copy-bytes.ts'
import { FRAMES_BYTES, TASKS_MAX, THREADS_MAX } from '../../../../src/real/decompression/layout.ts'
import { DecompressionThreads, realBackground, type ThreadOptions } from '../../../../src/real/decompression/threads.ts'
import { Life } from '../../../../src/real/life.ts'
import type { Background, Compressed, SharedBuffers } from '../../../../src/world/background.ts'
import type { CompressionCodec } from '../../../../src/world/codecs.ts'

const compressed = (codec: CompressionCodec, text: string): Compressed => ({
  codec,
  bytes: nativeCodecs.compress(codec, Buffer.from(text)),
})
const short = compressed('lz4', 'short')
/** A task with this input is left to a thread if it is the only one. */
const longText = randomBytes(140_000).toString('hex')
const long = compressed('zstd', longText)
const ignore = (): void => undefined
const waiting = { timeout: 20_000 }

function shared(buffers: SharedBuffers, { codec, bytes }: Compressed): Compressed {
  const buffer = buffers.take(bytes.length)!
  copyBytes(bytes, buffer)
  return { codec, bytes: buffer }
}

/** The outputs as text. Rejects if the task is declined. */
function textsOf(background: Background, inputs: readonly Compressed[]): Promise<readonly (string | undefined)[]> {
  return new Promise((resolve, reject) => {
    const hasStarted = background.decompress(inputs, (outputs) =>
      resolve(outputs.map((output) => output && Buffer.from(output).toString())),
    )
    if (!hasStarted) reject(new Error('declined'))
  })
}

/** Resolves when at least one thread runs. */
async function start(options: Partial<ThreadOptions> = {}) {
  const workers: Worker[] = []
  const note = (worker: Worker) => workers.push(worker)
  const all = { threads: 1, startBytes: 1, idleMs: 600_000, hasSpareCores: () => true, ...options }
  const threads = new DecompressionThreads(all)
  const background = realBackground(new Life(), threads)
  process.on('worker', note)
  await vi.waitFor(() => {
    background.decompress([short], ignore)
    expect(threads.arena).toBeDefined()
  }, waiting)
  process.off('worker', note)
  const buffers = background.openBuffers!()
  const stop = () => Promise.all(workers.map((worker) => worker.terminate()))
  return { threads, background, buffers, stop, share: (input: Compressed) => shared(buffers, input) }
}

describe('running decompression threads', () => {
  let hasSpareCores = true
  let running: Awaited<ReturnType<typeof start>>
  beforeAll(async () => {
    running = await start({ threads: THREADS_MAX, hasSpareCores: () => hasSpareCores })
  })
  afterAll(() => running.stop())

  it('return the output of each input, and leave damaged and oversized ones to the caller', async () => {
    const damaged = { codec: 'zstd', bytes: Uint8Array.of(1, 2, 3) } as const
    const oversized = compressed('zstd', 'b'.repeat(9 << 20))
    const inputs = [compressed('gzip', 'a'), damaged, oversized, compressed('snappy', 'c'), short, long]
    const texts = await textsOf(running.background, inputs.map(running.share))
    expect(texts).toEqual(['a', undefined, undefined, 'c', 'short', longText])
  })

  it('find the checksum of a batch, and the timestamps of its records if they pass the checks', async () => {
    const records = [5000, 4990, 5020].map((timestamp) => ({
      timestamp,
      key: null,
      value: Buffer.from(`${timestamp}`),
    }))
    const batch = compressBatch(encodeBatch({ baseOffset: 0, records }, nativeCodecs.crc32c), nativeCodecs, 'lz4')
    const bytes = running.share({ codec: 'lz4', bytes: batch }).bytes.subarray(BATCH_HEADER_BYTES)
    const right = { headerBytes: BATCH_HEADER_BYTES - BATCH_FIELD.attributes, recordCount: 3, requiresKeys: false }
    const all = [right, { ...right, recordCount: 4 }, { ...right, requiresKeys: true }]
    const inputs = [running.share(long), ...all.map((checks) => ({ codec: 'lz4', bytes, checks }) as const)]
    const found = await new Promise((resolve) =>
      running.background.decompress(inputs, (_, findings) => resolve(findings?.slice(1))),
    )
    const crc32c = batchCrc(batch, 0)
    expect(found).toEqual([{ min: -10, max: 20 }, undefined, undefined].map((deltas) => ({ crc32c, deltas })))
  })

  it('keep the outputs of many tasks apart, leave some to the main thread, and decline those beyond their limit', async () => {
    const texts = Array.from({ length: TASKS_MAX + 2 }, (_, index) => longText.slice(index))
    const inputs = texts.map((text, index) => running.share(compressed(index % 4 === 0 ? 'gzip' : 'zstd', text)))
    const seen = new Set<string>()
    const verdictOf = (index: number) =>
      textsOf(running.background, [inputs[index]!]).then(
        ([text]) => (text === undefined ? 'taken back' : text === texts[index] ? 'right' : 'wrong'),
        () => `declined ${index}`,
      )
    await vi.waitFor(async () => {
      for (const verdict of await Promise.all(inputs.map((_, index) => verdictOf(index)))) seen.add(verdict)
      expect(seen.has('right') && seen.has('taken back')).toBe(true)
    }, waiting)
    expect([...seen].sort()).toEqual(['declined 16', 'declined 17', 'right', 'taken back'])
  })

  it('decline most short tasks that come one at a time', async () => {
    const input = running.share(short)
    let declined = 0
    for (let task = 0; task < 400; task++) await textsOf(running.background, [input]).catch(() => declined++)
    expect(declined).toBeGreaterThan(200)
    expect(declined).toBeLessThan(400)
  })

  it('decline input that is not in their memory', () => {
    expect(running.background.decompress([running.share(long), long], ignore)).toBe(false)
  })

  it('decline tasks while the machine has no spare cores', () => {
    hasSpareCores = false
    const hasStarted = running.background.decompress([running.share(long)], ignore)
    hasSpareCores = true
    expect(hasStarted).toBe(false)
  })

  it('do not lend the buffer of a closed connection again while a task reads it', async () => {
    const buffers = running.background.openBuffers!()
    const input = shared(buffers, long)
    const texts = textsOf(running.background, [input])
    buffers.close()
    running.buffers.take(long.bytes.length)!.fill(0)
    expect(await texts).toEqual([longText])
    expect(running.buffers.take(long.bytes.length)!.byteOffset).toBe(input.bytes.byteOffset)
  })

  it('get back the buffers of a world that has ended', () => {
    const life = new Life()
    const buffers = realBackground(life, running.threads).openBuffers!()
    const most = 0.6 * FRAMES_BYTES
    expect(buffers.take(most)).toBeDefined()
    expect(running.buffers.take(most) === undefined).toBe(true)
    life.end()
    expect(buffers.take(1)).toBeUndefined()
    expect(running.buffers.take(most)).toBeDefined()
  })

  it('deliver no outputs to a world that was paused, and nothing to one that has ended', async () => {
    const paused = new Life()
    const ended = new Life()
    const done = vi.fn()
    const inputs = [running.share(long)]
    const late = textsOf(realBackground(paused, running.threads), inputs)
    paused.pause()
    expect(realBackground(ended, running.threads).decompress(inputs, done)).toBe(true)
    ended.end()
    await vi.waitFor(() => expect(running.threads.isIdle).toBe(true), waiting)
    paused.resume()
    expect(await late).toEqual([])
    expect(done).not.toHaveBeenCalled()
  })
})

it('every task completes if the last decompression thread dies, and later ones are declined', async () => {
  const { background, buffers, share, stop } = await start()
  const input = share(long)
  const stopped = stop()
  const tasks = Array.from({ length: 3 }, () => textsOf(background, [input]))
  for (const [text] of await Promise.all(tasks)) expect(text ?? longText).toBe(longText)
  await stopped
  expect(background.decompress([input], ignore)).toBe(false)
  expect(buffers.take(1)).toBeUndefined()
})

it('decompression threads stop when they are idle, and their buffers stay valid', async () => {
  const threads = new DecompressionThreads({ threads: 1, startBytes: 40, idleMs: 150, hasSpareCores: () => true })
  const buffers = realBackground(new Life(), threads).openBuffers!()
  expect(buffers.take(1)).toBeUndefined()
  const input = await vi.waitFor(() => {
    expect(threads.decompress([short], ignore)).toBe(false)
    return shared(buffers, short)
  }, waiting)
  await vi.waitFor(() => expect(threads.arena).toBeUndefined(), waiting)
  expect([...input.bytes]).toEqual([...short.bytes])
  buffers.close()
})
