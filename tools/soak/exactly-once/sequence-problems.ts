/** The verdict of all exactly-once tests: a reader must have seen exactly the expected values, in their order. */

/** Describes the first difference. The result is empty if there is none. */
export function sequenceProblems(what: string, seen: readonly string[], expected: readonly string[]): string[] {
  const at = Array.from({ length: Math.max(seen.length, expected.length) }).findIndex((_, i) => seen[i] !== expected[i])
  if (at < 0) return []
  const distinct = new Set(seen)
  const missing = expected.filter((value) => !distinct.has(value)).length
  return [
    `${what}: record ${at} is ${seen[at] ?? 'absent'} instead of ${expected[at] ?? 'absent'}; ` +
      `${missing} are missing and ${seen.length - distinct.size} are duplicates`,
  ]
}
