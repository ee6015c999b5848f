/**
 * Measures the CPU time until each mutant is caught, side by side with an earlier commit.
 *
 * Each search runs in a new process. The two commits take turns, so that the machine's load affects both alike. The time
 * includes the threads of the compiler and the garbage collector, but not loading or shrinking. A mutant that is not
 * caught counts with the time limit, so a sum with survivors is a lower bound. The test fails if this commit needs
 * more than 30 s for a mutant.
 */

import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Option } from 'commander'
import { mutantNamed, mutants } from '../../../src/sim/mutants/table.ts'
import { count, endWhenInterrupted, print, program, skip } from './program.ts'

interface Options {
  readonly against: string
  readonly plans: 'default' | 'own'
  readonly seconds: number
}

interface Search {
  readonly seeds: number
  readonly seconds: number
  /** Absent if the mutant survived. */
  readonly invariant?: string
}

const REQUIRED_SECONDS = 30

const root = fileURLToPath(new URL('../../..', import.meta.url))
const searcher = fileURLToPath(new URL('../mutant-times/time-to-catch.mjs', import.meta.url))

const command = program('mutant-times', 'Measures the CPU time until each mutant is caught.')
  .argument('[pattern]', 'a regular expression for the names of the mutants (default: all)')
  .option('--against <commit>', 'the commit to compare with', '265845d')
  .option('--seconds <n>', 'the CPU time after which a search is given up', count, 90)
  .addOption(
    new Option('--plans <which>', "the plans of the correct broker, or of each mutant's own topology")
      .choices(['default', 'own'])
      .default('default'),
  )
  .parse()
const options = command.opts<Options>()
const [pattern = '.'] = command.args
const names = mutants.map(({ name }) => name).filter((name) => new RegExp(pattern).test(name))
if (names.length === 0) command.error(`No mutant matches "${pattern}".`)

endWhenInterrupted()
const earlierRoot = built(options.against)
const width = Math.max(...names.map((name) => name.length))
print(`CPU time until the first catch, with ${options.plans} plans from seed 1, on Node ${process.version}`)
print(`${''.padEnd(width)}  ${options.against.padEnd(26)}  this commit`)
const rows = []
for (const name of names) {
  const earlier = search(earlierRoot, name) ?? search(earlierRoot, mutantNamed(name)!.alias ?? name)
  const now = search(root, name)!
  print(`${name.padEnd(width)}  ${cell(earlier)}  ${cell(now)}  ${now.invariant ?? ''}`)
  rows.push({ name, earlier, now })
  // Lets the signal handlers run.
  await new Promise(setImmediate)
}

const common = rows.flatMap(({ earlier, now }) => (earlier === null ? [] : [{ earlier, now }]))
const before = total(common.map(({ earlier }) => earlier))
const after = total(common.map(({ now }) => now))
print(`\nOf the ${common.length} mutants that both commits have:`)
print(`  ${options.against}: ${before.text}`)
print(`  this commit: ${after.text}`)
if (common.length > 0) print(`  time, this commit / ${options.against}: ${(after.seconds / before.seconds).toFixed(2)}`)
const requiredSeconds = Math.min(REQUIRED_SECONDS, options.seconds)
const missed = rows.filter(({ now }) => !isCaught(now, requiredSeconds)).map(({ name }) => name)
if (missed.length > 0) print(`Not caught within ${requiredSeconds} s: ${missed.join(', ')}`)
process.exitCode = missed.length > 0 ? 1 : 0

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

/** Returns null if the build does not have the mutant. */
function search(folder: string, name: string): Search | null {
  const args = [searcher, folder, name, options.plans, `${options.seconds}`]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as Search | null
}

function isCaught({ invariant, seconds }: Search, secondsMax = options.seconds): boolean {
  return invariant !== undefined && seconds <= secondsMax
}

function cell(search: Search | null): string {
  if (search === null) return 'no such mutant'.padEnd(26)
  const effort = `${search.seconds.toFixed(1).padStart(5)} s ${`${search.seeds}`.padStart(4)} seeds`
  return `${effort} ${isCaught(search) ? '' : 'MISSED'}`.padEnd(26)
}

function total(searches: readonly Search[]): { readonly seconds: number; readonly text: string } {
  const seconds = searches.reduce((sum, search) => sum + Math.min(search.seconds, options.seconds), 0)
  const caught = searches.filter((search) => isCaught(search)).length
  return {
    seconds,
    text: `${caught} caught, ${caught < searches.length ? 'at least ' : ''}${seconds.toFixed(1)} s in all`,
  }
}
