/** Checks the acknowledgements of one partition: their form, and whether the member holds their records. */

import { errorCode } from '../../protocol/errors.ts'
import { ACKNOWLEDGE_TYPE, type AcknowledgementBatch } from '../../protocol/messages/79-share-acknowledge.ts'
import { type InFlight, sizeOf } from './in-flight.ts'
import { type Outcome, outcomeOf } from './outcome.ts'
import type { QueueRules } from './rules.ts'

/** An inclusive range with one `ACKNOWLEDGE_TYPE`. */
export interface Acknowledgement {
  readonly firstOffset: number
  lastOffset: number
  readonly type: number
}

/** Returns ascending ranges of one type each, or undefined if the batches are malformed. */
export function parseAcknowledgements(
  batches: readonly AcknowledgementBatch[],
  isRenewAck: boolean,
): readonly Acknowledgement[] | undefined {
  const typeMax = isRenewAck ? ACKNOWLEDGE_TYPE.renew : ACKNOWLEDGE_TYPE.reject
  const ranges: Acknowledgement[] = []
  for (const batch of batches) {
    const types = batch.acknowledgeTypes
    if (batch.firstOffset > batch.lastOffset || batch.firstOffset < (ranges.at(-1)?.lastOffset ?? -1)) return undefined
    if (types.length !== 1 && types.length !== sizeOf(batch)) return undefined
    for (let index = 0; index < types.length; index++) {
      const type = types[index]!
      if (type < 0 || type > typeMax) return undefined
      const firstOffset = batch.firstOffset + index
      const lastOffset = types.length === 1 ? batch.lastOffset : firstOffset
      const previous = ranges.at(-1)
      if (previous?.type === type && previous.lastOffset === firstOffset - 1) previous.lastOffset = lastOffset
      else ranges.push({ firstOffset, lastOffset, type })
    }
  }
  return ranges
}

/** Returns the error unless the member holds every offset. As in Kafka, those below the start offset are ignored. */
export function ownershipProblem(
  inFlight: InFlight,
  rules: QueueRules,
  member: string,
  ranges: readonly Acknowledgement[],
): Outcome | undefined {
  const { startOffset, endOffset } = inFlight
  let previousOffset = -Infinity
  for (const { firstOffset, lastOffset } of ranges) {
    if (lastOffset < startOffset) continue
    if (lastOffset >= endOffset) {
      const code = startOffset === endOffset ? errorCode.INVALID_RECORD_STATE : errorCode.INVALID_REQUEST
      return outcomeOf(code, `Offset ${lastOffset} has not been acquired from this leader.`)
    }
    if (firstOffset === previousOffset) return invalidState(firstOffset, 'is acknowledged twice')
    previousOffset = lastOffset
    for (const run of inFlight.overlapping(firstOffset, lastOffset)) {
      const offset = Math.max(firstOffset, run.firstOffset)
      if (run.lock === undefined) return invalidState(offset, 'is not acquired. Its lock may have expired')
      if (!rules.mayAcknowledge(member, run.lock.member)) return invalidState(offset, 'is acquired by another member')
      if (run.nextState !== undefined) return invalidState(offset, 'is already being acknowledged')
    }
  }
  return undefined
}

function invalidState(offset: number, problem: string): Outcome {
  return outcomeOf(errorCode.INVALID_RECORD_STATE, `Offset ${offset} ${problem}.`)
}
