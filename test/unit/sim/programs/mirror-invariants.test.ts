import { expect, test } from 'vitest'
import {
  orderProblem,
  repeated,
  skippedBackward,
  skippedForward,
} from '../../../../src/sim/programs/mirror/invariants.ts'

const log = (values: string) => values.split(' ').map((value, offset) => ({ offset, value, rest: '' }))
const logs = (copy: string) => ({ original: log('a b c'), copy: log(copy) })

test('a copy may repeat records and hold foreign ones', () => {
  expect(orderProblem(logs('a b foreign a b c'))).toBeUndefined()
})

test.each(['a c b', 'a c', 'b c', 'a b c d'])('the copy "%s" of "a b c" is wrong', (copy) => {
  expect(orderProblem(logs(copy))).toMatch(/; expected /)
})

test('a copy with another key, time or header is wrong', () => {
  expect(orderProblem({ original: log('a'), copy: [{ offset: 0, value: 'a', rest: '7' }] })).toMatch(/in place of/)
})

test('a translation skips a record that has no copy ahead of it', () => {
  expect(skippedForward(logs('a b a b c'), 1, 3)).toBeUndefined()
  expect(skippedForward(logs('a b a b c'), 1, 4)?.value).toBe('b')
  expect(skippedBackward(logs('a a b c'), 2, 1)).toBeUndefined()
  expect(skippedBackward(logs('a a b c'), 2, 2)?.value).toBe('b')
})

test('a record that came back is found', () => {
  expect(['a b', 'a b a', 'a foreign'].map((values) => repeated(log(values))?.offset)).toEqual([undefined, 2, 1])
})
