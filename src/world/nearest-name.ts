/** Finds the name that a misspelt one probably means. */

/** The name that a misspelt one probably stands for, or nothing. Case, `-` and `_` are ignored. */
export function similar(given: unknown, names: readonly string[]): readonly string[] {
  if (typeof given !== 'string') return []
  const folded = (name: string) => name.toLowerCase().replace(/[-_ ]/g, '')
  const byFolded = new Map(names.map((name) => [folded(name), name]))
  // A missing unit is too far off to count as a typo: `at` for `atMs`.
  const withUnit = ['ms', 'us'].map((unit) => folded(given) + unit).find((name) => byFolded.has(name))
  const nearest = withUnit ?? nearestName(folded(given), byFolded.keys())
  return nearest === undefined ? [] : [byFolded.get(nearest)!]
}

/** The end of a message that suggests these names. It is empty if there are none. */
export function didYouMean(names: readonly string[]): string {
  return names.length === 0 ? '' : `; did you mean ${names.join(' or ')}?`
}

/** Returns the name with the smallest edit distance, or undefined if none is close. */
export function nearestName(name: string, names: Iterable<string>): string | undefined {
  // Allow one edit in a short name, and up to three in a long one.
  let least = Math.min(3, Math.ceil(name.length / 5)) + 1
  let nearest: string | undefined
  for (const candidate of names) {
    if (Math.abs(candidate.length - name.length) >= least) continue
    const edits = editDistance(name, candidate)
    if (edits < least) {
      least = edits
      nearest = candidate
    }
  }
  return nearest
}

/** The optimal string alignment distance: insertions, deletions, substitutions, and swaps of adjacent letters. */
function editDistance(a: string, b: string): number {
  let before = [] as number[]
  let row = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i++) {
    const next = [i]
    for (let j = 1; j <= b.length; j++) {
      const isSame = a[i - 1] === b[j - 1]
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
      const edits = Math.min(row[j - 1]! + (isSame ? 0 : 1), row[j]! + 1, next[j - 1]! + 1)
      next.push(isSwapped ? Math.min(edits, before[j - 2]! + 1) : edits)
    }
    before = row
    row = next
  }
  return row[b.length]!
}
