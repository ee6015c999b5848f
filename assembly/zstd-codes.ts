/** zstd's sequence codes, laid out as `fse.ts` describes, and their predefined shares. Source: RFC 8878, §3.1.1.3.2. */

export const LITERAL_CODE_COUNT: u32 = 36
export const MATCH_CODE_COUNT: u32 = 53
export const OFFSET_CODE_COUNT: u32 = 32
export const LITERAL_CODES = memory.data(36 * 8, 8)
export const MATCH_CODES = memory.data(53 * 8, 8)
export const OFFSET_CODES = memory.data(32 * 8, 8)

/** The extra bits of the codes that have any. */
const LITERAL_BITS = memory.data<u8>([1, 1, 1, 1, 2, 2, 3, 3, 4, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16])
const MATCH_BITS = memory.data<u8>([1, 1, 1, 1, 2, 2, 3, 3, 4, 4, 5, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16])

export const LITERAL_SHARES = memory.data<i16>([
  4, 3, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 1, 1, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 3, 2, 1, 1, 1, 1, 1, -1, -1, -1, -1,
])
export const MATCH_SHARES = memory.data<i16>([
  1, 4, 3, 2, 2, 2, 2, 2, 2, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1,
  1, 1, 1, 1, 1, 1, 1, 1, 1, -1, -1, -1, -1, -1, -1, -1,
])
export const OFFSET_SHARES = memory.data<i16>([
  1, 1, 1, 1, 1, 1, 2, 2, 2, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, -1, -1, -1, -1, -1,
])

fillLengthCodes(LITERAL_CODES, LITERAL_CODE_COUNT, 0, LITERAL_BITS, 16)
fillLengthCodes(MATCH_CODES, MATCH_CODE_COUNT, 3, MATCH_BITS, 32)
for (let code: u64 = 0; code < OFFSET_CODE_COUNT; code++) {
  store<u64>(OFFSET_CODES + 8 * <usize>code, code | (<u64>1 << (32 + code)))
}

/** The modes of a table. */
export const PREDEFINED: u32 = 0
export const CONSTANT: u32 = 1
export const DESCRIBED: u32 = 2

/** The first `plain` codes have no extra bits. Each code's value is the end of the previous code's range. */
function fillLengthCodes(codes: usize, count: u32, first: u32, extraBits: usize, plain: u32): void {
  for (let code: u32 = 0, value = first; code < count; code++) {
    const bits: u32 = code < plain ? 0 : load<u8>(extraBits + code - plain)
    store<u32>(codes + 8 * code, bits)
    store<u32>(codes + 8 * code, value, 4)
    value += 1 << bits
  }
}
