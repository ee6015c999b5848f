import { expect, onTestFinished, test } from 'vitest'
import { exitCodeOf } from '../../../src/cli/search/publish.ts'
import { propertiesResult } from '../../../src/properties/report/search-result.ts'
import { roundPoolOf } from '../../../src/properties/runner/round-pool.ts'
import { reportOf, searched } from './made-up-rounds.ts'

test('a case that never ends and a worker that dies each fail their property, and the others still run', async () => {
  const limits = { batchMs: 60_000, huntMs: 60_000, stuckMs: 500, blockedMs: 60_000 }
  const pool = roundPoolOf(1, new URL('./troubled-worker.mjs', import.meta.url), limits)
  onTestFinished(pool.close)
  const [hung, dead, passed] = await searched({ pool })
  expect(hung!.failure).toMatchObject({ seed: 1, message: expect.stringContaining('endless loop') })
  expect(dead!.failure).toMatchObject({ seed: 1, message: expect.stringContaining('exited') })
  expect([hung!, dead!, passed!].map((result) => exitCodeOf(propertiesResult(reportOf([result]))))).toEqual([11, 70, 0])
})
