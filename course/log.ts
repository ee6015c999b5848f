// handouts/log.md

import type { Checksum, Index } from './types.js'

export function lookUp(index: Index, offset: number): number {
  return 0
}

export function recover(segment: Uint8Array, crc32c: Checksum): number {
  return segment.length
}
