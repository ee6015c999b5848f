/** Notes which submissions have the same work. It does not judge: a short solution may be the same by chance, and no points change. */

import { inBoth, type Language } from '../../bilingual.ts'

export interface Marked {
  /** How the notes of the others name this submission. */
  readonly label: string
  /** What each piece of work is called in a note, and a text that is equal for identical work. */
  readonly prints: readonly (readonly [what: string, print: string])[]
}

const HEAD = inBoth('identical to ', '동일한 제출물: ')
const LISTED_MAX = 5

/** Returns the notes of each submission: one for each set of others with which it shares something. */
export function identicalNotes(all: readonly Marked[], language: Language): readonly (readonly string[])[] {
  const owners = new Map<string, Set<Marked>>()
  for (const each of all) for (const [, print] of each.prints) owners.getOrInsert(print, new Set()).add(each)
  return all.map((each) => {
    const shared = new Map<string, Set<string>>()
    for (const [what, print] of each.prints) {
      const others = [...owners.get(print)!].filter((other) => other !== each).map(({ label }) => label)
      if (others.length > 0) shared.getOrInsert(listOf(others), new Set()).add(what)
    }
    return [...shared].map(([others, whats]) => `${HEAD[language]}${others} (${listOf([...whats])})`)
  })
}

export function isAboutIdenticalWork(note: string): boolean {
  return Object.values(HEAD).some((head) => note.startsWith(head))
}

function listOf(names: readonly string[]): string {
  const more = names.length - LISTED_MAX
  return [...names.slice(0, LISTED_MAX), ...(more > 0 ? [`+${more}`] : [])].join(', ')
}
