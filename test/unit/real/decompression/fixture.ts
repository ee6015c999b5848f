/** Real decompression threads that a test can hold in the middle of a task, and batches for them. */

import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { setEnvironmentData, type Worker } from 'node:worker_threads'
import { vi } from 'vitest'
import { inputOf } from '../../../../src/broker/produce/background-decompression.ts'
import type { Compression } from '../../../../src/protocol/record-batch.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { nativeCodecs } from '../../../../src/real/codecs.ts'
import { FRAMES_BYTES } from '../../../../src/real/decompression/layout.ts'
import { DecompressionThreads, type ThreadOptions } from '../../../../src/real/decompression/threads.ts'

export const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const
/** A batch with this much noise is always left to a thread if it is the only task. */
const LONG = 140_000

export const until = (isSo: () => boolean) => vi.waitUntil(isSo, { timeout: 120_000, interval: 2 })

/** Bytes that depend only on the name. */
export const noise = (name: string, outputLength: number) =>
  createHash('shake128', { outputLength }).update(name).digest()

/** A batch of one record, which has at least `noiseBytes` after compression. */
export function noisyBatch(codec: Compression, name: string, noiseBytes = LONG): Uint8Array {
  const value = Buffer.from(noise(name, noiseBytes).toString('hex').replaceAll('00', `, "${name}": `))
  const plain = encodeBatch({ baseOffset: 0, records: [{ timestamp: 1000, key: null, value }] }, nativeCodecs.crc32c)
  return compressBatch(plain, nativeCodecs, codec)
}

const offered = [inputOf(noisyBatch('lz4', 'offer', 1), 'lz4')]

export class HeldThreads {
  readonly threads: DecompressionThreads
  readonly #count: number
  readonly #workers: Worker[] = []
  readonly #gate = {
    isHeld: new Int32Array(new SharedArrayBuffer(4)),
    claims: new Int32Array(new SharedArrayBuffer(4)),
  }

  constructor(options: Partial<ThreadOptions> = {}) {
    const script = new URL('../programs/held-thread.mjs', import.meta.url)
    const all = { threads: 1, startBytes: 1, idleMs: 3_600_000, hasSpareCores: () => true, script, ...options }
    this.#count = all.threads
    this.threads = new DecompressionThreads(all)
  }

  /** How many tasks the threads have begun. */
  get claims(): number {
    return Atomics.load(this.#gate.claims, 0)
  }

  /** Whether no frame is lent. */
  get isMemoryFree(): boolean {
    const arena = this.threads.arena!
    const all = arena.take(FRAMES_BYTES - 192)
    if (all !== undefined) arena.release(all)
    return all !== undefined
  }

  /** Offers tasks until all threads run. */
  async start(): Promise<this> {
    let ready = 0
    const note = (worker: Worker): void => {
      this.#workers.push(worker)
      void once(worker, 'message').then(() => ready++)
    }
    setEnvironmentData('held thread', this.#gate)
    process.on('worker', note)
    await until(() => !this.threads.decompress(offered, () => undefined) && ready >= this.#count)
    process.off('worker', note)
    return this
  }

  /** Resolves when threads have claimed this many of the tasks that `cause` leads to. They wait until `release`. */
  async hold(cause: () => void, tasks = 1): Promise<void> {
    const before = this.claims
    Atomics.store(this.#gate.isHeld, 0, 1)
    cause()
    await until(() => this.claims >= before + tasks)
  }

  release(): void {
    Atomics.store(this.#gate.isHeld, 0, 0)
    Atomics.notify(this.#gate.isHeld, 0)
  }

  async kill(): Promise<void> {
    await Promise.all(this.#workers.splice(0).map((worker) => worker.terminate()))
  }
}
