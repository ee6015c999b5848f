/** `npm run test:properties`: runs the selected properties in turns. The exit code is 1 after a violation, and 2 for wrong options. */

import { randomInt } from 'node:crypto'
import { Command, Option } from 'commander'
import { tuneEngineForRuns } from '../../src/campaign/engine-flags.ts'
import { integerIn } from '../../src/cli/option-values.ts'
import { mutantNamed } from '../../src/sim/mutants/table.ts'
import { allProperties, selectedBy } from './harness/catalog.ts'
import { guarantees } from './harness/property.ts'
import { failureOf, summaryOf } from './harness/report.ts'
import { Trial } from './harness/trial.ts'

const command = new Command('npm run test:properties --')
  .description('Checks the stateful parts of the broker and the client against models.')
  .argument('[selection...]', `guarantees (${guarantees.join(', ')}), parts or properties (default: all)`)
  .option('--time <seconds>', 'the CPU time that the properties share', integerIn(1, 1e6), 30)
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
  .parse()
const options = command.opts<{
  time: number
  rounds?: number
  seed?: number
  mutant?: string[]
  shrink: boolean
  list?: true
}>()
const print = (line: string) => process.stdout.write(`${line}\n`)

tuneEngineForRuns()
const all = await allProperties()
const unknown = command.args.find((word) => selectedBy(word, all).length === 0)
if (unknown !== undefined) command.error(`"${unknown}" is no guarantee, part or property. --list prints them.`)
const selected = command.args.length === 0 ? all : [...new Set(command.args.flatMap((word) => selectedBy(word, all)))]
const mutants = options.mutant?.map(
  (name) => mutantNamed(name) ?? command.error(`There is no mutant "${name}". "samsa mutants --list" prints them.`),
)
const seed = options.seed ?? randomInt(2 ** 31)
for (const mutant of mutants ?? [undefined]) {
  print(`Seed ${seed}${mutant ? `, mutant ${mutant.name}` : ''}`)
  const trials = selected.map((property) => new Trial(property, { seed, mutant, shrinks: options.shrink }))
  for (;;) {
    const isLate = trials.reduce((sum, trial) => sum + trial.cpuSeconds, 0) >= options.time
    const open = trials.filter(
      ({ failure, rounds }) => !failure && rounds < (options.rounds ?? (isLate ? 1 : Infinity)),
    )
    if (open.length === 0 || (mutant && trials.some(({ failure }) => failure))) break
    await open.sort((a, b) => a.cpuSeconds - b.cpuSeconds)[0]!.runRound()
  }
  for (const trial of trials) if (trial.cases > 0) print(mutant ? summaryOf(trial).split(';')[0]! : summaryOf(trial))
  for (const trial of trials.filter(({ failure }) => failure)) {
    if (!options.shrink) trial.failure = { ...trial.failure!, story: [] }
    print(`\n${failureOf(trial)}`)
    process.exitCode = 1
  }
}
