/**
 * Kafka responds to every entry of a request, including entries that repeat an earlier one. Without a limit, a small
 * request that names a large group many times would produce a response of any size.
 */

const MAX_REPEATS = 16

/** Returns a filter for one list. It accepts every new key, and the first `MAX_REPEATS` repeats of all keys together. */
export function limitRepeats(): (key: string) => boolean {
  const seen = new Set<string>()
  let repeats = 0
  return (key) => {
    if (seen.has(key)) return ++repeats <= MAX_REPEATS
    seen.add(key)
    return true
  }
}
