/**
 * The WebAssembly memory that the main thread shares with the decompression threads. The system maps only the used pages.
 *
 * ```
 * memory: [tables of a thread]*[frames][margin][output of a task, margin]*
 * ```
 * The addresses of a decoder's tables are compiled in, so `build/wasm.mjs` writes one program for each thread. It repeats
 * `THREADS_MAX`, `TABLES_BYTES` and `MEMORY_PAGES`.
 */

const MEBIBYTE = 1024 * 1024

/** One main thread cannot supply more. */
export const THREADS_MAX = 3
export const TABLES_BYTES = 256 * 1024
/** 256 MiB. The decoders count bits in 32-bit integers, so addresses must not be larger. */
export const MEMORY_PAGES = 4096

export const FRAMES_AT = MEBIBYTE
export const FRAMES_BYTES = 96 * MEBIBYTE

/** A connection has one task at a time. */
export const TASKS_MAX = 16
/** The most that one task decompresses, over all its inputs. */
export const OUTPUT_BYTES = 8 * MEBIBYTE
/** The decoders read and write less than this beyond their ranges. */
const MARGIN_BYTES = 4096

/** Where the outputs of the task in this slot begin. */
export function outputAt(slot: number): number {
  return FRAMES_AT + FRAMES_BYTES + MARGIN_BYTES + slot * (OUTPUT_BYTES + MARGIN_BYTES)
}
