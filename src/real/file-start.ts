/** Reads the start of a user's file, and detects its encoding. */

import { closeSync, openSync, readSync } from 'node:fs'

/** Reads until the end or the limit. It does not rely on the file's size, because pipes and devices have none. */
export function readAtMost(path: string | Buffer, bytesMax: number): Uint8Array {
  const file = openSync(path, 'r')
  try {
    const buffer = Buffer.allocUnsafe(bytesMax)
    let length = 0
    while (length < bytesMax) {
      const count = readSync(file, buffer, length, bytesMax - length, null)
      if (count === 0) break
      length += count
    }
    return buffer.subarray(0, length)
  } finally {
    closeSync(file)
  }
}

/** Detects the encoding from the byte-order mark, or from the zero byte that UTF-16 adds to a leading ASCII character. */
export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  if (second === 0 && first !== 0) return 'utf-16le'
  return first === 0 && second !== undefined && second !== 0 ? 'utf-16be' : 'utf-8'
}

/** Decodes UTF-8 or UTF-16, drops a byte-order mark, and replaces invalid bytes. */
export function decodeFile(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes)
}
