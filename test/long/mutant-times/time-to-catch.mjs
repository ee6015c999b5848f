/**
 * Runs seeds from 1 on until one catches a mutant, in any build of samsa, and prints the CPU time as JSON.
 *
 *   node time-to-catch.mjs ROOT MUTANT default|own SECONDS
 *
 * It is JavaScript, so that no loader runs in the measured process. It prints `null` if the build lacks the mutant.
 */

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const [root, name, plans, secondsMax] = process.argv.slice(2)
const load = (path) => import(pathToFileURL(join(root, 'dist', path)).href)

;(await load('campaign/engine-flags.js')).tuneEngineForRuns()
const { realSimulator } = await load('campaign/real-simulator.js')
const { withShortStacks } = await load('campaign/short-stacks.js')
const mutant = (await load('sim/mutants/table.js')).mutantNamed(name)
const simulator = withShortStacks(realSimulator())

process.stdout.write(JSON.stringify(mutant === undefined ? null : await timeToCatch()))

async function timeToCatch() {
  const started = process.cpuUsage()
  for (let seed = 1; ; seed++) {
    const plan =
      plans === 'own' ? simulator.plan(seed, name, mutant.topology) : { ...simulator.plan(seed, null), mutant: name }
    const [violation] = (await simulator.run(plan)).violations
    const { user, system } = process.cpuUsage(started)
    const seconds = (user + system) / 1_000_000
    if (violation !== undefined && violation.kind !== 'simulator') {
      const { violations } = await simulator.run({ ...plan, mutant: null })
      // A seed that also fails without the mutant says nothing about it.
      if (violations.length === 0) return { seeds: seed, seconds, invariant: violation.invariant }
    }
    if (seconds >= Number(secondsMax)) return { seeds: seed, seconds }
  }
}
