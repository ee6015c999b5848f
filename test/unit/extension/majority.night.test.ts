import { expect, test } from 'vitest'
import { EXAMPLE, searched } from './majority.ts'

const ROUNDS = 50
const LOSS = /committed/

test.for([
  ['elects-in-a-minority', LOSS],
  ['elects-the-longest-log', LOSS],
  ['commits-earlier-epochs-by-counting', LOSS],
  ['commits-nothing', /is committed only up to 0/],
  ['elects-nobody', /has no leader/],
] as const)('the design that %s does not hold', { timeout: 600_000 }, async ([design, message]) => {
  expect((await searched('test/support/fixtures/flawed-designs.ts', design, ROUNDS)).failure).toMatch(message)
})

test("Raft's design holds for as many rounds", { timeout: 600_000 }, async () => {
  const result = await searched(EXAMPLE, 'majority-with-rafts-election', ROUNDS)
  expect(result).toEqual({ failure: undefined, mistake: undefined, unused: [] })
})
