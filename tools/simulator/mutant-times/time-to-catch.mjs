/**
 * Runs consecutive seeds until one catches a mutant, in any build of samsa. It reads the mutants' names from stdin, one on each
 * line, and prints a line of JSON for each.
 *
 *   node time-to-catch.mjs ROOT default|own FROM SEEDS SECONDS
 *
 * It is JavaScript, so that no loader runs in the measured process. It prints `null` if the build lacks the mutant.
 */

import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'

const [root, plans, from, seedsMax, secondsMax] = process.argv.slice(2)
const load = (path) => import(pathToFileURL(join(root, 'dist', path)).href)

;(await load('campaign/engine-flags.js')).tuneEngineForRuns()
const { realSimulator } = await load('campaign/real-simulator.js')
const { withShortStacks } = await load('campaign/short-stacks.js')
const { mutantNamed } = await load('sim/mutants/table.js')
const simulator = withShortStacks(realSimulator())
const passingPlans = new Set()

for await (const name of createInterface(process.stdin)) {
  const mutant = mutantNamed(name)
  process.stdout.write(`${JSON.stringify(mutant === undefined ? null : await timeToCatch(name, mutant))}\n`)
}

async function timeToCatch(name, { topology }) {
  const started = process.cpuUsage()
  for (let seeds = 1; ; seeds++) {
    const seed = Number(from) + seeds - 1
    const plan =
      plans === 'own' ? simulator.plan(seed, name, topology) : { ...simulator.plan(seed, null), mutant: name }
    const [violation] = (await simulator.run(plan)).violations
    const { user, system } = process.cpuUsage(started)
    const seconds = (user + system) / 1_000_000
    if (violation !== undefined && violation.kind !== 'simulator' && (await passesWithoutMutant(plan))) {
      return { seeds, seconds, invariant: violation.invariant }
    }
    if (seeds >= Number(seedsMax) || seconds >= Number(secondsMax)) return { seeds, seconds }
  }
}

/** A plan that also fails without the mutant says nothing about it. */
async function passesWithoutMutant(plan) {
  const correct = { ...plan, mutant: null }
  const text = JSON.stringify(correct)
  if (!passingPlans.has(text) && (await simulator.run(correct)).violations.length === 0) passingPlans.add(text)
  return passingPlans.has(text)
}
