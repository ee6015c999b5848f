/**
 * The child process that runs default seeds, one for each message, as `samsa chaos --jobs 1` does. `build.ts` compiles
 * it into a copy of the build.
 *
 * A changed broker may loop forever, so a second thread kills the process when a run has used up its CPU time.
 */

import { Worker } from 'node:worker_threads'
import { tuneEngineForRuns } from '../../../src/campaign/engine-flags.ts'
import type { SeedRequest, SeedRun } from './seed-runner.ts'
import { Switches } from './switches.ts'

const WATCHDOG = `
  const { workerData: deadlineMs } = require('node:worker_threads')
  setInterval(() => {
    const { user, system } = process.cpuUsage()
    if ((user + system) / 1000 > Atomics.load(deadlineMs, 0)) process.kill(process.pid, 'SIGKILL')
  }, 250)`
const NEVER_MS = 2 ** 31 - 1

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

const deadlineMs = new Int32Array(new SharedArrayBuffer(4)).fill(NEVER_MS)
new Worker(WATCHDOG, { eval: true, workerData: deadlineMs }).unref()
tuneEngineForRuns()

// The switches must exist before a planted module is loaded.
const switches = new Switches()
Object.assign(globalThis, { plantedSwitches: switches })
const { realSimulator } = await import('../../../src/campaign/real-simulator.ts')
const { runSeeds } = await import('../../../src/campaign/run-seeds.ts')
const { withShortStacks } = await import('../../../src/campaign/short-stacks.ts')
const simulator = withShortStacks(realSimulator())

/** The first run is also charged for the start of the process. */
let chargedSeconds = 0

process.on('message', async ({ seed, on, secondsMax }: SeedRequest) => {
  switches.reset(on)
  Atomics.store(deadlineMs, 0, Math.min((cpuSeconds() + secondsMax) * 1000, NEVER_MS))
  const [outcome] = await runSeeds({ from: seed, count: 1, mutant: null, twice: false }, simulator)
  Atomics.store(deadlineMs, 0, NEVER_MS)
  const { hash, events, coverage, failure } = outcome!
  const violation = failure?.violations[0]
  const seconds = cpuSeconds() - chargedSeconds
  chargedSeconds += seconds
  const run: SeedRun = {
    hash,
    events,
    seconds,
    reached: switches.reached,
    counters: [...coverage.keys()],
    violation: violation === undefined ? null : `${violation.invariant}: ${violation.message}`,
  }
  process.send!(run)
})
process.send!('ready')
