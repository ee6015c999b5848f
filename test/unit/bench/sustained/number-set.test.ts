import { expect, test } from 'vitest'
import { NumberSet } from '../../../../src/bench/sustained/generator/number-set.ts'

test('it finds holes and duplicates in full, partial and absent blocks', () => {
  const sent = new NumberSet()
  const read = new NumberSet()
  for (let number = 0; number < 140_000; number++) {
    sent.add(number)
    if (number !== 70_000) read.add(number)
  }
  sent.add(2 ** 40)
  expect([sent.countMissingFrom(read), read.countMissingFrom(sent)]).toEqual([2, 0])
  expect([5, 70_001, 70_000].map((number) => read.add(number))).toEqual([false, false, true])
})
