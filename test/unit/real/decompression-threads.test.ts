import { describe, expect, it, vi } from 'vitest'
import { nativeCodecs } from '../../../src/real/codecs.ts'
import { DecompressionThreads, realBackground } from '../../../src/real/decompression-threads.ts'
import { Life } from '../../../src/real/life.ts'
import type { Background, Compressed } from '../../../src/world/background.ts'
import type { CompressionCodec } from '../../../src/world/codecs.ts'

const compressed = (codec: CompressionCodec, text: string): Compressed => ({
  codec,
  bytes: nativeCodecs.compress(codec, Buffer.from(text)),
})
const one = [compressed('lz4', 'one')]
const ignore = (): void => undefined

/** The outputs as text. Rejects if the task is declined. */
function textsOf(background: Background, inputs: readonly Compressed[]): Promise<readonly (string | undefined)[]> {
  return new Promise((resolve, reject) => {
    const hasStarted = background.decompress(inputs, (outputs) =>
      resolve(outputs.map((output) => output && Buffer.from(output).toString())),
    )
    if (!hasStarted) reject(new Error('declined'))
  })
}

const whenRunning = (background: Background) => vi.waitFor(() => textsOf(background, one), { timeout: 20_000 })

describe('running decompression threads', () => {
  let hasSpareCores = true
  const threads = new DecompressionThreads({
    threads: 1,
    startBytes: 1,
    idleMs: 5000,
    hasSpareCores: () => hasSpareCores,
  })

  it('return the output of each input, and leave damaged and oversized ones to the caller', async () => {
    await whenRunning(threads)
    const damaged = { codec: 'zstd', bytes: Uint8Array.of(1, 2, 3) } as const
    const inputs = [
      compressed('gzip', 'a'),
      damaged,
      compressed('zstd', 'b'.repeat(17 << 20)),
      compressed('snappy', 'c'),
    ]
    expect(await textsOf(threads, inputs)).toEqual(['a', undefined, undefined, 'c'])
  })

  it('keep the outputs of many tasks apart, and decline tasks when too many are waiting', async () => {
    await whenRunning(threads)
    const texts = Array.from({ length: 80 }, (_, index) => `task ${index} `.repeat(1 + index))
    const results = await Promise.allSettled(texts.map((text) => textsOf(threads, [compressed('zstd', text)])))
    const outputs = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
    expect(outputs).toEqual(texts.slice(0, 66))
  })

  it('decline tasks while the machine has no spare cores', async () => {
    await whenRunning(threads)
    hasSpareCores = false
    const hasStarted = threads.decompress(one, ignore)
    hasSpareCores = true
    expect(hasStarted).toBe(false)
  })

  it('deliver no outputs to a world that was paused, and nothing to one that has ended', async () => {
    await whenRunning(threads)
    const paused = new Life()
    const ended = new Life()
    const done = vi.fn()
    const late = textsOf(realBackground(paused, threads), one)
    expect(realBackground(ended, threads).decompress(one, done)).toBe(true)
    paused.pause()
    ended.end()
    await textsOf(threads, one)
    paused.resume()
    expect(await late).toEqual([])
    expect(done).not.toHaveBeenCalled()
  })
})

it('decompression threads start under load, and stop when they are idle', async () => {
  const threads = new DecompressionThreads({ threads: 1, startBytes: 40, idleMs: 150, hasSpareCores: () => true })
  expect(threads.decompress(one, ignore)).toBe(false)
  expect(await whenRunning(threads)).toEqual(['one'])
  await vi.waitFor(() => expect(threads.decompress([], ignore)).toBe(false), { interval: 350, timeout: 20_000 })
})
