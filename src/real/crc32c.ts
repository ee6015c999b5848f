/**
 * CRC-32C with the CPU's instruction: about a quarter of a microsecond per call, plus a fifth of a nanosecond per byte.
 *
 * The addon's binary is an optional package. It is absent after `npm install --omit=optional`, or if `node_modules` comes
 * from another platform. The portable code then takes its place, and its first use emits a warning.
 */

import { createRequire } from 'node:module'
import { type Crc32c, crc32c as portable } from '../compression/crc32c.ts'

export const crc32c: Crc32c = loadAddon() ?? portableWithWarning()

function loadAddon(): Crc32c | undefined {
  try {
    const { crc32c: native }: typeof import('@node-rs/crc32') = createRequire(import.meta.url)('@node-rs/crc32')
    return (bytes, start, end, before) => native(bytes.subarray(start, end), before)
  } catch {
    return undefined
  }
}

function portableWithWarning(): Crc32c {
  let hasWarned = false
  return (bytes, start, end, before) => {
    if (!hasWarned) {
      hasWarned = true
      process.emitWarning(
        `samsa computes checksums in JavaScript, which is slower, because it cannot load @node-rs/crc32 for ${process.platform}-${process.arch}. ` +
          'To get it, install the packages on this machine, without --omit=optional',
        { code: 'SAMSA_NO_NATIVE_CRC' },
      )
    }
    return portable(bytes, start, end, before)
  }
}
