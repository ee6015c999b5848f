/** The words with which every output says what kind of thing a run has violated. */

import type { Category, Violation } from '../facts/violation.ts'

export const categoryWords: Readonly<
  Record<Category, { one: string; all: string; violated: string; meaning: string }>
> = {
  guarantee: {
    one: 'a guarantee',
    all: 'Guarantees',
    violated: 'Guarantee violated',
    meaning: 'what a user of Kafka relies on',
  },
  protocol: {
    one: 'a rule of the protocol',
    all: 'Rules of the protocol',
    violated: 'Protocol rule violated',
    meaning: 'what every implementation must do',
  },
  implementation: {
    one: 'a check of this implementation',
    all: 'Checks of this implementation',
    violated: 'Implementation check violated',
    meaning: 'how samsa works; another broker may differ',
  },
}

/** `Guarantee violated`, or `Protocol rule violated (no progress)`. */
export function verdictOf({ kind, category }: Pick<Violation, 'kind' | 'category'>): string {
  if (kind === 'simulator') return 'Simulator bug'
  const violated = category === undefined ? 'Check failed' : categoryWords[category].violated
  return kind === 'liveness' ? `${violated} (no progress)` : violated
}

/** Puts the verdict before a text. The failure of an application has no category, and its text stays as it is. */
export function withVerdict(violation: Pick<Violation, 'kind' | 'category'>, text: string): string {
  return violation.category === undefined ? text : `${verdictOf(violation)}: ${text}`
}
