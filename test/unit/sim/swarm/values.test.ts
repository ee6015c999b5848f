import { expect, test } from 'vitest'
import { chooserOf } from '../../../../src/sim/swarm/draft.ts'
import { byCost } from '../../../../src/sim/swarm/settings/values.ts'

test('a period that is ten times shorter is drawn about ten times less often', () => {
  const drawn = Array.from({ length: 2200 }, (_, seed) => byCost(chooserOf(seed), 1, { period: [10, 100] })['period'])
  const short = drawn.filter((value) => value === '10').length
  expect(new Set(drawn)).toEqual(new Set(['10', '100']))
  expect(short).toBeGreaterThan(150)
  expect(short).toBeLessThan(250)
})
