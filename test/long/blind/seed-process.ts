/**
 * The child process that runs one seed of the simulator or of the suites for each message. `build.ts` compiles
 * it into a copy of the build.
 *
 * A changed broker may loop forever, so a second thread ends the process: with SIGTERM if one event does not end,
 * and with SIGKILL when a run has used up its CPU time.
 */

import { Worker } from 'node:worker_threads'
import { tuneEngineForRuns } from '../../../src/campaign/engine-flags.ts'
import type { SeedRequest, SeedRun } from './seed-runner.ts'
import { Switches } from './switches.ts'

/** A normal event takes microseconds, so one that has used this much CPU time is taken to be an endless loop. */
const EVENT_MS_MAX = 4000
const WATCHDOG = `
  const { workerData: shared } = require('node:worker_threads')
  let [beats, beatMs] = [0, 0]
  setInterval(() => {
    const { user, system } = process.cpuUsage()
    const [nowMs, deadlineMs] = [(user + system) / 1000, Atomics.load(shared, 0)]
    if (Atomics.load(shared, 1) !== beats || beats === 0) [beats, beatMs] = [Atomics.load(shared, 1), nowMs]
    if (nowMs - beatMs > ${EVENT_MS_MAX}) process.kill(process.pid, 'SIGTERM')
    else if (nowMs > deadlineMs) process.kill(process.pid, 'SIGKILL')
  }, 250)`
const NEVER_MS = 2 ** 31 - 1

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

/** The CPU time at which the run is given up, in ms, and a count that stands still while one event runs. */
const shared = new Int32Array(new SharedArrayBuffer(8)).fill(NEVER_MS, 0, 1)
new Worker(WATCHDOG, { eval: true, workerData: shared }).unref()
tuneEngineForRuns()

// The switches must exist before a planted module is loaded.
const switches = new Switches()
Object.assign(globalThis, { plantedSwitches: switches })
const { runRound } = await (process.env['SAMSA_BLIND_TESTER'] === 'suites'
  ? import('./suite-round.ts')
  : import('./simulator-round.ts'))

/** The first run is also charged for the start of the process. */
let chargedSeconds = 0

process.on('message', async ({ seed, on, secondsMax }: SeedRequest) => {
  switches.reset(on)
  Atomics.add(shared, 1, 1)
  Atomics.store(shared, 0, Math.min((cpuSeconds() + secondsMax) * 1000, NEVER_MS))
  const outcome = await runRound(seed)
  Atomics.store(shared, 0, NEVER_MS)
  const seconds = cpuSeconds() - chargedSeconds
  chargedSeconds += seconds
  process.send!({ ...outcome, seconds, reached: switches.reached } satisfies SeedRun)
})
setInterval(() => Atomics.add(shared, 1, 1), 250).unref()
process.send!('ready')
