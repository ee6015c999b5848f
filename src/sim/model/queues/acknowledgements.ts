/** Which errors apply to the acknowledgements of one partition, and what they change if none does. Sources: KIP-932, KIP-1222. */

import { ACKNOWLEDGE_TYPE, type AcknowledgementBatch } from '../../../protocol/messages/79-share-acknowledge.ts'
import { codesIf } from '../error-codes.ts'
import type { Acknowledgement, Change, LoadedQueue } from './loaded-queue.ts'
import { offsetsIn } from './share-state.ts'

const TYPE_NAMES = Object.keys(ACKNOWLEDGE_TYPE)

/** The batches of one member for one partition. */
export interface Acknowledged {
  readonly member: string
  readonly batches: readonly AcknowledgementBatch[]
}

export function areMalformed(batches: readonly AcknowledgementBatch[], isRenewAck: boolean): boolean {
  const typeMax = isRenewAck ? ACKNOWLEDGE_TYPE.renew : ACKNOWLEDGE_TYPE.reject
  return batches.some(({ firstOffset, lastOffset, acknowledgeTypes: types }, at) => {
    const isOrdered = (batches[at - 1]?.lastOffset ?? -1) <= firstOffset && firstOffset <= lastOffset
    const hasTypes = types.length === 1 || types.length === lastOffset - firstOffset + 1
    return !isOrdered || !hasTypes || types.some((type) => type < 0 || type > typeMax)
  })
}

/** Offsets below the start offset are ignored. */
export function ownershipErrors(loaded: LoadedQueue, { member, batches }: Acknowledged): readonly number[] {
  const { startOffset, endOffset, records, settings } = loaded
  const offsets = Array.from(offsetsIn(batches, startOffset), ([offset]) => offset)
  const isHeld = (offset: number) =>
    records.get(offset)?.lock?.member === member && records.get(offset)!.next === undefined
  const renews = batches.some(({ acknowledgeTypes }) => acknowledgeTypes.includes(ACKNOWLEDGE_TYPE.renew))
  const isBeyond = offsets.some((offset) => offset >= endOffset)
  return codesIf({
    INVALID_REQUEST: isBeyond && startOffset < endOffset,
    INVALID_RECORD_STATE:
      (isBeyond && startOffset === endOffset) ||
      offsets.some((offset, at) => offset < endOffset && (!isHeld(offset) || offsets[at - 1] === offset)) ||
      (renews && !settings.allowsRenewal),
  })
}

/** Returns undefined if there are only renewals, which are not stored. */
export function applyAcknowledgements(
  loaded: LoadedQueue,
  { member, batches }: Acknowledged,
  nowUs: number,
): Acknowledgement | undefined {
  const types = new Map<number, string>()
  const unstored: Change[] = []
  for (const [offset, { firstOffset, acknowledgeTypes }] of offsetsIn(batches)) {
    const type = TYPE_NAMES[acknowledgeTypes[offset - firstOffset] ?? acknowledgeTypes[0]!]!
    const record = loaded.records.get(offset)
    if (type === 'renew') {
      if (record?.lock) record.lock = { ...record.lock, sinceUs: nowUs, ms: loaded.settings.lockMs }
    } else if (record === undefined) unstored.push({ offset, sinceUs: nowUs })
    else {
      record.next = type === 'release' ? loaded.afterFailure(record) : type === 'accept' ? 'acknowledged' : 'archived'
      types.set(offset, type)
      unstored.push(loaded.propose(offset, record.next))
    }
  }
  if (unstored.length === 0) return undefined
  const acknowledgement = { member, startedUs: nowUs, types, unstored }
  loaded.acknowledgements.push(acknowledgement)
  loaded.noteChange()
  return acknowledgement
}
