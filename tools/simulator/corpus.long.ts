/**
 * Checks that the corpus reaches more code than other seeds of the same cost, or chooses a new corpus.
 *
 * It fails if a seed fails, or if the corpus has lost its advantage. The seeds are chosen by coverage alone; no mutant is run.
 * docs/internals/decisions/0025-seed-corpus.md gives the reasons.
 */

import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { tuneEngineForRuns } from '../../src/campaign/engine-flags.ts'
import { corpus } from '../../src/sim/swarm/corpus.ts'
import { drawnPlan } from '../../src/sim/swarm/default-plan.ts'
import { themeOf } from '../../src/sim/swarm/themes.ts'
import { ROOT } from '../blind/build.ts'
import { count, endWhenInterrupted, print, program } from '../runner/program.ts'
import { ProbedBuild, type ProbedRun, writeProbedBuild } from './corpus/probed-build.ts'
import { reachedBy, selected, totalCostOf, withinBudget } from './corpus/selection.ts'

const CORPUS_FILE = join(ROOT, 'src/sim/swarm/corpus.ts')
/** Campaigns rarely get this far, so they do not run a plan twice. */
const FIRST_CANDIDATE = 1_000_001
/** The comparison is made at the cost of this many seeds of the corpus. */
const PREFIXES = [10, 30, corpus.length]

const command = program('corpus', 'Compares the corpus with other seeds, or chooses a new one.')
  .option('--write', 'choose a new corpus from the candidates')
  .option('--candidates <count>', 'how many other seeds to run (default: 200, or 2000 with --write)', count)
  .option('--jobs <count>', 'how many threads run them', count, 1)
  .option('--out <folder>', 'where to keep the build and unreached.txt', 'reports/corpus')
  .option('--resume', 'keep the build in that folder, and the results of its runs')
  .parse()
const options = command.opts<{ write?: true; candidates?: number; jobs: number; out: string; resume?: true }>()
const { candidates: candidateCount = options.write ? 2000 : 200 } = options
if (candidateCount < corpus.length)
  command.error(`--candidates must be at least ${corpus.length}, the size of the corpus.`)
endWhenInterrupted()
tuneEngineForRuns()

const folder = resolve(options.out, 'build')
if (!options.resume) writeProbedBuild(folder)
else if (!existsSync(folder)) command.error(`There is no ${folder} to resume. Leave out --resume to start.`)
const build = new ProbedBuild(folder, options.jobs)

async function runSeed(seed: number): Promise<ProbedRun> {
  const run = await build.run(seed)
  if (seed % 100 === 0) print(`seed ${seed}`)
  if (run.violation === null) return run
  print(`Seed ${seed} fails: ${run.violation}`)
  process.exitCode = 1
  return run
}

function kindOf({ seed }: ProbedRun): unknown {
  const { services, nodes } = drawnPlan(seed)
  if (services !== undefined) return 'services'
  return nodes.length === 1 ? 'single' : (themeOf(seed) ?? 'cluster')
}

function writeCorpus(runs: readonly ProbedRun[]): void {
  const list = `= [${runs.map(({ seed }) => seed).join(', ')}]`
  writeFileSync(CORPUS_FILE, readFileSync(CORPUS_FILE, 'utf8').replace(/= \[[^\]]*\]/, list))
  execFileSync('npx', ['--no-install', 'biome', 'format', '--write', CORPUS_FILE], { cwd: ROOT })
  print(`Wrote ${CORPUS_FILE}. Build again, and run node docs/images/render-terminal.mjs.`)
}

const candidates = await Promise.all(Array.from({ length: candidateCount }, (_, at) => runSeed(FIRST_CANDIDATE + at)))
const chosen = options.write ? selected(candidates, corpus.length, kindOf) : await Promise.all(corpus.map(runSeed))
await build.close()
// A run that fails ends early, so it would look cheaper than it is.
if (options.write && process.exitCode) print('The corpus is unchanged. Fix the failures, and choose it again.')
else if (options.write) writeCorpus(chosen)

const reached = reachedBy([...chosen, ...candidates])
const unreached = join(options.out, 'unreached.txt')
writeFileSync(unreached, build.counters.filter((_, at) => !reached.has(at)).join('\n'))
print(`All seeds together hit ${reached.size} of ${build.counters.length} counters. ${unreached} lists the others.`)
for (const length of PREFIXES) {
  const first = chosen.slice(0, length)
  const others = withinBudget(candidates, totalCostOf(first))
  const missed = reached.size - reachedBy(first).size
  const missedByOthers = reached.size - reachedBy(others).size
  print(
    `Seeds 1 to ${length} miss ${missed} of them; ${others.length} other seeds of the same cost miss ${missedByOthers}.`,
  )
  if (missed < missedByOthers) continue
  print('The corpus is out of date. Choose a new one with --write.')
  process.exitCode = 1
}
