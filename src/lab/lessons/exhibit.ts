/** What a lesson shows under the picture because dots cannot show it, such as the bytes of a record. */

import type { Bilingual } from '../bilingual.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'

export interface Phrase {
  readonly text: Bilingual
  /** `code` is literal content, and a `note` explains the code before it. `bad` is a fault or a loss, and `undone` is struck out. */
  readonly look?: 'code' | 'note' | 'bad' | 'undone'
}

export interface ExhibitItem {
  readonly name: Bilingual
  /** The number or word to see first. */
  readonly figure: Phrase
  readonly phrases: readonly Phrase[]
}

export interface Exhibit {
  readonly layout: 'rows' | 'cards'
  /** Returns the same number of items at all times, so that the page does not jump. */
  readonly itemsAt: (run: RecordedScene, atUs: number) => readonly ExhibitItem[]
}

/** A phrase that is the same in both languages. */
export function literal(value: string | number, look?: Phrase['look']): Phrase {
  return { text: { en: String(value), ko: String(value) }, ...(look && { look }) }
}

export function phrase(en: string, ko: string, look?: Phrase['look']): Phrase {
  return { text: { en, ko }, ...(look && { look }) }
}
