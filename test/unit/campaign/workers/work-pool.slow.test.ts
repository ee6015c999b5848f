import { afterEach, expect, test } from 'vitest'
import { runCampaign } from '../../../../src/campaign/campaign.ts'
import { simulatorIn } from '../../../../src/campaign/workers/open-work-pool.ts'
import { type WorkPool, workerPool } from '../../../../src/campaign/workers/work-pool.ts'

let pool: WorkPool | undefined

afterEach(async () => {
  await pool?.close()
  pool = undefined
})

test('a worker that exits, throws or has an unhandled rejection fails only its seed, and all others run', async () => {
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

const patient = { batchMs: 60_000, huntMs: 60_000, stuckMs: 60_000, blockedMs: 60_000 }
const impatient = { ...patient, stuckMs: 250 }

test('the time limit of a task starts when a worker takes it, and aborts the task when it expires', async () => {
  const limited = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), { ...patient, huntMs: 1500 })
  pool = limited
  await limited.runSeeds({ from: 1, count: 1, mutant: null, twice: false })
  const hunts = [450, 450, 450, 450, 600_000, 1].map((ms) => limited.hunt({ mutant: 'none', from: 1, seeds: ms }))
  await Promise.all(hunts.slice(0, 4))
  await expect(hunts[4]).rejects.toThrow('aborted, because it had taken 1.5 s')
  await hunts[5]
})

test('a worker that is blocked forever is replaced long before its task times out', async () => {
  pool = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), { ...patient, blockedMs: 250 })
  await expect(pool.hunt({ mutant: 'blocked', from: 1, seeds: Infinity })).rejects.toThrow('probably blocked forever')
  await pool.hunt({ mutant: 'none', from: 1, seeds: 1 })
})

test('time in which a worker does not run is not mistaken for an endless loop', async () => {
  pool = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), { ...patient, stuckMs: 750 })
  await expect(pool.hunt({ mutant: 'blocked', from: 1, seeds: 2000 })).resolves.toBeUndefined()
})

test('a batch that is stuck does not shorten the campaign if each of its seeds passes', async () => {
  pool = workerPool(1, new URL('./dying-worker.mjs', import.meta.url), impatient)
  const options = { from: 10, seeds: 7, mutant: 'endless in a batch', twice: false, nowMs: () => 0, pool }
  expect(await runCampaign(options)).toMatchObject({ seeds: 7, failures: [] })
})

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
