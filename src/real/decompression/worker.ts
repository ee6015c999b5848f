/** The program of a decompression thread. It posts one message when it is ready, and then only serves the task board. */

import { parentPort, workerData } from 'node:worker_threads'
import { assert } from '../../world/assert.ts'
import { type Compressed, type Decoders, findingsOf } from '../../world/background.ts'
import { finished } from '../../world/steps.ts'
import { crc32c } from '../crc32c.ts'
import { instantiate, WasmDecoders, type WasmMemory } from '../wasm-decoders.ts'
import { outputOf, TABLES_BYTES } from './layout.ts'
import { TaskBoard } from './task-board.ts'

export interface WorkerData {
  readonly thread: number
  /** The compiled decoders whose tables are at this thread's place. */
  readonly program: object
  readonly memory: WasmMemory
  readonly board: SharedArrayBuffer
}

const { thread, program, memory, board } = workerData as WorkerData
const exports = instantiate(program, memory)
assert(Math.floor(exports.tablesEnd() / TABLES_BYTES) === thread, 'each thread has its own tables')
const wasm = new WasmDecoders(exports, memory.buffer)
const room = outputOf(thread)

const inPlace: Decoders = {
  crc32c,
  *decompress(codec, { byteOffset, length }) {
    const output = yield* wasm.decode(codec, { start: byteOffset, end: byteOffset + length }, room)
    return typeof output === 'number' ? undefined : output
  },
}
const server = {
  thread,
  shared: new Uint8Array(memory.buffer),
  find: (input: Compressed) => finished(findingsOf(inPlace, input)),
}
const tasks = new TaskBoard(board)

parentPort!.postMessage('ready')
for (;;) tasks.work(server)
