import { afterEach, expect, test } from 'vitest'
import { runCampaign } from '../../../../src/campaign/campaign.ts'
import { simulatorIn } from '../../../../src/campaign/workers/open-work-pool.ts'
import { type WorkPool, workerPool } from '../../../../src/campaign/workers/work-pool.ts'

let pool: WorkPool | undefined

afterEach(async () => {
  await pool?.close()
  pool = undefined
})

test('workers that exit, throw or reject unseen cost their seed only; every other seed is run', async () => {
  pool = workerPool(2, new URL('./dying-worker.mjs', import.meta.url))
  const options = { from: 1, seeds: 12, mutant: null, twice: false, nowMs: () => performance.now(), pool }
  const totals = await runCampaign(options)
  expect(totals.seeds).toBe(12)
  expect(totals.failures.map(({ seed }) => seed)).toEqual([3, 5, 8])
  expect(totals.failures.map(({ violations }) => violations[0]?.message)).toEqual([
    expect.stringContaining('exited'),
    expect.stringContaining('thrown where nobody catches'),
    expect.stringContaining('rejected where nobody looks'),
  ])
})

test('the time that a task may take begins when a worker has it, and ends it when it is over', async () => {
  const limited = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), {
    batchMs: 10_000,
    huntMs: 3000,
    stuckMs: 10_000,
  })
  pool = limited
  const hunts = [900, 900, 900, 900, 60_000, 1].map((ms) => limited.hunt({ mutant: 'none', from: 1, seeds: ms }))
  await Promise.all(hunts.slice(0, 4))
  await expect(hunts[4]).rejects.toThrow('aborted')
  await hunts[5]
})

test('a worker that never yields is replaced long before its task times out', async () => {
  pool = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), {
    batchMs: 60_000,
    huntMs: 60_000,
    stuckMs: 500,
  })
  await expect(pool.hunt({ mutant: 'endless', from: 1, seeds: 1 })).rejects.toThrow('probably in an endless loop')
  await pool.hunt({ mutant: 'none', from: 1, seeds: 1 })
})

const impatient = { batchMs: 60_000, huntMs: 60_000, stuckMs: 250 }
const endless = {
  kind: 'liveness',
  invariant: 'time goes on',
  message: expect.stringMatching(/^one event of seed 7 ran for .* endless loop: at spin /),
}

test('an endless loop is a failure that names its seed and its function, and ends the campaign', async () => {
  pool = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), impatient)
  const options = { from: 7, seeds: 100, mutant: 'endless', twice: false, nowMs: () => performance.now(), pool }
  const { seeds, failures } = await runCampaign(options)
  expect(failures[0]).toMatchObject({ seed: 7, violations: [endless] })
  expect(seeds).toBe(2)
})

test('a single run in an endless loop ends with that violation', async () => {
  pool = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), impatient)
  const simulator = simulatorIn(pool)
  expect((await simulator.run(simulator.plan(7, null))).violations).toMatchObject([endless])
})

test('a worker module that cannot be loaded is an error, not an endless wait', async () => {
  pool = workerPool(1, new URL('./no-such-worker.mjs', import.meta.url))
  await expect(pool.runSeeds({ from: 1, count: 1, mutant: null, twice: false })).rejects.toThrow(/no-such-worker/)
})
