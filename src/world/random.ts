/** A node's source of randomness: unpredictable in a real world, and determined by the plan's seed in a simulated one. */
export interface Random {
  /** A uniformly random integer in [0, 2^32). */
  u32(): number
}

/** A uniformly random integer in `[0, below)`; `below` is in [1, 2^53). */
export function drawBelow(random: Random, below: number): number {
  // Rejection sampling keeps the distribution uniform. It takes at most two rounds on average.
  const isWide = below > 2 ** 32
  const range = isWide ? 2 ** 53 : 2 ** 32
  const limit = range - (range % below)
  for (;;) {
    const drawn = isWide ? (random.u32() >>> 11) * 2 ** 32 + random.u32() : random.u32()
    if (drawn < limit) return drawn % below
  }
}

/** `count` uniformly random bytes. */
export function drawBytes(random: Random, count: number): Uint8Array {
  const bytes = new Uint8Array(count)
  for (let index = 0; index < count; index += 4) {
    const word = random.u32()
    for (let byte = 0; byte < 4 && index + byte < count; byte++) bytes[index + byte] = (word >>> (8 * byte)) & 0xff
  }
  return bytes
}
