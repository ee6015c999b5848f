/**
 * Records of unsupported features: SCRAM credentials and delegation tokens. The image stores them by key,
 * so that snapshots preserve them.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'

type RecordOf<T extends MetadataRecord['type']> = Extract<MetadataRecord, { readonly type: T }>

export type KeptRecord = RecordOf<
  | 'UserScramCredentialRecord'
  | 'RemoveUserScramCredentialRecord'
  | 'DelegationTokenRecord'
  | 'RemoveDelegationTokenRecord'
>

/** How to apply such a record: store it under a key, or remove that key. */
export interface Keeping {
  /** Unique across record types, and readable in error messages. */
  readonly key: string
  readonly isRemoved: boolean
}

export function keepingOf(record: KeptRecord): Keeping {
  switch (record.type) {
    case 'UserScramCredentialRecord':
    case 'RemoveUserScramCredentialRecord': {
      const isRemoved = record.type === 'RemoveUserScramCredentialRecord'
      return { key: `SCRAM credential ${record.mechanism} of ${record.name}`, isRemoved }
    }
    case 'DelegationTokenRecord':
    case 'RemoveDelegationTokenRecord': {
      const isRemoved = record.type === 'RemoveDelegationTokenRecord'
      return { key: `delegation token ${record.tokenId}`, isRemoved }
    }
  }
}

/** Copies the record's byte fields, because decoded ones are views of a buffer that will be reused. */
export function ownedRecord(record: KeptRecord): KeptRecord {
  if (record.type !== 'UserScramCredentialRecord') return record
  const { salt, storedKey, serverKey } = record
  return { ...record, salt: salt.slice(), storedKey: storedKey.slice(), serverKey: serverKey.slice() }
}
