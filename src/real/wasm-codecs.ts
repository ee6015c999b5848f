/**
 * Runs the WebAssembly codecs of `assembly` on a copy of their input. If a decoder declines it, the caller uses another
 * decoder, which alone determines errors.
 *
 * ```
 * memory: [tables][input][margin][output][margin]
 * ```
 * The memory never grows, and the system maps only the pages that were used. Input that needs more gets a temporary
 * instance.
 */

import { assert } from '../world/assert.ts'
import type { CompressionCodec } from '../world/codecs.ts'
import { finished, type Steps } from '../world/steps.ts'
import { copyBytes } from './copy-bytes.ts'
import {
  compile,
  createMemory,
  DECLINED,
  type DecoderExports,
  FULL,
  instantiate,
  MARGIN_BYTES,
  STEP_BYTES,
  WasmDecoders,
} from './wasm-decoders.ts'

/** Reads `[start, end)`, and writes from `to` on. Returns the end of the output. */
type Encoder = (start: number, end: number, to: number) => number
type Exports = DecoderExports & Readonly<Record<'encodeSnappy' | 'encodeLz4' | 'encodeZstd', Encoder>>

/** zlib compresses gzip. */
type EncodedCodec = Exclude<CompressionCodec, 'gzip'>

const PAGE_BYTES = 65_536
const INPUT_AT = 24 * PAGE_BYTES
/** The room for input and output in the instance that is kept. */
const KEPT_BYTES = 16 * 1024 * 1024
/** The largest input whose output surely fits too, even with a block that has grown and is then stored instead. */
const ENCODED_BYTES_MAX = 7 * 1024 * 1024
/** The decoders count bits in 32-bit integers. */
const BYTES_MAX = 256 * 1024 * 1024

/** The codecs of one thread. They are compiled on first use. */
export class WasmCodecs {
  /** Null if they were not built, or cannot run, as with `--jitless` or a limit on virtual memory. */
  #kept: WasmInstance | null | undefined
  #module: object | undefined

  /** Returns the output, which the next call overwrites, or undefined if another encoder must be used. */
  compress(codec: EncodedCodec, bytes: Uint8Array): Uint8Array | undefined {
    return bytes.length > ENCODED_BYTES_MAX ? undefined : this.#instance?.compress(codec, bytes)
  }

  /** `decompress` in steps, without a temporary instance. Nothing else may use these codecs until they end or are abandoned. */
  *decompressInSteps(codec: CompressionCodec, bytes: Uint8Array, outputLimit: number): Steps<Uint8Array | undefined> {
    const output = this.#instance === null ? DECLINED : yield* this.#instance.decompress(codec, bytes, outputLimit)
    return typeof output === 'number' ? undefined : output
  }

  /** Returns the output, which the next call overwrites, or undefined if another decoder must decide. */
  decompress(codec: CompressionCodec, bytes: Uint8Array, outputLimit: number): Uint8Array | undefined {
    const decode = (instance: WasmInstance | null) =>
      instance === null ? DECLINED : finished(instance.decompress(codec, bytes, outputLimit))
    let output = decode(this.#instance)
    const neededBytes = bytes.length + outputLimit
    if (output === FULL && neededBytes > KEPT_BYTES && neededBytes <= BYTES_MAX) {
      output = decode(this.instantiate(neededBytes))
    }
    return typeof output === 'number' ? undefined : output
  }

  get #instance(): WasmInstance | null {
    if (this.#kept === undefined) this.#kept = this.instantiate(KEPT_BYTES)
    return this.#kept
  }

  /** Creates an instance with this much room for input and output. Returns null if it cannot. */
  instantiate(roomBytes: number): WasmInstance | null {
    this.#module ??= compile('codecs.wasm')
    const memory =
      this.#module && createMemory(Math.ceil((INPUT_AT + roomBytes + 3 * MARGIN_BYTES) / PAGE_BYTES), 'private')
    return memory === undefined ? null : new WasmInstance(instantiate(this.#module!, memory), memory.buffer, roomBytes)
  }
}

export class WasmInstance {
  readonly #exports: Exports
  readonly #bytes: Uint8Array
  readonly #decoders: WasmDecoders
  readonly #roomBytes: number

  constructor(exports: Exports, buffer: ArrayBufferLike, roomBytes: number) {
    assert(exports.tablesEnd() <= INPUT_AT, 'the input is placed after the tables')
    this.#exports = exports
    this.#bytes = new Uint8Array(buffer)
    this.#decoders = new WasmDecoders(exports, buffer)
    this.#roomBytes = roomBytes
  }

  /** The room for input and output, which others may use between calls. */
  get room(): Uint8Array {
    return this.#bytes.subarray(INPUT_AT)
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
  *decompress(codec: CompressionCodec, input: Uint8Array, outputLimit: number): Steps<Uint8Array | number> {
    if (input.length > this.#roomBytes) return FULL
    copyBytes(input.length > STEP_BYTES ? input.subarray(0, STEP_BYTES) : input, this.#bytes, INPUT_AT)
    for (let at = STEP_BYTES; at < input.length; at += STEP_BYTES) {
      yield
      copyBytes(input.subarray(at, at + STEP_BYTES), this.#bytes, INPUT_AT + at)
    }
    const end = INPUT_AT + input.length
    const to = outputAfter(end)
    const toMax = to + Math.min(outputLimit, this.#roomBytes - input.length)
    return yield* this.#decoders.decode(codec, { start: INPUT_AT, end }, { start: to, end: toMax })
  }
}

/** An aligned position at least a margin after the input. */
function outputAfter(inputEnd: number): number {
  return (inputEnd + 2 * MARGIN_BYTES) & -MARGIN_BYTES
}
