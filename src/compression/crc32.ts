/**
 * gzip's CRC-32: reflected polynomial 0xedb88320, initial value and final xor 0xffffffff.
 *
 * It uses one table and one byte per step, which is fast enough for the simulator. Source: RFC 1952, §8.
 */

/** Never modified; typed arrays cannot be frozen. */
const TABLE = buildTable()

/** The checksum of bytes `[start, end)`, as an unsigned 32-bit integer. `before` is that of the preceding bytes. */
export function crc32(bytes: Uint8Array, start: number, end: number, before = 0): number {
  let crc = ~before
  for (let at = start; at < end; at++) crc = TABLE[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8)
  return ~crc >>> 0
}

function buildTable(): Int32Array {
  const table = new Int32Array(256)
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ 0xedb8_8320
    table[byte] = crc
  }
  return table
}
