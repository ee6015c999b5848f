/** What an app reports about itself, because it cannot be seen on the wire. */

import type { Bilingual } from '../bilingual.ts'

/** The part of a report that tasks and exhibits read. `change` is the id of a schema change. */
export type AppFact =
  | { readonly kind: 'registered'; readonly change: string; readonly id: number }
  | { readonly kind: 'incompatible'; readonly change: string; readonly message: string }
  | { readonly kind: 'unreadable'; readonly offset: number; readonly field: string }
  | { readonly kind: 'fenced' }

export interface AppNews {
  readonly client: string
  /** A few words, short enough for a speech bubble. */
  readonly says: Bilingual
  readonly tone: 'plain' | 'good' | 'bad'
  readonly why?: Bilingual
  readonly fact?: AppFact
}
