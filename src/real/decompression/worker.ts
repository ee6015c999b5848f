/** The program of a decompression thread. It posts one message when it is ready, and then only serves the task board. */

import { parentPort, workerData } from 'node:worker_threads'
import { assert } from '../../world/assert.ts'
import { scanOrdinaryRecords } from '../../world/ordinary-records.ts'
import { crc32c } from '../crc32c.ts'
import { instantiate, WasmDecoders, type WasmMemory } from '../wasm-decoders.ts'
import { TABLES_BYTES } from './layout.ts'
import { type Decode, TaskBoard } from './task-board.ts'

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
const decoders = new WasmDecoders(exports, memory.buffer)
const bytes = new Uint8Array(memory.buffer)
const tasks = new TaskBoard(board)

const decode: Decode = (codec, input, room, { headerBytes, recordCount, requiresKeys }) => {
  const checksum = crc32c(bytes, input.start - headerBytes, input.end)
  const output = decoders.decode(codec, input, room)
  if (typeof output === 'number') return undefined
  const deltas = scanOrdinaryRecords(output, recordCount, requiresKeys)
  return { length: output.length, findings: { crc32c: checksum, deltas } }
}

parentPort!.postMessage('ready')
for (;;) tasks.work(thread, decode)
