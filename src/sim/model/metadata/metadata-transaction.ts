/**
 * Which records of a metadata log count: those of a transaction once it has ended, and none where it was given up, as by a controller that
 * fell in the middle of a decision. Source: KIP-868.
 */

import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'

export class MetadataTransaction {
  #held: MetadataRecord[] | undefined

  /** Whether records are kept aside. */
  get isOpen(): boolean {
    return this.#held !== undefined
  }

  /** Takes in the next record; gives back those that count from now on, in order. */
  take(record: MetadataRecord): readonly MetadataRecord[] {
    const held = this.#held
    switch (record.type) {
      case 'BeginTransactionRecord':
        this.#held = []
        return []
      case 'AbortTransactionRecord':
        this.#held = undefined
        return []
      case 'EndTransactionRecord':
        this.#held = undefined
        return held ?? []
      default:
        held?.push(record)
        return held === undefined ? [record] : []
    }
  }
}
