/**
 * One thread that decompresses. Bytes pass through slots of shared memory, of which the system maps only the used pages.
 *
 * ```
 * slot: [input]*[output]*
 * ```
 * The thread posts `ready` once, and then the output lengths of each task, in order. A length of 0 leaves that input to
 * the caller. If the thread dies, its tasks complete without outputs. This is not `piscina`, because its hand-over costs
 * three times as much, which is more than a batch of 64 KiB takes to decompress.
 */

import { Worker } from 'node:worker_threads'
import { BACKGROUND_OUTPUT_BYTES_MAX, type Background, type Compressed } from '../world/background.ts'
import type { CompressionCodec } from '../world/codecs.ts'

export interface DecompressionTask {
  readonly slot: number
  readonly codecs: readonly CompressionCodec[]
  readonly lengths: readonly number[]
}

export type Decompressed = Parameters<Background['decompress']>[1]

/** The most that one task takes, over all its inputs. */
export const INPUT_BYTES_MAX = 8 * 1024 * 1024
/** The thread has its next task at hand while the main thread uses the previous result. */
const SLOTS = 2

export class DecompressionThread {
  readonly #slots = Array.from(
    { length: SLOTS },
    () => new SharedArrayBuffer(INPUT_BYTES_MAX + BACKGROUND_OUTPUT_BYTES_MAX),
  )
  readonly #worker: Worker
  /** The tasks that hold a slot, oldest first. */
  readonly #tasks: { readonly slot: number; readonly outputAt: number; readonly done: Decompressed }[] = []
  #nextSlot = 0
  #isRunning = false

  /** `changed` is called when a slot has become free, or the thread has ended. */
  constructor(changed: () => void) {
    // The path is the same from `src` and from `dist`.
    const program = new URL('../../dist/real/decompression-worker.js', import.meta.url)
    this.#worker = new Worker(program, { workerData: this.#slots, execArgv: [] })
    this.#worker.on('message', (message: 'ready' | readonly number[]) => {
      if (message === 'ready') this.#isRunning = true
      else this.#finish(message)
      changed()
    })
    this.#worker.on('error', (error) => process.emitWarning(`a decompression thread of samsa failed: ${String(error)}`))
    this.#worker.on('exit', () => {
      this.#isRunning = false
      while (this.#tasks.length > 0) this.#finish([])
      changed()
    })
    this.#worker.unref()
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  get isIdle(): boolean {
    return this.#tasks.length === 0
  }

  get freeSlots(): number {
    return this.#isRunning ? SLOTS - this.#tasks.length : 0
  }

  /** Requires a free slot. */
  run(inputs: readonly Compressed[], done: Decompressed): void {
    const slot = this.#nextSlot
    this.#nextSlot = (slot + 1) % SLOTS
    const shared = Buffer.from(this.#slots[slot]!)
    let at = 0
    for (const { bytes } of inputs) {
      // Unlike `set`, this copies to shared memory at full speed.
      if (bytes.length > 0) shared.fill(bytes, at, at + bytes.length)
      at += bytes.length
    }
    this.#tasks.push({ slot, outputAt: at, done })
    const codecs = inputs.map(({ codec }) => codec)
    this.#worker.postMessage({
      slot,
      codecs,
      lengths: inputs.map(({ bytes }) => bytes.length),
    } satisfies DecompressionTask)
  }

  stop(): void {
    this.#isRunning = false
    void this.#worker.terminate()
  }

  #finish(lengths: readonly number[]): void {
    const { slot, outputAt, done } = this.#tasks[0]!
    let at = outputAt
    const outputs = lengths.map((length) => {
      at += length
      return length === 0 ? undefined : new Uint8Array(this.#slots[slot]!, at - length, length)
    })
    try {
      done(outputs)
    } finally {
      this.#tasks.shift()
    }
  }
}
