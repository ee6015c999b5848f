/** `npm run test:properties`: runs the selected properties in turns. The exit code is 1 after a violation, and 2 for wrong options. */

import { randomInt } from 'node:crypto'
import { Command, Option } from 'commander'
import { tuneEngineForRuns } from '../../src/campaign/engine-flags.ts'
import { integerIn, secondsUpTo } from '../../src/cli/option-values.ts'
import { guarantees } from '../../src/properties/harness/property.ts'
import { commandOf, failureOf, summaryOf } from '../../src/properties/harness/report.ts'
import { selectedBy } from '../../src/properties/harness/selection.ts'
import { Trial } from '../../src/properties/harness/trial.ts'
import { nextInTurn } from '../../src/properties/harness/turns.ts'
import { startWatchdog } from '../../src/properties/harness/watchdog.ts'
import { counted } from '../../src/render/figures.ts'
import type { Mutant } from '../../src/sim/mutants/mutant.ts'
import { mutantNamed } from '../../src/sim/mutants/table.ts'
import { print, refuseOptionsTakenByNpm } from '../runner/program.ts'
import { candidatesFor } from './candidates.ts'

/** A case takes milliseconds. */
const CASE_SECONDS_MAX = 20

const command = new Command('npm run test:properties --')
  .description('Checks the stateful parts of the broker and the client against models.')
  .argument('[selection...]', `guarantees (${guarantees.join(', ')}), parts or properties (default: all)`)
  .option('--time <seconds>', 'the CPU time that the properties share', secondsUpTo(1e6), 30)
  .addOption(
    new Option('--rounds <count>', 'run this many rounds of each property')
      .argParser(integerIn(1, 1e9))
      .conflicts('time'),
  )
  .option('--seed <number>', 'the seed of the first round (default: a fresh one)', integerIn(0, 2 ** 32))
  .option('--mutant <names...>', 'plant each of these known bugs in turn, and stop at its first violation')
  .option('--no-shrink', 'print only the violation and the command that repeats it')
  .option('--list', 'print the properties, with their guarantees and parts')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .action(refuseOptionsTakenByNpm)
  .parse()
const options = command.opts<{
  time: number
  rounds?: number
  seed?: number
  mutant?: string[]
  shrink: boolean
  list?: true
}>()

tuneEngineForRuns()
const all = await candidatesFor(command.args)
const unknown = command.args.find((word) => selectedBy(word, all).length === 0)
if (unknown !== undefined) command.error(`"${unknown}" is no guarantee, part or property. --list prints them.`)
const selected = command.args.length === 0 ? all : [...new Set(command.args.flatMap((word) => selectedBy(word, all)))]
const mutants = options.mutant?.map(
  (name) => mutantNamed(name) ?? command.error(`There is no mutant "${name}". "samsa mutants --list" prints them.`),
)
const seed = options.seed ?? randomInt(2 ** 31)
const watch = startWatchdog(CASE_SECONDS_MAX)

if (options.list)
  for (const each of selected)
    print(`${each.name} (${[...each.guarantees, ...each.parts].join(', ')})\n  ${each.statement}`)
else for (const mutant of mutants ?? [undefined]) await check(mutant)

async function check(mutant: Mutant | undefined): Promise<void> {
  const budget = options.rounds === undefined ? `${options.time} CPU s` : `${counted(options.rounds, 'round')} each`
  print(`Seed ${seed}, ${budget}${mutant ? `, mutant ${mutant.name}` : ''}`)
  const trials = selected.map((property) => new Trial(property, { seed, mutant, shrinks: options.shrink }))
  await runInTurns(trials)
  const failed = trials.filter(({ failure }) => failure !== undefined)
  for (const trial of mutant && failed.length > 0 ? failed : trials) print(summaryOf(trial))
  if (mutant && failed[0])
    print(`${failed[0].property.name} has caught ${mutant.name} after ${secondsOf(trials).toFixed(1)} CPU s in all.`)
  for (const trial of failed) print(`\n${failureOf(trial)}`)
  if (failed.length > 0) process.exitCode = 1
  else if (mutant) print(`No property has caught ${mutant.name}. Give them more time, or select those of its part.`)
}

/** Each property gets at least one round. */
async function runInTurns(trials: readonly Trial[]): Promise<void> {
  const hasTime = () => secondsOf(trials) < options.time
  const isOpen = ({ failure, rounds }: Trial) => !failure && rounds < (options.rounds ?? (hasTime() ? Infinity : 1))
  while (trials.some(isOpen)) {
    const trial = nextInTurn(trials.filter(isOpen))
    const repeat = commandOf(trial, seed + trial.rounds)
    watch({ lastWords: `FAILED: a case has not ended in ${CASE_SECONDS_MAX} CPU s.\nRepeat it: ${repeat}\n` })
    await trial.runRound()
    if (trial.failure && trial.options.mutant) return
  }
}

function secondsOf(trials: readonly Trial[]): number {
  return trials.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0)
}
