/**
 * Runs the WebAssembly codecs of `assembly`. The decoders read what Kafka's clients write, and decline everything else,
 * including all invalid input. The caller then uses another decoder, which alone determines errors.
 *
 * ```
 * memory: [tables][input][margin][output][margin]
 * ```
 * The memory never grows, and the system maps only the pages that were used. Input that needs more gets a temporary
 * instance.
 */

import { existsSync, readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { assert } from '../world/assert.ts'
import type { CompressionCodec } from '../world/codecs.ts'

/** Reads `[start, end)`, and writes from `to` up to `toMax`. Returns the end of the output, `DECLINED` or `FULL`. */
type Decoder = (start: number, end: number, to: number, toMax: number) => number
/** Reads `[start, end)`, and writes from `to` on. Returns the end of the output. */
type Encoder = (start: number, end: number, to: number) => number
type Exports = Readonly<
  Record<'inflate' | 'decodeSnappy' | 'decodeLz4' | 'decodeZstd', Decoder> &
    Record<'encodeSnappy' | 'encodeLz4' | 'encodeZstd', Encoder> & { tablesEnd(): number }
>

/** zlib compresses gzip. */
type EncodedCodec = Exclude<CompressionCodec, 'gzip'>

/** The part of the engine's interface that is used here. Node's published types lack it. */
interface Engine {
  readonly CompileError: new () => Error
  readonly Module: new (binary: Uint8Array) => object
  readonly Memory: new (size: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer }
  readonly Instance: new (module: object, imports: object) => { readonly exports: Exports }
}

const DECLINED = 0
const FULL = 1

const PAGE_BYTES = 65_536
const INPUT_AT = 24 * PAGE_BYTES
/** The codecs may read and write this far beyond their ranges. */
const MARGIN_BYTES = 128
/** The room for input and output in the instance that is kept. */
const KEPT_BYTES = 16 * 1024 * 1024
/** The largest input whose output surely fits too, even with a block that has grown and is then stored instead. */
const ENCODED_BYTES_MAX = 7 * 1024 * 1024
/** The decoders count bits in 32-bit integers. */
const BYTES_MAX = 256 * 1024 * 1024

const GZIP_HEADER_BYTES = 10
const GZIP_TRAILER_BYTES = 8
/** The magic, the method DEFLATE, and no flags, read as a little-endian number. */
const GZIP_PLAIN_HEADER = 0x0008_8b1f

/** The codecs of one thread. They are compiled on first use. */
export class WasmCodecs {
  /** Null if they were not built, or cannot run, as with `--jitless` or a limit on virtual memory. */
  #kept: Instance | null | undefined
  #module: object | undefined

  /** Returns the output, which the next call overwrites, or undefined if another encoder must be used. */
  compress(codec: EncodedCodec, bytes: Uint8Array): Uint8Array | undefined {
    return bytes.length > ENCODED_BYTES_MAX ? undefined : this.#instance?.compress(codec, bytes)
  }

  /** Returns the output, which the next call overwrites, or undefined if another decoder must decide. */
  decompress(codec: CompressionCodec, bytes: Uint8Array, outputLimit: number): Uint8Array | undefined {
    let output = this.#instance?.decompress(codec, bytes, outputLimit) ?? DECLINED
    const neededBytes = bytes.length + outputLimit
    if (output === FULL && neededBytes > KEPT_BYTES && neededBytes <= BYTES_MAX) {
      output = this.#instantiate(neededBytes)?.decompress(codec, bytes, outputLimit) ?? DECLINED
    }
    return typeof output === 'number' ? undefined : output
  }

  get #instance(): Instance | null {
    if (this.#kept === undefined) this.#kept = this.#instantiate(KEPT_BYTES)
    return this.#kept
  }

  #instantiate(roomBytes: number): Instance | null {
    const engine = Reflect.get(globalThis, 'WebAssembly') as Engine | undefined
    // The path is the same from `src` and from `dist`.
    const file = new URL('../../dist/real/codecs.wasm', import.meta.url)
    if (engine === undefined || !existsSync(file)) return null
    try {
      this.#module ??= new engine.Module(readFileSync(file))
      const pages = Math.ceil((INPUT_AT + roomBytes + 3 * MARGIN_BYTES) / PAGE_BYTES)
      const memory = new engine.Memory({ initial: pages, maximum: pages })
      return new Instance(new engine.Instance(this.#module, { env: { memory } }).exports, memory.buffer, roomBytes)
    } catch (error) {
      // The processor lacks vector instructions, or the system refused the memory.
      if (error instanceof engine.CompileError || error instanceof RangeError) return null
      throw error
    }
  }
}

class Instance {
  readonly #exports: Exports
  readonly #buffer: ArrayBuffer
  readonly #bytes: Uint8Array
  readonly #view: DataView
  readonly #roomBytes: number

  constructor(exports: Exports, buffer: ArrayBuffer, roomBytes: number) {
    assert(exports.tablesEnd() <= INPUT_AT, 'the input is placed after the tables')
    this.#exports = exports
    this.#buffer = buffer
    this.#bytes = new Uint8Array(buffer)
    this.#view = new DataView(buffer)
    this.#roomBytes = roomBytes
  }

  compress(codec: EncodedCodec, input: Uint8Array): Uint8Array {
    const { encodeSnappy, encodeLz4, encodeZstd } = this.#exports
    const encode = codec === 'zstd' ? encodeZstd : codec === 'lz4' ? encodeLz4 : encodeSnappy
    this.#bytes.set(input, INPUT_AT)
    const end = INPUT_AT + input.length
    const to = outputAfter(end)
    return this.#bytes.subarray(to, encode(INPUT_AT, end, to))
  }

  /** Returns the output, `DECLINED` or `FULL`. */
  decompress(codec: CompressionCodec, input: Uint8Array, outputLimit: number): Uint8Array | number {
    if (input.length > this.#roomBytes) return FULL
    this.#bytes.set(input, INPUT_AT)
    const end = INPUT_AT + input.length
    const to = outputAfter(end)
    const toMax = to + Math.min(outputLimit, this.#roomBytes - input.length)
    if (codec === 'gzip') return this.#gunzip(end, to, toMax)
    const { decodeSnappy, decodeLz4, decodeZstd } = this.#exports
    const decode = codec === 'zstd' ? decodeZstd : codec === 'lz4' ? decodeLz4 : decodeSnappy
    return this.#decode(decode, INPUT_AT, end, to, toMax)
  }

  #gunzip(end: number, to: number, toMax: number): Uint8Array | number {
    const start = INPUT_AT + GZIP_HEADER_BYTES
    const trailer = end - GZIP_TRAILER_BYTES
    if (trailer <= start || this.#view.getUint32(INPUT_AT, true) !== GZIP_PLAIN_HEADER) return DECLINED
    const output = this.#decode(this.#exports.inflate, start, trailer, to, toMax)
    if (typeof output === 'number') return output
    const isIntact =
      this.#view.getUint32(trailer + 4, true) === output.length && this.#view.getUint32(trailer, true) === crc32(output)
    return isIntact ? output : DECLINED
  }

  #decode(decoder: Decoder, ...[start, end, to, toMax]: Parameters<Decoder>): Uint8Array | number {
    try {
      const result = decoder(start, end, to, toMax)
      return result <= FULL ? result : new Uint8Array(this.#buffer, to, result - to)
    } catch {
      // No known input traps. One that does must not stop the broker, and the next call starts from fresh tables.
      return DECLINED
    }
  }
}

/** An aligned position at least a margin after the input. */
function outputAfter(inputEnd: number): number {
  return (inputEnd + 2 * MARGIN_BYTES) & -MARGIN_BYTES
}
