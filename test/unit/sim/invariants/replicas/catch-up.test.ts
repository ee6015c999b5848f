import { expect, test } from 'vitest'
import { catchUpOutcome } from '../../../../../src/sim/invariants/progress/replicas-catch-up.ts'
import { replicated } from './replicas-judge.ts'

test('L1: records need not be committed while the ISR is below its minimum', () => {
  const judge = replicated()
  judge.change({ isr: [1, 2] })
  expect(catchUpOutcome(judge.model, [1, 2])).toMatchObject({
    message: expect.stringContaining('committed only up to 2'),
  })
  judge.change({ isr: [1] })
  expect(catchUpOutcome(judge.model, [1])).toBe(true)
})

test('L1: a partition has settled once it has a leader, and its replicas are equal, in sync and committed', () => {
  const judge = replicated()
  const problem = (...brokers: readonly number[]) => {
    const outcome = catchUpOutcome(judge.model, brokers)
    return typeof outcome === 'object' ? outcome : undefined
  }
  expect(problem(1, 2, 3)).toEqual({
    message: 'orders-0 is committed only up to 2, but ends at 3',
    partition: 'orders-0',
    offset: 2,
  })
  judge.high([1], 3)
  expect(problem(1, 2, 3)).toBeUndefined()
  judge.append([1, 2], { at: 3 })
  expect(problem(1, 2, 3)?.message).toBe('node 3 has orders-0 up to 3, but its leader has it up to 4')
  judge.append([3], { at: 3 })
  judge.high([1], 4)
  judge.change({ isr: [1, 2] })
  expect(problem(1, 2, 3)?.message).toBe('node 3 has all of orders-0 but is not in its ISR 1, 2')
  // A node that is cut off need not follow, and must not lead; if no node may lead, none does.
  expect(problem(1, 2)).toBeUndefined()
  expect(problem(2, 3)?.message).toBe('node 1, which is cut off, leads orders-0, although nodes 2 are eligible')
  expect(problem(3)).toBeUndefined()
  judge.change({ leader: -1 })
  expect(problem(1, 2, 3)?.message).toBe('no node leads orders-0, although nodes 1, 2 are eligible')
})
