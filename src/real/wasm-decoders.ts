/**
 * Loads the WebAssembly programs of `assembly`, and runs their decoders on bytes that are already in their memory. The
 * decoders read what Kafka's clients write, and decline everything else, including all invalid input.
 */

import { existsSync, readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import type { CompressionCodec } from '../world/codecs.ts'
import type { Steps } from '../world/steps.ts'

/** Reads `[start, end)`, and writes from `to` up to `toMax`. Returns the end of the output, `DECLINED`, `FULL` or `PAUSED`. */
type Decoder = (start: number, end: number, to: number, toMax: number, isResumed: boolean) => number
export type DecoderExports = Readonly<
  Record<'inflate' | 'decodeSnappy' | 'decodeLz4' | 'decodeZstd', Decoder> & { tablesEnd(): number }
>

/** The addresses `[start, end)`. */
export interface Range {
  readonly start: number
  readonly end: number
}

export interface WasmMemory {
  readonly buffer: ArrayBufferLike
}

/** The part of the engine's interface that is used here. Node's published types lack it. */
interface Engine {
  readonly CompileError: new () => Error
  readonly Module: new (binary: Uint8Array) => object
  readonly Memory: new (size: { initial: number; maximum: number; shared: boolean }) => WasmMemory
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown }
}

export const DECLINED = 0
export const FULL = 1
const PAUSED = 2
/** How many bytes a step copies or checksums. */
export const STEP_BYTES = 4 * 1024 * 1024
/** The codecs may read and write this far beyond their ranges. */
export const MARGIN_BYTES = 128

const GZIP_HEADER_BYTES = 10
const GZIP_TRAILER_BYTES = 8
/** The magic, the method DEFLATE, and no flags, read as a little-endian number. */
const GZIP_PLAIN_HEADER = 0x0008_8b1f

/** Compiles a file of `dist/real`. Returns undefined if it was not built, or cannot run, as with `--jitless`. */
export function compile(name: string): object | undefined {
  // The path is the same from `src` and from `dist`.
  const file = new URL(`../../dist/real/${name}`, import.meta.url)
  return existsSync(file) ? ifPossible((engine) => new engine.Module(readFileSync(file))) : undefined
}

/** A memory that never grows. Returns undefined if the system refuses it, as under a limit on virtual memory. */
export function createMemory(pages: number, kind: 'private' | 'shared'): WasmMemory | undefined {
  return ifPossible((engine) => new engine.Memory({ initial: pages, maximum: pages, shared: kind === 'shared' }))
}

export function instantiate<Exports extends DecoderExports>(program: object, memory: WasmMemory): Exports {
  const engine = Reflect.get(globalThis, 'WebAssembly') as Engine
  return new engine.Instance(program, { env: { memory } }).exports as Exports
}

function ifPossible<T>(create: (engine: Engine) => T): T | undefined {
  const engine = Reflect.get(globalThis, 'WebAssembly') as Engine | undefined
  if (engine === undefined) return undefined
  try {
    return create(engine)
  } catch (error) {
    // The processor lacks vector instructions, or the system refused the memory.
    if (error instanceof engine.CompileError || error instanceof RangeError) return undefined
    throw error
  }
}

/** The decoders of one instance. */
export class WasmDecoders {
  readonly #exports: DecoderExports
  readonly #buffer: ArrayBufferLike
  readonly #view: DataView

  constructor(exports: DecoderExports, buffer: ArrayBufferLike) {
    this.#exports = exports
    this.#buffer = buffer
    this.#view = new DataView(buffer)
  }

  /** Returns a view of the output, which begins at the start of `room`, or `DECLINED` or `FULL`. Nothing else may use the instance meanwhile. */
  decode(codec: CompressionCodec, input: Range, room: Range): Steps<Uint8Array | number> {
    if (codec === 'gzip') return this.#gunzip(input, room)
    const { decodeSnappy, decodeLz4, decodeZstd } = this.#exports
    return this.#run(codec === 'zstd' ? decodeZstd : codec === 'lz4' ? decodeLz4 : decodeSnappy, input, room)
  }

  *#gunzip(input: Range, room: Range): Steps<Uint8Array | number> {
    const start = input.start + GZIP_HEADER_BYTES
    const end = input.end - GZIP_TRAILER_BYTES
    if (end <= start || this.#view.getUint32(input.start, true) !== GZIP_PLAIN_HEADER) return DECLINED
    const output = yield* this.#run(this.#exports.inflate, { start, end }, room)
    if (typeof output === 'number') return output
    let crc = crc32(output.length > STEP_BYTES ? output.subarray(0, STEP_BYTES) : output)
    for (let at = STEP_BYTES; at < output.length; at += STEP_BYTES) {
      yield
      crc = crc32(output.subarray(at, at + STEP_BYTES), crc)
    }
    const isIntact = this.#view.getUint32(end + 4, true) === output.length && this.#view.getUint32(end, true) === crc
    return isIntact ? output : DECLINED
  }

  *#run(decoder: Decoder, input: Range, room: Range): Steps<Uint8Array | number> {
    let result = step(decoder, input, room, false)
    while (result === PAUSED) {
      yield
      result = step(decoder, input, room, true)
    }
    return result <= FULL ? result : new Uint8Array(this.#buffer, room.start, result - room.start)
  }
}

function step(decoder: Decoder, input: Range, room: Range, isResumed: boolean): number {
  try {
    return decoder(input.start, input.end, room.start, room.end, isResumed)
  } catch {
    // No known input traps. One that does must not stop the broker, and the next call starts from fresh tables.
    return DECLINED
  }
}
