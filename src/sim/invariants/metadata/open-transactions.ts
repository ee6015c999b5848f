/** A transaction that stayed open would include every later decision, and ending it would apply only a part of it. */

import { decodeMetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import { protocolRule } from '../invariant.ts'

/** The state holds the epoch in which the open transaction began. */
export const openTransactions = protocolRule('S7 transactions end with their controller', {
  statement: 'A new controller aborts an open metadata transaction before it decides anything.',
  source: 'KIP-868',
  initial: (): { epoch: number | undefined } => ({ epoch: undefined }),
  on: {
    MetadataBatchCommitted: (open, { batch: { header, bytes } }, { metadata }) => {
      if (header.isControl) return undefined
      const [began, epoch] = [open.epoch, header.leaderEpoch]
      open.epoch = metadata.isInTransaction ? (began ?? epoch) : undefined
      if (began === undefined || began === epoch) return undefined
      const { type } = decodeMetadataRecord(decodeRecords(bytes, 0)[0]!.value!)
      const message = `a transaction of epoch ${began} is still open, but the controller of epoch ${epoch} appends a ${type}`
      return type === 'AbortTransactionRecord' || { message, offset: header.baseOffset }
    },
  },
})
