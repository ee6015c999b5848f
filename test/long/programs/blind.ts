/**
 * Plants random small bugs in the broker, and measures how many of them the default seeds catch.
 *
 * It fails if the first seeds catch less than 60 % of the changes that are not labelled as equivalent. The report counts the catches
 * within a CPU time, which depend on the machine. `blind/changes.ts` describes the changes, `blind/measurement.ts` the method, and
 * `blind/report.ts` the labels in `blind/labels.json`.
 */

import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { copyBuild, FOLDERS, measuredSources, ROOT } from '../blind/build.ts'
import { planted, sampleOf, sitesIn } from '../blind/changes.ts'
import { isOpen, type Measurement, measureNextSeed, UNCHANGED_SECONDS_MAX } from '../blind/measurement.ts'
import { type Labels, reportOf } from '../blind/report.ts'
import { type SeedRun, SeedRunner } from '../blind/seed-runner.ts'
import { count, endWhenInterrupted, print, program, seed } from './program.ts'

/** Well below what the seeds catch, because samples differ by some points. */
const PERCENT_MIN = 60

const command = program('blind', 'Plants random small bugs, and measures how many the default seeds catch.')
  .option('--sample <seed>', 'the seed that draws the changes', seed, 1)
  .option('--changes <count>', 'how many changes to draw', count, 240)
  .option('--folders <names...>', 'plant the changes in these folders of src', FOLDERS)
  .option('--seconds <count>', 'the CPU time within which a change must be caught', count, 60)
  .option('--seeds <count>', 'the seeds whose catches decide the verdict', count, 30)
  .option('--attempts <count>', 'give up a change that has altered this many runs (default: never)', count)
  .option('--together <count>', 'let this many survivors share a run that they alter', count, 1)
  .option('--jobs <count>', 'how many processes run the changes', count, 1)
  .option('--out <folder>', 'where to keep the builds and results.json', 'reports/blind')
  .option('--resume', 'continue the measurement in that folder, on its builds, or report it again')
  .parse()
const options = command.opts<{
  sample: number
  changes: number
  folders: string[]
  seconds: number
  seeds: number
  attempts?: number
  together: number
  jobs: number
  out: string
  resume?: true
}>()
endWhenInterrupted()

const results = join(options.out, 'results.json')
const normalBuild = resolve(options.out, 'normal')
const plantedBuild = resolve(options.out, 'planted')

function prepare(): Measurement {
  const missing = options.folders.find((folder) => !existsSync(join(ROOT, 'src', folder)))
  if (missing !== undefined)
    command.error(`There is no folder src/${missing}. Name one such as client or broker/fetch.`)
  const sources = measuredSources(options.folders)
  const sites = sources.flatMap(sitesIn)
  const sample = sampleOf(sites, options.sample, options.changes)
  const changed = sources.filter((source) => sample.some(({ path }) => path === source.path))
  copyBuild(normalBuild)
  copyBuild(
    plantedBuild,
    changed.map((source) => planted(source, sample)),
  )
  const describe = ['describe', '--always', '--dirty', '--exclude=*']
  return {
    commit: execFileSync('git', describe, { cwd: ROOT, encoding: 'utf8' }).trim(),
    sampleSeed: options.sample,
    sites: sites.length,
    ...(options.attempts === undefined ? {} : { attempts: options.attempts }),
    together: options.together,
    seeds: 0,
    seconds: 0,
    trials: sample.map(({ plant: _, ...change }) => ({ ...change, reached: 0, altered: 0, extraSeconds: 0 })),
  }
}

function save(measurement: Measurement): void {
  writeFileSync(`${results}.part`, `${JSON.stringify(measurement, null, 2)}\n`)
  renameSync(`${results}.part`, results)
}

if (options.resume && !existsSync(results))
  command.error(`There is no ${results} to resume. Leave out --resume to start.`)
const measurement: Measurement = options.resume ? JSON.parse(readFileSync(results, 'utf8')) : prepare()
save(measurement)
print(`Sample ${measurement.sampleSeed} has ${measurement.trials.length} changes. Another --sample draws other ones.`)

const isEnough = (seeds: number, seconds: number): boolean => seeds >= options.seeds && seconds >= options.seconds

/** Runs the remaining seeds one after the other, as `samsa chaos` does. A process that idles between seeds is slower. */
async function normalRuns(): Promise<ReadonlyMap<number, SeedRun | undefined>> {
  const runner = new SeedRunner(normalBuild)
  const runs = new Map<number, SeedRun | undefined>()
  for (let { seeds, seconds } = measurement; !isEnough(seeds, seconds); ) {
    const run = await runner.run({ seed: ++seeds, on: [], secondsMax: UNCHANGED_SECONDS_MAX })
    runs.set(seeds, run)
    seconds += run?.seconds ?? Infinity
  }
  await runner.close()
  return runs
}

const normal = await normalRuns()
const plantedRunner = new SeedRunner(plantedBuild, options.jobs)
const openCount = () => measurement.trials.filter((trial) => isOpen(measurement, trial)).length
while (!isEnough(measurement.seeds, measurement.seconds) && openCount() > 0) {
  await measureNextSeed(measurement, { normal: async ({ seed }) => normal.get(seed), planted: plantedRunner.run })
  save(measurement)
  print(`seed ${measurement.seeds}, ${measurement.seconds.toFixed(1)} s: ${openCount()} changes are left`)
}
await plantedRunner.close()

const labels: Labels = JSON.parse(readFileSync(new URL('../blind/labels.json', import.meta.url), 'utf8'))
print(`\n${reportOf(measurement, labels, options.seconds).lines.join('\n')}`)
const trials = measurement.trials.map(({ end, ...trial }) =>
  end && end.seed <= options.seeds ? { end, ...trial } : trial,
)
const { caughtPercent } = reportOf({ ...measurement, trials }, labels, Infinity)
print(`Seeds 1 to ${options.seeds} catch ${caughtPercent.toFixed(1)} %, and must catch ${PERCENT_MIN} %.`)
process.exitCode = caughtPercent >= PERCENT_MIN ? 0 : 1
