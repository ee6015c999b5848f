/** Copies bytes at full speed, also from and to shared memory, where `set` may copy them one by one. */

/** Below this, the two views cost more than they can save. */
const FILLED_BYTES_MIN = 1024

/** Like `into.set(bytes, at)`, for ranges that do not overlap. */
export function copyBytes(bytes: Uint8Array, into: Uint8Array, at = 0): void {
  const isSlow =
    bytes.length >= FILLED_BYTES_MIN &&
    (bytes.buffer instanceof SharedArrayBuffer || into.buffer instanceof SharedArrayBuffer)
  if (isSlow) Buffer.from(into.buffer, into.byteOffset, into.length).fill(bytes, at, at + bytes.length)
  else into.set(bytes, at)
}
