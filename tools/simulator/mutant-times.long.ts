/**
 * Counts the mutants that the first default seeds catch, and measures the CPU time until each is caught.
 *
 * The verdict depends only on the count, so it is the same on every machine. The time includes the threads of the compiler
 * and the garbage collector, but not loading or shrinking. With `--against`, each commit has one process, and the two
 * take turns, so that the machine's load affects both alike. A sum with survivors is a lower bound.
 */

import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { Option } from 'commander'
import { mutants } from '../../src/sim/mutants/table.ts'
import { count, endWhenInterrupted, print, program, seed, skip } from '../runner/program.ts'

interface Options {
  readonly against?: string
  readonly plans: 'default' | 'own'
  readonly from: number
  readonly seeds: number
  readonly seconds?: number
}

interface Search {
  readonly seeds: number
  readonly seconds: number
  /** Absent if the mutant survived. */
  readonly invariant?: string
}

/** The test fails if this many default seeds catch a smaller share of all mutants. */
const SEEDS = 16
const PERCENT_MIN = 75

const root = fileURLToPath(new URL('../..', import.meta.url))
const searcher = fileURLToPath(new URL('./mutant-times/time-to-catch.mjs', import.meta.url))

const command = program('mutant-times', 'Counts the mutants that the first seeds catch, and measures the CPU time.')
  .argument('[pattern]', 'a regular expression for the names of the mutants (default: all)')
  .option('--against <commit>', 'compare the times with those of this commit')
  .option('--from <seed>', 'the first seed; those above 100 are outside the corpus', seed, 1)
  .option('--seeds <count>', 'the seeds after which a search is given up', count, SEEDS)
  .option('--seconds <count>', 'the CPU time after which a search is given up (default: none)', count)
  .addOption(
    new Option('--plans <which>', "the plans of the correct broker, or of each mutant's own topology")
      .choices(['default', 'own'])
      .default('default'),
  )
  .parse()
const { against, plans, from, seeds, seconds } = command.opts<Options>()
const [pattern = '.'] = command.args
const names = mutants.map(({ name }) => name).filter((name) => new RegExp(pattern).test(name))
if (names.length === 0) command.error(`No mutant matches "${pattern}".`)

endWhenInterrupted()
const width = Math.max(...names.map((name) => name.length))
print(`CPU time until the first catch, with ${plans} plans from seed ${from}, on Node ${process.version}`)
const results = against === undefined ? await searchAll() : await compareWith(against)
const percent = (100 * results.filter(isCaught).length) / results.length
print(`\nThis commit: ${total(results).text} (${percent.toFixed(1)} % of ${results.length} mutants).`)
if (results.length < mutants.length || plans !== 'default' || from !== 1 || seeds !== SEEDS || seconds !== undefined) {
  print('With this pattern or these options there is no limit, so nothing was judged.')
} else if (percent < PERCENT_MIN) {
  print(
    `Seeds 1 to ${SEEDS} must catch at least ${PERCENT_MIN} %. After a change of the generators, choose the corpus again.`,
  )
  process.exitCode = 1
}

async function searchAll(): Promise<readonly Search[]> {
  const current = searcherIn(root)
  const found: Search[] = []
  for (const name of names) {
    const search = (await current.search(name))!
    print(`${name.padEnd(width)}  ${cell(search)}  ${search.invariant ?? ''}`)
    found.push(search)
  }
  current.close()
  return found
}

async function compareWith(commit: string): Promise<readonly Search[]> {
  const other = searcherIn(built(commit))
  const current = searcherIn(root)
  print(`${''.padEnd(width)}  ${commit.padEnd(26)}  this commit`)
  const found: Search[] = []
  const common: { readonly earlier: Search; readonly now: Search }[] = []
  for (const name of names) {
    const earlier = await other.search(name)
    const now = (await current.search(name))!
    print(`${name.padEnd(width)}  ${cell(earlier)}  ${cell(now)}  ${now.invariant ?? ''}`)
    found.push(now)
    if (earlier !== null) common.push({ earlier, now })
  }
  other.close()
  current.close()
  if (common.length === 0) command.error(`${commit} has no mutant that matches "${pattern}".`)
  const before = total(common.map(({ earlier }) => earlier))
  const after = total(common.map(({ now }) => now))
  print(`\nOf the ${common.length} mutants that both commits have:`)
  print(`  ${commit}: ${before.text}`)
  print(`  this commit: ${after.text}`)
  print(`  time, this commit / ${commit}: ${(after.seconds / before.seconds).toFixed(2)}`)
  return found
}

/** Compiles a commit into a temporary folder, with the packages of this one. */
function built(commit: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-earlier-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const archive = join(folder, 'commit.tar')
  const { status } = spawnSync('git', ['archive', '--output', archive, '--end-of-options', commit], { cwd: root })
  if (status !== 0) skip(`This clone does not have the commit ${commit}; if it is shallow, run git fetch --unshallow.`)
  execFileSync('tar', ['-xf', archive], { cwd: folder })
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  const tsc = ['node_modules/typescript/bin/tsc', '-p', 'tsconfig.build.json', '--noCheck', '--declaration', 'false']
  execFileSync(process.execPath, tsc, { cwd: folder, stdio: 'inherit' })
  return folder
}

/** Starts a process that searches with the build in this folder. A search gives null for a mutant that the build does not have. */
function searcherIn(folder: string) {
  const args = [searcher, folder, plans, `${from}`, `${seeds}`, `${seconds ?? Infinity}`]
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  process.once('exit', () => child.kill())
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return {
    async search(name: string): Promise<Search | null> {
      child.stdin.write(`${name}\n`)
      const { done, value } = await lines.next()
      if (done) throw new Error(`The search for ${name} ended without a result.`)
      return JSON.parse(value)
    },
    close: () => void child.stdin.end(),
  }
}

function isCaught({ invariant }: Search): boolean {
  return invariant !== undefined
}

function cell(search: Search | null): string {
  if (search === null) return 'no such mutant'.padEnd(26)
  const effort = `${search.seconds.toFixed(1).padStart(5)} s ${`${search.seeds}`.padStart(4)} seeds`
  return `${effort} ${isCaught(search) ? '' : 'MISSED'}`.padEnd(26)
}

function total(all: readonly Search[]): { readonly seconds: number; readonly text: string } {
  const sum = all.reduce((time, search) => time + search.seconds, 0)
  const caught = all.filter(isCaught).length
  return { seconds: sum, text: `${caught} caught, ${caught < all.length ? 'at least ' : ''}${sum.toFixed(1)} s in all` }
}
