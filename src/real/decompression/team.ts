/**
 * The decompression threads of one period of load, with their shared memory and their tasks.
 *
 * While there are tasks, the main thread looks at the board after each poll of its sockets. It delivers a finished task if
 * there is one. Otherwise it would have to wait, so it takes back a task that no thread is free for, and the caller
 * decompresses that one. Only if there is none does it sleep until a thread finishes.
 *
 * Waking a thread for a single short task takes longer than the task. Such a task is therefore taken back too, unless
 * another one arrives first. If that keeps happening, tasks are declined, except for a trial now and then.
 *
 * A thread that dies is not replaced. Its task completes without outputs.
 */

import { Worker } from 'node:worker_threads'
import type { Background, Compressed } from '../../world/background.ts'
import { nativeSetImmediate } from '../native-timers.ts'
import { compile, createMemory, type WasmMemory } from '../wasm-decoders.ts'
import { type Frame, FrameArena } from './frame-arena.ts'
import { FRAMES_AT, FRAMES_BYTES, MEMORY_PAGES, TASKS_MAX } from './layout.ts'
import { type Results, TaskBoard } from './task-board.ts'
import type { WorkerData } from './worker.ts'

export type Decompressed = Parameters<Background['decompress']>[1]

interface Task {
  readonly slot: number
  /** The frames of the inputs. They must outlast the task, even if their connection closes. */
  readonly frames: readonly Frame[]
  readonly isLong: boolean
  readonly done: Decompressed
}

/** A task with this many bytes of input is worth a thread even if it is the only one. */
const LONG_TASK_BYTES = 128 * 1024
const DECLINED_IN_A_ROW_MAX = 63

export class Team {
  readonly arena: FrameArena
  readonly #memory: ArrayBufferLike
  readonly #board = new TaskBoard()
  readonly #workers: readonly Worker[]
  readonly #running = new Set<Worker>()
  /** Oldest first. */
  readonly #tasks: Task[] = []
  /** The last one is used next, because its output is most likely still cached. */
  readonly #freeSlots = Array.from({ length: TASKS_MAX }, (_, slot) => slot)
  #turnsDue = 0
  #isWaiting = false
  /** How many tasks were declined after the last one that stayed alone, and how many are still to be. */
  #declinedInARow = 0
  #declinesLeft = 0

  /** Returns undefined if the decoders were not built or cannot run. */
  static start(threads: number): Team | undefined {
    const programs = Array.from({ length: threads }, (_, thread) => compile(`decompression/thread-${thread}.wasm`))
    if (!programs.every((program) => program !== undefined)) return undefined
    const memory = createMemory(MEMORY_PAGES, 'shared')
    return memory && new Team(memory, programs)
  }

  private constructor(memory: WasmMemory, programs: readonly object[]) {
    this.#memory = memory.buffer
    this.arena = new FrameArena(this.#memory, FRAMES_AT, FRAMES_BYTES)
    const board = this.#board.memory
    this.#workers = programs.map((program, thread) => this.#startThread({ thread, program, memory, board }))
  }

  get isRunning(): boolean {
    return this.#running.size > 0
  }

  get isIdle(): boolean {
    return this.#tasks.length === 0
  }

  /** See `Background.decompress`. It declines inputs that are not in the arena. */
  decompress(inputs: readonly Compressed[], bytes: number, done: Decompressed): boolean {
    if (!this.isRunning || this.#freeSlots.length === 0) return false
    const isLong = bytes >= LONG_TASK_BYTES
    const wakes = isLong || !this.isIdle
    if (!wakes && this.#declinesLeft > 0) {
      this.#declinesLeft--
      return false
    }
    const frames = inputs.map((input) => this.arena.frameOf(input.bytes))
    if (!frames.every((frame) => frame !== undefined)) return false
    for (const frame of frames) this.arena.hold(frame)
    const slot = this.#freeSlots.pop()!
    this.#tasks.push({ slot, frames, isLong, done })
    this.#board.post(slot, inputs)
    if (wakes) {
      this.#declinedInARow = 0
      this.#declinesLeft = 0
      this.#board.wake(this.#tasks.length)
    }
    this.#scheduleTurns()
    return true
  }

  /** Frames that are still lent stay valid, because they keep the memory alive. */
  stop(): void {
    this.#running.clear()
    for (const worker of this.#workers) void worker.terminate()
  }

  #startThread(workerData: WorkerData): Worker {
    // The path is the same from `src` and from `dist`.
    const program = new URL('../../../dist/real/decompression/worker.js', import.meta.url)
    const worker = new Worker(program, { workerData, execArgv: [] })
    worker.on('message', () => this.#running.add(worker))
    worker.on('error', (error) => process.emitWarning(`a decompression thread of samsa failed: ${String(error)}`))
    worker.on('exit', () => {
      this.#running.delete(worker)
      this.#board.abandon(workerData.thread)
      // It may have been woken for a task that is still queued.
      this.#board.wake(this.#tasks.length)
    })
    worker.unref()
    return worker
  }

  /** Each task is delivered in a separate event. All that are finished get one in the next round of the event loop. */
  #scheduleTurns(): void {
    if (this.isIdle) return
    let finished = 0
    for (const { slot } of this.#tasks) if (this.#board.isFinished(slot)) finished++
    for (; this.#turnsDue < Math.max(1, finished); this.#turnsDue++) nativeSetImmediate(this.#turn)
  }

  readonly #turn = (): void => {
    this.#turnsDue--
    const seen = this.#board.finishedCount
    const finished = this.#tasks.find(({ slot }) => this.#board.isFinished(slot))
    if (finished !== undefined) return this.#complete(finished, this.#board.collect(finished.slot, this.#memory))
    if (this.isIdle) return
    const isAlone = this.#tasks.length === 1 && !this.#tasks[0]!.isLong
    const mayTake = isAlone || this.#tasks.length > this.#running.size
    const taken = mayTake ? this.#tasks.find(({ slot }) => this.#board.takeBack(slot)) : undefined
    if (taken === undefined) return this.#sleep(seen)
    if (isAlone) {
      this.#declinesLeft = this.#declinedInARow
      this.#declinedInARow = Math.min(2 * this.#declinedInARow + 1, DECLINED_IN_A_ROW_MAX)
    }
    this.#complete(taken, { outputs: [], findings: [] })
  }

  #sleep(seen: number): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    void this.#board.whenFinished(seen).then(() => {
      this.#isWaiting = false
      this.#scheduleTurns()
    })
  }

  /** `done` may start the next task, which must not get this slot while the outputs are in use. */
  #complete(task: Task, { outputs, findings }: Results): void {
    this.#tasks.splice(this.#tasks.indexOf(task), 1)
    for (const frame of task.frames) this.arena.release(frame)
    try {
      task.done(outputs, findings)
    } finally {
      this.#freeSlots.push(task.slot)
      this.#scheduleTurns()
    }
  }
}
