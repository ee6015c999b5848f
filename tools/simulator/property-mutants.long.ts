/**
 * Measures how soon the property suites catch the broker's mutants.
 *
 * Each mutant gets `npm run test:properties` for the parts whose rules it replaces. That depends on the machine's speed, so the program
 * reports a figure and no verdict. The suites' own tests hold the mutants that a fixed number of rounds must catch.
 */

import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { correctRules, type Rules } from '../../src/broker/rules.ts'
import { selectedBy } from '../../src/properties/harness/selection.ts'
import { properties } from '../../src/properties/table.ts'
import type { Mutant } from '../../src/sim/mutants/mutant.ts'
import { allRules } from '../../src/sim/mutants/rules.ts'
import { mutants } from '../../src/sim/mutants/table.ts'
import { count, median, print, program, seed } from '../runner/program.ts'

const TOOL = fileURLToPath(new URL('../properties/main.ts', import.meta.url))

/** The other rules are named after their folder in `src/broker`. */
const folders: Partial<Record<keyof Rules, string>> = {
  offsets: 'groups/offsets',
  shareGroups: 'groups/share',
  shareState: 'share-state',
  snapshots: 'quorum/snapshots',
  verification: 'transactions/verification',
}

const options = program('property-mutants', "Measures how soon the property suites catch the broker's mutants.")
  .option('--seconds <seconds>', 'the CPU time that the suites of a part share for each mutant', count, 5)
  .option('--seed <number>', 'the seed of the first round', seed, randomInt(2 ** 31))
  .parse()
  .opts<{ seconds: number; seed: number }>()

const byParts = new Map<string, string[]>()
for (const mutant of mutants) {
  const parts = partsOf(mutant).join(' ')
  if (parts !== '') byParts.set(parts, [...(byParts.get(parts) ?? []), mutant.name])
}

const times = [...byParts].flatMap(([parts, names]) => secondsToCatch(parts.split(' '), names))
const caught = times.filter((seconds) => seconds <= options.seconds)
print(`Seed ${options.seed}: ${caught.length} of ${times.length} mutants were caught within ${options.seconds} CPU s.`)
print(`The median is ${median(times)} s. ${mutants.length - times.length} others are in no broker part with a suite.`)

/** Only the parts that have a suite. */
function partsOf(mutant: Mutant): string[] {
  const rules = mutant.replace(allRules)
  return (Object.keys(correctRules) as (keyof Rules)[])
    .filter((key) => rules[key] !== correctRules[key])
    .map((key) => `broker/${folders[key] ?? key}`)
    .filter((part) => selectedBy(part, properties).length > 0)
}

/** A mutant that is not caught takes infinitely long. */
function secondsToCatch(parts: readonly string[], names: readonly string[]): number[] {
  const flags = ['--time', `${options.seconds}`, '--seed', `${options.seed}`, '--no-shrink', '--mutant', ...names]
  const { stdout, stderr } = spawnSync(process.execPath, ['--import', 'tsx', TOOL, ...parts, ...flags], {
    encoding: 'utf8',
  })
  return names.map((name) => {
    const found = new RegExp(`^(\\S+) has caught ${name} after ([\\d.]+) CPU s`, 'm').exec(stdout)
    if (found === null && !stdout.includes(`No property has caught ${name}.`))
      throw new Error(`The suites ended without a result for ${name}:\n${stdout}${stderr}`)
    print(`${name}: ${found === null ? `MISSED in ${parts.join(', ')}` : `${found[2]} s, by ${found[1]}`}`)
    return found === null ? Infinity : Number(found[2])
  })
}
