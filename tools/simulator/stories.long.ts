/**
 * Prints the shrunk stories of some mutants, each beside the bug that it should reveal.
 *
 * Whether a story names the faulty decision is for a reader to judge. The test fails only if a mutant survives, or if its
 * shrunk plan does not fail twice in the same way.
 */

import { createHash } from 'node:crypto'
import { hunt } from '../../src/campaign/hunt.ts'
import { investigate } from '../../src/campaign/investigate.ts'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { mutants } from '../../src/sim/mutants/table.ts'
import { storyLines } from '../../src/sim/report/story.ts'
import { count, endWhenInterrupted, print, program, seed } from '../runner/program.ts'

const SEEDS_MAX = 200

const options = program('stories', 'Prints the shrunk stories of some mutants.')
  .option('--sample <seed>', 'the seed that draws the mutants', seed, 1)
  .option('--mutants <count>', 'how many mutants to draw', count, 10)
  .option('--events <count>', 'the budget for shrinking each plan', count, 1_000_000)
  .parse()
  .opts<{ sample: number; mutants: number; events: number }>()
endWhenInterrupted()

const rankOf = (name: string) => createHash('sha256').update(`${options.sample} ${name}`).digest('hex')
const drawn = mutants.toSorted((a, b) => (rankOf(a.name) < rankOf(b.name) ? -1 : 1)).slice(0, options.mutants)
const simulator = realSimulator()
for (const { name, story, topology } of drawn) {
  print(`\n${name}: ${story}`)
  const { caught } = await hunt({ mutant: name, from: 1, seeds: SEEDS_MAX, topology, shrinks: false }, simulator)
  if (caught === undefined) {
    print(`It was not caught by ${SEEDS_MAX} seeds.`)
    process.exitCode = 1
    continue
  }
  const { plan, violation } = caught.investigation
  const shrunk = await investigate(plan, violation, simulator, { eventsMax: options.events })
  const lines = storyLines({ ...shrunk, seed: caught.seed, command: '' })
  // The last line says how to replay the plan, which is not saved.
  print(lines.slice(0, -1).join('\n'))
  if (shrunk.reproduced < 2) process.exitCode = 1
}
