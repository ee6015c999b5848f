/** The records of a metadata transaction take effect when it ends, and never if it is aborted (KIP-868). */

import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'

export class MetadataTransaction {
  #held: MetadataRecord[] | undefined

  get isOpen(): boolean {
    return this.#held !== undefined
  }

  copy(): MetadataTransaction {
    const copy = new MetadataTransaction()
    copy.#held = this.#held?.slice()
    return copy
  }

  /** Takes the next record, and returns those that take effect with it. */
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
