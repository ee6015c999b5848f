/**
 * Damages one file on each of one to three real brokers, kills and starts them in a random order, and checks that the damage spreads
 * no further.
 *
 * Each trial copies the files of a stopped cluster. A reader runs during the kills, some of which interrupt starts and repairs. Then each
 * damaged broker becomes the leader wherever it is in sync, and clients that do not verify checksums read. A control trial without damage
 * comes first for each way of stopping. Takes about half an hour.
 *
 * Fails if an acknowledged record loses its last intact copy or leaves the log of an undamaged broker, if a client gets a wrong result
 * or waits without an error, or if a bug ends a broker. Refused starts and clusters that do not heal by themselves are only counted. So is
 * the one truncation that Kafka's guarantee allows (`damage/unflushed-loss.ts`), but those records must stay in some file too.
 *
 * A seed fixes the damages and the order of the kills and starts, but the brokers' own files differ a little in each preparation. So
 * the prepared files are kept after a failure, and the command that repeats it names them.
 */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { InvalidArgumentError } from 'commander'
import { words } from '../../src/cli/option-values.ts'
import { freePorts } from '../../src/cluster/brokers/prepare-quorum.ts'
import { count, endWhenInterrupted, print, program, seed } from '../runner/program.ts'
import { DAMAGE_KINDS, type DamageKind } from './damage/damages.ts'
import { HOST, IDS } from './damage/nodes.ts'
import { type Prepared, prepare, STOPS, type Stop } from './damage/prepare.ts'
import { describeTrial, failuresOf, type Result, remarksOf, summaryOf } from './damage/report.ts'
import { chooseTrial, runTrial } from './damage/trial.ts'
import { HEALTHY_MS } from './damage/workload.ts'
import { Dice } from './hostile/dice.ts'

interface Options {
  readonly trials: number
  readonly seed: number
  readonly only?: number
  readonly damages: readonly DamageKind[]
  readonly nodes: readonly string[]
  readonly stops: readonly Stop[]
  readonly patience: number
  readonly data?: string
}

const ALL_STOPS = Object.keys(STOPS) as readonly Stop[]
/** Only damage on all three nodes leaves no complete replica, so it is drawn most. */
const NODE_COUNTS: readonly string[] = ['1', '2', '3', '3']
const command = program(
  'damage',
  'Damages files of three brokers, kills and starts them, and checks that the damage spreads no further.',
)
  .option('--trials <n>', 'number of trials', count, 200)
  .option('--seed <n>', 'seed of the damages and of the orders of kills and starts', seed, 1)
  .option('--only <n>', "run only this trial, print the nodes' log lines, and keep its files", count)
  .option('--damages <kinds>', 'kinds of damage, separated by commas', someOf(DAMAGE_KINDS), DAMAGE_KINDS)
  .option(
    '--nodes <counts>',
    'numbers of damaged nodes to draw from, separated by commas',
    someOf(IDS.map(String)),
    NODE_COUNTS,
  )
  .option('--stops <kinds>', 'ways of stopping before the damage, separated by commas', someOf(ALL_STOPS), ALL_STOPS)
  .option('--patience <ms>', 'how long a trial waits for the cluster to settle; longer on a busy machine', count, 3000)
  .option('--data <dir>', 'keep the prepared files here, and use those of an earlier run')
const options = command.parse().opts<Options>()

endWhenInterrupted()
const scratch = mkdtempSync(join(tmpdir(), 'samsa-damage-'))
const folder = join(scratch, 'trial')
const data = options.data ?? join(scratch, 'data')
const results: Result[] = []
const failed = (): Result[] => results.filter(({ outcome }) => failuresOf(outcome).length > 0)
process.on('exit', () => {
  if (options.only !== undefined) return
  const isDataNeeded = options.data === undefined && failed().length > 0
  rmSync(isDataNeeded ? folder : scratch, { recursive: true, force: true, maxRetries: 5 })
})

const ports = await portsOf(data)
const prepared = new Map<Stop, Prepared>()
const spent = { wallMs: 0, cpuMs: 0 }
for (let number = options.only ?? 1; number <= (options.only ?? options.trials); number++) await runNumber(number)

print(`\n${summaryOf(results)}`)
for (const { number, trial, outcome } of failed()) {
  print(`trial ${number}: ${describeTrial(trial)}`)
  for (const line of [...failuresOf(outcome), commandFor(number)]) print(`    ${line}`)
}
if (options.only !== undefined) print(`The files after the trial are in ${folder}`)
const seconds = (ms: number): string => (ms / 1000 / results.length).toFixed(2)
print(
  `${failed().length} of ${results.length} trials failed; each took ${seconds(spent.wallMs)} s, and ${seconds(spent.cpuMs)} s of CPU time`,
)
process.exitCode = failed().length === 0 ? 0 : 1

async function runNumber(number: number): Promise<void> {
  const dice = new Dice(options.seed, number)
  const trial = chooseTrial(
    await preparedFor(dice.oneOf(options.stops)),
    Number(dice.oneOf(options.nodes)),
    options.damages,
    dice,
  )
  print(`trial ${number}: ${describeTrial(trial)}`)
  const beganMs = performance.now()
  const cpu = process.cpuUsage()
  const onLine = (line: string): void => {
    if (options.only !== undefined) print(`${(performance.now() - beganMs).toFixed(0).padStart(6)} ms  ${line}`)
  }
  const outcome = await runTrial(trial, { folder, patienceMs: options.patience, onLine })
  const { user, system } = process.cpuUsage(cpu)
  spent.cpuMs += (user + system) / 1000
  spent.wallMs += performance.now() - beganMs
  for (const line of [...failuresOf(outcome), ...remarksOf(outcome)]) print(`    ${line}`)
  results.push({ number, trial, outcome })
}

async function preparedFor(stop: Stop): Promise<Prepared> {
  if (!prepared.has(stop)) {
    prepared.set(stop, await prepare(data, stop, ports))
    if (options.only === undefined) await runControl(prepared.get(stop)!)
  }
  return prepared.get(stop)!
}

/** Without damage everything must be readable. Otherwise the trials could pass only because nothing was read. */
async function runControl(files: Prepared): Promise<void> {
  const trial = chooseTrial(files, 0, [], new Dice(options.seed, 0))
  print(`control: ${describeTrial(trial)}`)
  const outcome = await runTrial(trial, { folder, patienceMs: HEALTHY_MS, onLine: () => undefined })
  const problems = [...failuresOf(outcome), ...remarksOf(outcome)]
  if (problems.length > 0) throw new Error(`the trial without damage failed:\n${problems.join('\n')}`)
}

/** The prepared metadata has the brokers' ports, so a later run needs the same ones. @throws if one is in use */
async function portsOf(directory: string): Promise<readonly number[]> {
  const path = join(directory, 'ports.json')
  mkdirSync(directory, { recursive: true })
  if (!existsSync(path)) {
    if (readdirSync(directory).length > 0)
      command.error(`${directory} has other files. Give --data an empty directory.`)
    writeFileSync(path, JSON.stringify(await freePorts(HOST, 2 * IDS.length)))
  }
  const stored = JSON.parse(readFileSync(path, 'utf8')) as number[]
  for (const port of stored) await freePorts(HOST, 1, port)
  return stored
}

function commandFor(number: number): string {
  const changed = (['damages', 'nodes', 'stops', 'patience'] as const)
    .filter((name) => command.getOptionValueSource(name) === 'cli')
    .map((name) => ` --${name} ${options[name]}`)
  return `${command.name()} --seed ${options.seed} --only ${number}${changed.join('')} --data ${data}`
}

function someOf<T extends string>(all: readonly T[]): (text: string) => readonly T[] {
  return (text) => {
    const chosen = words(text) as readonly T[]
    if (chosen.every((word) => all.includes(word))) return chosen
    throw new InvalidArgumentError(`It takes a list of ${all.join(', ')}.`)
  }
}
