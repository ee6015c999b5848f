/**
 * Measures which APIs the default seeds call, and which lines of the broker's stateful folders they execute.
 *
 * It fails if a served API is never called, if two features do not meet in the first 100 seeds, if a folder is below 96 %, or if a
 * seed fails.
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { handlersOf } from '../../src/broker/handlers/table.ts'
import { requestCounter } from '../../src/sim/run/counters.ts'
import { featurePairs, pairCounter } from '../../src/sim/run/used-features.ts'
import { addSeedProcess, copyBuild, FOLDERS, folderOf, measuredSources, moduleOf } from '../blind/build.ts'
import { lineCoverage, unexecutedRanges } from '../blind/line-coverage.ts'
import { SeedRunner } from '../blind/seed-runner.ts'
import { count, endWhenInterrupted, print, program } from '../runner/program.ts'

const PERCENT_MIN = 96
const PAIRS_WITHIN_SEEDS = 100
const RUN_SECONDS_MAX = 600

const options = program('coverage', 'Measures which APIs and lines the default seeds reach.')
  .option('--seeds <count>', 'how many seeds to run', count, 1000)
  .option('--jobs <count>', 'how many processes run them', count, 1)
  .option('--out <folder>', 'where to write coverage.json', 'reports/coverage')
  .parse()
  .opts<{ seeds: number; jobs: number; out: string }>()
endWhenInterrupted()

const build = resolve(options.out, 'build')
const profiles = join(build, 'profiles')
const sources = measuredSources()
copyBuild(build, sources)
addSeedProcess(build)
mkdirSync(profiles)

const counters = new Set<string>()
const unmet = new Set(featurePairs.map(pairCounter))
const failures: string[] = []
const runner = new SeedRunner(build, options.jobs, { NODE_V8_COVERAGE: profiles })
async function runSeed(seed: number): Promise<void> {
  const run = await runner.run({ seed, on: [], secondsMax: RUN_SECONDS_MAX })
  if (run === undefined) throw new Error(`Seed ${seed} ran out of time or memory.`)
  if (run.violation !== null) {
    failures.push(`Seed ${seed} fails: ${run.violation}`)
    print(failures.at(-1)!)
  }
  for (const counter of run.counters) counters.add(counter)
  if (seed <= PAIRS_WITHIN_SEEDS) for (const counter of run.counters) unmet.delete(counter)
  if (seed % 100 === 0) print(`${seed} of ${options.seeds} seeds`)
}
await Promise.all(Array.from({ length: options.seeds }, (_, index) => runSeed(index + 1)))
await runner.close()

const scripts = readdirSync(profiles).flatMap(
  (file): Profiler.ScriptCoverage[] => JSON.parse(readFileSync(join(profiles, file), 'utf8')).result,
)
const files = sources.map((source) => {
  const { href } = pathToFileURL(moduleOf(build, source.path))
  const loaded = scripts.filter(({ url }) => url === href).map(({ functions }) => functions)
  return { path: source.path, ...lineCoverage(source, ...loaded) }
})
rmSync(build, { recursive: true })

const folders = FOLDERS.map((folder) => {
  const inFolder = files.filter(({ path }) => folderOf(path) === folder)
  const lines = inFolder.flatMap((file) => file.lines).length
  const executed = lines - inFolder.flatMap((file) => file.unexecuted).length
  return { folder, lines, executed, percent: Math.floor((1000 * executed) / lines) / 10 }
})
const served = new Set([...handlersOf('broker').values(), ...handlersOf('controller').values()].map(({ api }) => api))
const uncalled = [...served].filter((api) => !counters.has(requestCounter(api))).map(({ name }) => name)

const gaps = files.map(({ path, unexecuted, partial }) => ({ path, unexecuted, partial }))
const results = { seeds: options.seeds, failures, uncalled, folders, files: gaps }
writeFileSync(join(options.out, 'coverage.json'), `${JSON.stringify(results)}\n`)

print('Lines that were never executed:')
for (const file of files) if (file.unexecuted.length > 0) print(`  ${file.path}: ${unexecutedRanges(file)}`)
print(`\nSeeds 1 to ${options.seeds} execute these lines (at least ${PERCENT_MIN} % are required):`)
for (const { folder, lines, executed, percent } of folders) {
  print(`  ${folder.padEnd(20)} ${percent.toFixed(1).padStart(5)} %  ${executed} of ${lines}`)
}
print(`They call ${served.size - uncalled.length} of ${served.size} served APIs.`)
if (uncalled.length > 0) print(`Never called: ${uncalled.join(', ')}`)
for (const counter of unmet) print(`Seeds 1 to ${Math.min(options.seeds, PAIRS_WITHIN_SEEDS)} have no ${counter}.`)
for (const failure of failures) print(failure)
const isEnough = uncalled.length + unmet.size === 0 && folders.every(({ percent }) => percent >= PERCENT_MIN)
process.exitCode = isEnough && failures.length === 0 ? 0 : 1
