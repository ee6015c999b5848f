/** A sample of `npm run test:long tester -- --seed 1`. */

import { test } from 'vitest'
import { withoutPostgres } from '../support/processes/postgres.ts'
import { Searcher } from './searcher.ts'
import { drawServices } from './services/draw.ts'

const samples = [
  ['simulated', 6],
  ['real-time', 2],
] as const

test.concurrent.for(samples)('the %s verdicts agree with the oracle', async ([mode, count], context) => {
  const { skip, expect, onTestFinished } = context
  skip(...withoutPostgres)
  skip(mode === 'real-time' && process.platform === 'win32', 'the service is started with env')
  const searcher = new Searcher(mode)
  onTestFinished(() => searcher.close())
  for (const [index, service] of drawServices(1, count).entries()) {
    const { problems, unjudged, folder } = await searcher.search(service)
    const repeat = `${folder}; npm run test:long tester -- --mode ${mode} --seed 1 --index ${index}`
    expect.soft([...problems, ...unjudged], repeat).toEqual([])
  }
})
