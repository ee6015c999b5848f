/** What an app reports about itself, because it cannot be seen on the wire. */

import type { Bilingual } from '../bilingual.ts'
import type { Field } from '../schemas/avro.ts'

/** The part of a report that tasks and exhibits read. `change` is the command that changed the schema, if any. */
export type AppFact =
  | {
      readonly kind: 'registered'
      readonly change: string | undefined
      readonly id: number
      readonly fields: readonly Field[]
    }
  | { readonly kind: 'incompatible'; readonly change: string | undefined }
  | { readonly kind: 'unreadable' }
  | { readonly kind: 'fenced' }

/** A record that the processor writes: the sum of the prices at the offsets from `first` to `last`, inclusive. */
export interface Revenue {
  readonly first: number
  readonly last: number
  readonly won: number
}

export interface AppNews {
  readonly client: string
  /** A few words, short enough for a speech bubble. */
  readonly says: Bilingual
  readonly tone: 'plain' | 'good' | 'bad'
  readonly why?: Bilingual
  readonly fact?: AppFact
}
