import { expect, test } from 'vitest'
import { exitCodeFor } from '../../../src/cli/exit-codes.ts'

test('each kind of finding has its exit code', () => {
  expect(exitCodeFor([])).toBe(0)
  expect(exitCodeFor(['safety'])).toBe(10)
  expect(exitCodeFor(['liveness'])).toBe(11)
  expect(exitCodeFor(['determinism'])).toBe(12)
  expect(exitCodeFor(['simulator'])).toBe(70)
})

test('a finding that casts doubt on the others decides the exit code', () => {
  expect(exitCodeFor(['liveness', 'safety'])).toBe(10)
  expect(exitCodeFor(['safety', 'determinism'])).toBe(12)
  expect(exitCodeFor(['safety', 'simulator', 'determinism'])).toBe(70)
})
