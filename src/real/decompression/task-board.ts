/**
 * The tasks that the main thread offers to the decompression threads, in shared words. No message is sent for a task.
 *
 * ```
 * board: [posted][finished][slot]*
 * slot:  [state][number][count of inputs][input]*
 * input: [codec][start][end][header bytes][record count][requires keys] [length of the output][checksum][min][max]
 * ```
 * The states of a slot, and who changes them:
 *
 * - `FREE` to `QUEUED`: the main thread posts a task.
 * - `QUEUED` to `RUNNING` plus its index: a thread claims it.
 * - `QUEUED` to `FREE`: the main thread takes it back.
 * - `RUNNING` to `FINISHED`: the thread has written the outputs, or the main thread has seen it die.
 * - `FINISHED` to `FREE`: the main thread collects it.
 *
 * Whoever may change the state next owns the other words of the slot. `posted` and `finished` are counters to sleep on.
 */

import type { Checks, Compressed, Findings } from '../../world/background.ts'
import type { CompressionCodec } from '../../world/codecs.ts'
import type { Range } from '../wasm-decoders.ts'
import { OUTPUT_BYTES, outputAt, TASKS_MAX } from './layout.ts'

/** Decodes within the shared memory. Returns undefined if there is no output. */
export type Decode = (
  codec: CompressionCodec,
  input: Range,
  room: Range,
  checks: Checks,
) => { readonly length: number; readonly findings: Findings } | undefined

export interface Results {
  readonly outputs: readonly (Uint8Array | undefined)[]
  readonly findings: readonly (Findings | undefined)[]
}

/** Node 20 has this function, but the types of ES2023 do not. */
type WaitAsync = (words: Int32Array, index: number, value: number) => { readonly value: Promise<string> | string }

const CODECS: readonly CompressionCodec[] = ['gzip', 'snappy', 'lz4', 'zstd']

/** For an input without checks. */
const NO_CHECKS: Checks = { headerBytes: 0, recordCount: 0, requiresKeys: false }
/** A minimum above the maximum says that the records are not ordinary. */
const NO_DELTAS = { min: 1, max: 0 }

const FREE = 0
const QUEUED = 1
const FINISHED = 2
const RUNNING = 3

/** The counters and the slots have separate cache lines. */
const POSTED_AT = 0
const FINISHED_AT = 16
const SLOTS_AT = 32
const SLOT_WORDS = 2560
const NUMBER = 1
const COUNT = 2
const INPUTS = 4
const INPUT_WORDS = 10
/** The words of an input. The thread writes those from `length` on. */
const FIELD = {
  codec: 0,
  start: 1,
  end: 2,
  headerBytes: 3,
  recordCount: 4,
  requiresKeys: 5,
  length: 6,
  crc32c: 7,
  min: 8,
  max: 9,
} as const
/** Further inputs of a task get no output. */
const INPUTS_MAX = Math.floor((SLOT_WORDS - INPUTS) / INPUT_WORDS)

/** One thread's view of the board. */
export class TaskBoard {
  readonly memory: SharedArrayBuffer
  readonly #words: Int32Array

  constructor(memory = new SharedArrayBuffer(4 * slotAt(TASKS_MAX))) {
    this.memory = memory
    this.#words = new Int32Array(memory)
  }

  /** Queues a task in a free slot, without waking a thread. The inputs must be in the shared memory. */
  post(slot: number, inputs: readonly Compressed[]): void {
    const words = this.#words
    const at = slotAt(slot)
    const count = Math.min(inputs.length, INPUTS_MAX)
    words[at + NUMBER] = Atomics.load(words, POSTED_AT)
    words[at + COUNT] = count
    for (let index = 0; index < count; index++) {
      const { codec, bytes, checks = NO_CHECKS } = inputs[index]!
      const input = inputAt(slot, index)
      words[input + FIELD.codec] = CODECS.indexOf(codec)
      words[input + FIELD.start] = bytes.byteOffset
      words[input + FIELD.end] = bytes.byteOffset + bytes.length
      words[input + FIELD.headerBytes] = checks.headerBytes
      words[input + FIELD.recordCount] = checks.recordCount
      words[input + FIELD.requiresKeys] = Number(checks.requiresKeys)
      words[input + FIELD.length] = 0
    }
    Atomics.store(words, at, QUEUED)
    Atomics.add(words, POSTED_AT, 1)
  }

  /** Wakes up to this many sleeping threads. */
  wake(threads: number): void {
    Atomics.notify(this.#words, POSTED_AT, threads)
  }

  /** Frees the slot if no thread has claimed its task, and returns whether it did. */
  takeBack(slot: number): boolean {
    return Atomics.compareExchange(this.#words, slotAt(slot), QUEUED, FREE) === QUEUED
  }

  isFinished(slot: number): boolean {
    return Atomics.load(this.#words, slotAt(slot)) === FINISHED
  }

  /** Frees the slot of a finished task. The outputs are views of `shared`, which are valid until the slot is used again. */
  collect(slot: number, shared: ArrayBufferLike): Results {
    const words = this.#words
    const outputs: (Uint8Array | undefined)[] = []
    const findings: (Findings | undefined)[] = []
    let at = outputAt(slot)
    for (let index = 0; index < words[slotAt(slot) + COUNT]!; index++) {
      const input = inputAt(slot, index)
      const length = words[input + FIELD.length]!
      findings.push(length === 0 ? undefined : this.#findingsAt(input))
      outputs.push(length === 0 ? undefined : new Uint8Array(shared, at, length))
      at += length
    }
    Atomics.store(words, slotAt(slot), FREE)
    return { outputs, findings }
  }

  /** Finishes the task of a thread that has ended, with the outputs that it has completed. */
  abandon(thread: number): void {
    for (let slot = 0; slot < TASKS_MAX; slot++) {
      Atomics.compareExchange(this.#words, slotAt(slot), RUNNING + thread, FINISHED)
    }
    this.#announceFinished()
  }

  /** Changes whenever a task finishes. Read it before looking for finished tasks. */
  get finishedCount(): number {
    return Atomics.load(this.#words, FINISHED_AT)
  }

  /** Resolves when `finishedCount` is no longer `seen`. It does not keep the process alive. */
  whenFinished(seen: number): Promise<unknown> {
    const waitAsync = Reflect.get(Atomics, 'waitAsync') as WaitAsync
    return Promise.resolve(waitAsync(this.#words, FINISHED_AT, seen).value)
  }

  /** Runs the oldest queued task on this thread, or sleeps until it is woken. */
  work(thread: number, decode: Decode): void {
    const words = this.#words
    const posted = Atomics.load(words, POSTED_AT)
    const slot = this.#oldestQueued()
    if (slot === undefined) Atomics.wait(words, POSTED_AT, posted)
    else if (Atomics.compareExchange(words, slotAt(slot), QUEUED, RUNNING + thread) === QUEUED) this.#run(slot, decode)
  }

  #oldestQueued(): number | undefined {
    const words = this.#words
    let oldest: number | undefined
    for (let slot = 0; slot < TASKS_MAX; slot++) {
      if (Atomics.load(words, slotAt(slot)) !== QUEUED) continue
      // The numbers wrap around.
      if (oldest === undefined || ((words[slotAt(slot) + NUMBER]! - words[slotAt(oldest) + NUMBER]!) | 0) < 0)
        oldest = slot
    }
    return oldest
  }

  #run(slot: number, decode: Decode): void {
    const words = this.#words
    const room = { start: outputAt(slot), end: outputAt(slot) + OUTPUT_BYTES }
    for (let index = 0; index < words[slotAt(slot) + COUNT]!; index++) {
      const input = inputAt(slot, index)
      const range = { start: words[input + FIELD.start]!, end: words[input + FIELD.end]! }
      const result = decode(CODECS[words[input + FIELD.codec]!]!, range, room, {
        headerBytes: words[input + FIELD.headerBytes]!,
        recordCount: words[input + FIELD.recordCount]!,
        requiresKeys: words[input + FIELD.requiresKeys] === 1,
      })
      if (result === undefined) continue
      const { crc32c, deltas = NO_DELTAS } = result.findings
      words[input + FIELD.crc32c] = crc32c
      words[input + FIELD.min] = deltas.min
      words[input + FIELD.max] = deltas.max
      // The length comes last, because the thread may die at any point.
      Atomics.store(words, input + FIELD.length, result.length)
      room.start += result.length
    }
    Atomics.store(words, slotAt(slot), FINISHED)
    this.#announceFinished()
  }

  #findingsAt(input: number): Findings {
    const min = this.#words[input + FIELD.min]!
    const max = this.#words[input + FIELD.max]!
    return { crc32c: this.#words[input + FIELD.crc32c]! >>> 0, deltas: min > max ? undefined : { min, max } }
  }

  #announceFinished(): void {
    Atomics.add(this.#words, FINISHED_AT, 1)
    Atomics.notify(this.#words, FINISHED_AT)
  }
}

function slotAt(slot: number): number {
  return SLOTS_AT + slot * SLOT_WORDS
}

function inputAt(slot: number, index: number): number {
  return slotAt(slot) + INPUTS + index * INPUT_WORDS
}
