/** The program of a decompression thread. `decompression-thread.ts` has the protocol. */

import { parentPort, workerData } from 'node:worker_threads'
import { BACKGROUND_OUTPUT_BYTES_MAX } from '../world/background.ts'
import type { DecompressionTask } from './decompression-thread.ts'
import { WasmCodecs } from './wasm-codecs.ts'

const wasm = new WasmCodecs()
const slots = (workerData as readonly SharedArrayBuffer[]).map((memory) => Buffer.from(memory))

parentPort!.on('message', (task: DecompressionTask) => parentPort!.postMessage(decompress(task)))
parentPort!.postMessage('ready')

function decompress({ slot, codecs, lengths }: DecompressionTask): readonly number[] {
  const shared = slots[slot]!
  let at = 0
  let to = lengths.reduce((sum, length) => sum + length, 0)
  const toMax = to + BACKGROUND_OUTPUT_BYTES_MAX
  return lengths.map((length, index) => {
    const output = wasm.decompress(codecs[index]!, shared.subarray(at, at + length), toMax - to)
    at += length
    if (output === undefined || output.length === 0) return 0
    shared.fill(output, to, to + output.length)
    to += output.length
    return output.length
  })
}
