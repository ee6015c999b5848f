import { expect, test } from 'vitest'
import { errorName } from '../../../../src/protocol/errors.ts'
import {
  batchesOf,
  describeBatches,
  errorsOf,
  type StateFields,
  stateAfter,
} from '../../../../src/sim/model/queues/share-state.ts'

function asked(fields: Partial<StateFields>): StateFields {
  const none = { partition: 0, deliveryCompleteCount: 0, stateBatches: [] }
  return { stateEpoch: 2, leaderEpoch: 0, startOffset: 0, ...none, ...fields }
}

const batch = (firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount: number) => ({
  firstOffset,
  lastOffset,
  deliveryState,
  deliveryCount,
})

const created = stateAfter('initialize', asked({}), undefined)

test('a late release undoes neither an accept nor a later start offset', () => {
  const accepted = stateAfter('write', asked({ startOffset: 1, stateBatches: [batch(2, 3, 2, 1)] }), created)
  const released = stateAfter('write', asked({ stateBatches: [batch(0, 4, 0, 2)] }), accepted)!
  expect(released.startOffset).toBe(1)
  expect(describeBatches(batchesOf(released))).toBe('1 available (2), 2-3 acknowledged (1), 4 available (2)')
})

test('a repeated initialization keeps the progress, and one in a later epoch drops it', () => {
  const used = stateAfter('write', asked({ startOffset: 5 }), created)
  expect(stateAfter('initialize', asked({}), used)).toBe(used)
  expect(stateAfter('initialize', asked({ stateEpoch: 3 }), used)).toMatchObject({ stateEpoch: 3, startOffset: 0 })
})

test('the epoch of a deleted state fences writes and its own reuse', () => {
  const deleted = stateAfter('initialize', asked({ startOffset: -2 }), created)
  expect(errorsOf('write', asked({}), deleted).map(errorName)).toEqual(['FENCED_STATE_EPOCH'])
  expect(errorsOf('initialize', asked({}), deleted).map(errorName)).toEqual(['FENCED_STATE_EPOCH'])
  expect(errorsOf('initialize', asked({ stateEpoch: 3 }), deleted)).toEqual([])
})
