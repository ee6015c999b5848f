/**
 * Measures how soon the property suites catch the broker's mutants.
 *
 * Each mutant gets `samsa properties` for the parts whose rules it replaces. That depends on the machine's speed, so the program
 * reports a figure and no verdict. The suites' own tests hold the mutants that a fixed number of rounds must catch.
 */

import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { correctRules, type Rules } from '../../src/broker/rules.ts'
import { selectedBy } from '../../src/properties/harness/selection.ts'
import { properties } from '../../src/properties/table.ts'
import type { Mutant } from '../../src/sim/mutants/mutant.ts'
import { rulesWith } from '../../src/sim/mutants/mutant.ts'
import { mutants } from '../../src/sim/mutants/table.ts'
import { count, median, print, program, seed } from '../runner/program.ts'

const SAMSA = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))

/** An entry of `properties` in the command's JSON. */
interface PropertyJson {
  readonly name: string
  readonly busyMs: number
  readonly failure: { readonly isOfMutant: boolean } | null
}

/** The other rules are named after their folder in `src/broker`. */
const folders: Partial<Record<keyof Rules, string>> = {
  offsets: 'groups/offsets',
  shareGroups: 'groups/share',
  shareState: 'share-state',
  snapshots: 'quorum/snapshots',
  verification: 'transactions/verification',
}

const options = program('property-mutants', "Measures how soon the property suites catch the broker's mutants.")
  .option('--seconds <seconds>', 'the time that the suites of a part share for each mutant', count, 5)
  .option('--seed <number>', 'the seed of the first round', seed, randomInt(2 ** 31))
  .parse()
  .opts<{ seconds: number; seed: number }>()

const times = mutants.flatMap((mutant) => {
  const parts = partsOf(mutant)
  return parts.length === 0 ? [] : secondsToCatch(mutant.name, parts)
})
const caught = times.filter((seconds) => seconds <= options.seconds)
print(`Seed ${options.seed}: ${caught.length} of ${times.length} mutants were caught within ${options.seconds} s.`)
print(`The median is ${median(times)} s. ${mutants.length - times.length} others are in no broker part with a suite.`)

/** Only the parts that have a suite. */
function partsOf(mutant: Mutant): string[] {
  const rules = rulesWith(mutant)
  return (Object.keys(correctRules) as (keyof Rules)[])
    .filter((key) => rules[key] !== correctRules[key])
    .map((key) => `broker/${folders[key] ?? key}`)
    .filter((part) => selectedBy(part, properties).length > 0)
}

/** A mutant that is not caught takes infinitely long. */
function secondsToCatch(mutant: string, parts: readonly string[]): number {
  const results = search([...parts, '--mutant', mutant, '--time', `${options.seconds}`, '--seed', `${options.seed}`])
  const catcher = results.find(({ failure }) => failure?.isOfMutant)
  const seconds = results.reduce((sum, { busyMs }) => sum + busyMs, 0) / 1000
  print(`${mutant}: ${catcher ? `${seconds.toFixed(1)} s, by ${catcher.name}` : `MISSED in ${parts.join(', ')}`}`)
  return catcher ? seconds : Infinity
}

function search(args: readonly string[]): readonly PropertyJson[] {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-property-mutants-'))
  const flags = ['--jobs', '1', '--no-shrink', '--report', folder]
  try {
    spawnSync(process.execPath, [SAMSA, 'properties', ...args, ...flags], { stdio: ['ignore', 'ignore', 'inherit'] })
    return JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')).properties
  } finally {
    rmSync(folder, { recursive: true })
  }
}
