import { expect, test } from 'vitest'
import { joinInt64 } from '../../../src/protocol/int64.ts'

const edges = [0, 1, 2 ** 31 - 1, 2 ** 31, 2 ** 31 + 1, 2 ** 32 - 1, 2 ** 32, 2 ** 32 + 1, Number.MAX_SAFE_INTEGER]

test.each([...edges, ...edges.slice(1).map((edge) => -edge)])('the halves of %d join to the same number', (value) => {
  const bits = BigInt(value)
  expect(joinInt64(Number(bits >> 32n), Number(BigInt.asIntN(32, bits)))).toBe(value)
})
