/**
 * The real codecs in steps.
 *
 * Decompression uses a WebAssembly instance of its own, and the portable decoders write to the same memory if that declines.
 * zlib and Node's zstd cannot pause, so they compress all but short input in Node's thread pool.
 */

import { tooLarge } from '../compression/output.ts'
import { compressPiecewise, PIECE_BYTES } from '../compression/piecewise.ts'
import { compressPortably, decompressInSteps } from '../compression/portable-codecs.ts'
import type { CompressionCodec, CompressionError, Decompressed, Workspace } from '../world/codecs.ts'
import type { Steps } from '../world/steps.ts'
import { type NodeCompressor, nativeCodecs, nodeCompressor, wasm } from './codecs.ts'
import type { WasmInstance } from './wasm-codecs.ts'
import { FULL } from './wasm-decoders.ts'

/** The system maps only the pages that are used. An array stands in if WebAssembly cannot run. */
type Memory = WasmInstance | Uint8Array

/** The garbage collector may take a larger memory while it is not in use. */
const KEPT_BYTES_MAX = 16 * 1024 * 1024
const POOL_CHUNK_BYTES = 256 * 1024

export class RealWorkspace implements Workspace {
  readonly #outputBytesMax: number
  #memory: { deref(): Memory | undefined } | undefined

  constructor(outputBytesMax: number) {
    this.#outputBytesMax = outputBytesMax
  }

  *decompress(codec: CompressionCodec, bytes: Uint8Array, outputLimit: number): Steps<Decompressed | CompressionError> {
    const memory = this.#memory?.deref() ?? this.#allocate()
    if (memory instanceof Uint8Array) return yield* decompressInSteps(codec, bytes, outputLimit, memory)
    if (bytes.length <= this.#outputBytesMax) {
      const output = yield* memory.decompress(codec, bytes, outputLimit)
      if (typeof output !== 'number') return { bytes: output }
      if (output === FULL) return tooLarge(outputLimit)
    }
    return yield* decompressInSteps(codec, bytes, outputLimit, memory.room)
  }

  *compress(
    ...[codec, bytes, { level, outputLimit }]: Parameters<Workspace['compress']>
  ): Steps<Uint8Array | undefined> {
    const ofNode = nodeCompressor(codec, level)
    if (ofNode !== undefined && bytes.length > ofNode.quickBytesMax) return yield* inPool(ofNode, bytes, outputLimit)
    if (codec !== 'gzip' && bytes.length > PIECE_BYTES) {
      const compress = (piece: Uint8Array) => wasm.compress(codec, piece) ?? compressPortably(codec, piece)
      return yield* compressPiecewise(codec, bytes, outputLimit, compress)
    }
    const compressed = nativeCodecs.compress(codec, bytes, level)
    return compressed.length > outputLimit ? undefined : compressed
  }

  #allocate(): Memory {
    const bytes = this.#outputBytesMax
    const memory = wasm.instantiate(2 * bytes) ?? new Uint8Array(bytes)
    this.#memory = bytes > KEPT_BYTES_MAX ? new WeakRef(memory) : { deref: () => memory }
    return memory
  }
}

function* inPool(
  { later, options }: NodeCompressor,
  bytes: Uint8Array,
  outputLimit: number,
): Steps<Uint8Array | undefined> {
  const outcome: { error?: NodeJS.ErrnoException | null; output?: Uint8Array } = {}
  const limited = { chunkSize: POOL_CHUNK_BYTES, maxOutputLength: Math.max(outputLimit, 1), ...options }
  yield (resume) =>
    later(bytes, limited, (error, output) => {
      Object.assign(outcome, { error, output })
      resume()
    })
  if (outcome.error && outcome.error.code !== 'ERR_BUFFER_TOO_LARGE') throw outcome.error
  return outcome.output
}
