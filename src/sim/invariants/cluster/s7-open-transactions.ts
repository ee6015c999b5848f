/**
 * S7, as far as metadata transactions go: what a controller has not finished, the next one aborts before it decides anything.
 * Left open, it would swallow every later decision until the next one begins; ended, it would count half. Source: KIP-868.
 */

import { decodeMetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { ClusterInvariant } from './cluster-invariant.ts'

export function openTransactions(): ClusterInvariant {
  /** Of the controller that began what is open; undefined where nothing is. */
  let openIn: number | undefined
  return {
    name: 'S7 transactions end with their controller',
    source: 'KIP-868',
    onCommitted({ state, broken }, _node, { header, bytes }) {
      const epoch = header.leaderEpoch
      if (header.isControl) return
      if (openIn !== undefined && epoch !== openIn) {
        const { type } = decodeMetadataRecord(decodeRecords(bytes, 0)[0]!.value!)
        if (type !== 'AbortTransactionRecord') {
          const what = `a transaction of epoch ${openIn} is still open, but the controller of epoch ${epoch} appends a ${type}`
          return broken(what, { offset: header.baseOffset })
        }
      }
      if (!state.isInTransaction) openIn = undefined
      else openIn ??= epoch
    },
  }
}
