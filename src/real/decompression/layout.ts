/**
 * The WebAssembly memory that the main thread shares with the decompression threads. The system maps only the used pages.
 *
 * ```
 * memory: [tables of a thread]*[frames][margin, output of a thread]*[margin]
 * ```
 * The addresses of a decoder's tables are compiled in, so `build/wasm.mjs` writes one program for each thread. It repeats
 * `THREADS_MAX`, `TABLES_BYTES` and `MEMORY_PAGES`.
 */

import { BACKGROUND_OUTPUT_BYTES_MAX } from '../../world/background.ts'
import { MARGIN_BYTES, type Range } from '../wasm-decoders.ts'

const MEBIBYTE = 1024 * 1024

/** One main thread cannot supply more. */
export const THREADS_MAX = 3
export const TABLES_BYTES = 256 * 1024
/** 128 MiB. The decoders count bits in 32-bit integers, so addresses must stay below 256 MiB. */
export const MEMORY_PAGES = 2048

export const FRAMES_AT = MEBIBYTE
export const FRAMES_BYTES = 64 * MEBIBYTE
/** A frame is lent when its length is announced, so a single slow client must not get them all. */
export const SHARED_FRAME_BYTES_MAX = 8 * MEBIBYTE

/** Where this thread decompresses to. No other thread reads that. */
export function outputOf(thread: number): Range {
  const start = FRAMES_AT + FRAMES_BYTES + MARGIN_BYTES + thread * (BACKGROUND_OUTPUT_BYTES_MAX + MARGIN_BYTES)
  return { start, end: start + BACKGROUND_OUTPUT_BYTES_MAX }
}
