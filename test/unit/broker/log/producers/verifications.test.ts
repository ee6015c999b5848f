import { beforeEach, expect, it } from 'vitest'
import { ProducerState } from '../../../../../src/broker/log/producers/producer-state.ts'
import { logRules } from '../../../../../src/broker/log/rules.ts'

let state: ProducerState

beforeEach(() => {
  state = new ProducerState(logRules)
})

function begin(producerEpoch: number, { producerId = 7, nowMs = 0 } = {}) {
  const guard = state.verifications.begin({ producerId, producerEpoch, baseSequence: 0, bumpsEpoch: false }, nowMs)
  return { isValid: () => state.transactionProblem(producerId, producerEpoch, guard) === undefined }
}

it('a guard from before a marker is not valid for the next transaction', () => {
  const stale = begin(0)
  state.verifications.marked({ producerId: 7, producerEpoch: 0, transactionVersion: 0 })
  const current = begin(0)
  expect([stale.isValid(), current.isValid()]).toEqual([false, true])
})

it('a request of another epoch does not invalidate a guard', () => {
  expect([begin(1), begin(0), begin(2), begin(1)].map(({ isValid }) => isValid())).toEqual([true, true, true, true])
})

it('a truncation invalidates all guards', () => {
  const guard = begin(0)
  state.truncated([], 0)
  expect(guard.isValid()).toBe(false)
})

it('a guard expires when no batch has needed it for the expiration time', () => {
  const guard = begin(0)
  begin(0, { nowMs: 500 })
  state.expire(1499, 1000)
  expect(guard.isValid()).toBe(true)
  state.expire(1500, 1000)
  expect(guard.isValid()).toBe(false)
})

it('the oldest guards are dropped if there are too many epochs or producers', () => {
  const epochs = [0, 1, 2, 3, 4].map((epoch) => begin(epoch))
  expect(epochs.map(({ isValid }) => isValid())).toEqual([false, true, true, true, true])
  const others = Array.from({ length: 10_000 }, (_, at) => begin(0, { producerId: 100 + at }))
  expect([epochs[4]!.isValid(), others[0]!.isValid()]).toEqual([false, true])
})
