import { expect, test } from 'vitest'
import { EXAMPLE, searched } from './majority.ts'

test("to acknowledge at a majority loses a record with Kafka's election", async () => {
  const { failure } = await searched(EXAMPLE, 'majority-with-kafkas-election', 10)
  expect(failure).toMatch(/leads payments-0 .* but offsets below \d+ are committed/)
})

test("to acknowledge at a majority holds with Raft's election, and both rules decide otherwise than Kafka", async () => {
  const result = await searched(EXAMPLE, 'majority-with-rafts-election', 1)
  expect(result).toEqual({ failure: undefined, mistake: undefined, unused: [] })
})
