/** The SCRAM credentials of the cluster's users (KIP-900). A user has at most one for each mechanism. */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { UndoLog } from '../timeline/undo-log.ts'
import type { Digest } from './digest.ts'
import { RecordTable } from './record-table.ts'

export type ScramCredential = Extract<MetadataRecord, { readonly type: 'UserScramCredentialRecord' }>

/** A read-only view of the table. */
export type ScramCredentials = Pick<ScramTable, 'get' | 'values'>

export class ScramTable {
  readonly #records: RecordTable<string, ScramCredential>

  constructor(digest: Digest, undo: UndoLog | undefined) {
    this.#records = new RecordTable(digest, undo)
  }

  /** `mechanism` is its number in the protocol. */
  get(user: string, mechanism: number): ScramCredential | undefined {
    return this.#records.get(`${mechanism} ${user}`)
  }

  values(): Iterable<ScramCredential> {
    return this.#records.values()
  }

  /** Copies the record's bytes, because decoded ones are views of a buffer that will be reused. */
  set(record: ScramCredential): void {
    const { name, mechanism, salt, storedKey, serverKey } = record
    const copies = { salt: salt.slice(), storedKey: storedKey.slice(), serverKey: serverKey.slice() }
    this.#records.set(`${mechanism} ${name}`, { ...record, ...copies })
  }

  delete(user: string, mechanism: number): void {
    this.#records.delete(`${mechanism} ${user}`)
  }
}
