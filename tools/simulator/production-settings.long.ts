/**
 * Runs `samsa chaos --config` with drawn settings as operators write them; every campaign must pass.
 *
 * Generated plans mostly have small limits and short timeouts, so they do not show that the checks hold for a user's own file.
 */

import { execFile } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LedgerSummary } from '../../src/search/ledger/summary.ts'
import { ROOT } from '../blind/build.ts'
import { count, endWhenInterrupted, print, program, seed } from '../runner/program.ts'
import { drawnFile } from './production-settings/drawn-file.ts'

const { from, files, seeds, out } = program('production-settings', 'Runs campaigns with drawn settings.')
  .option('--from <seed>', 'the first seed', seed, 1001)
  .option('--files <count>', 'how many files of settings to draw', count, 20)
  .option('--seeds <count>', 'how many seeds to run with each', count, 25)
  .option('--out <folder>', 'where to keep the reports of failed campaigns', 'reports/production-settings')
  .parse()
  .opts<{ from: number; files: number; seeds: number; out: string }>()
endWhenInterrupted()

let failures = 0
let cpuMs = 0
for (let file = 0; file < files; file++) {
  const { total } = await campaign(from + file * seeds)
  failures += total.failures
  cpuMs += total.cpuMs
  print(`${failures} of ${(file + 1) * seeds} seeds have failed, in ${(cpuMs / 60_000).toFixed(1)} CPU minutes.`)
}

async function campaign(first: number): Promise<LedgerSummary> {
  const folder = join(out, `${first}`)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const config = join(folder, 'server.properties')
  writeFileSync(config, drawnFile(first))
  const search = ['--config', config, '--seed', `${first}`, '--seeds', `${seeds}`, '--jobs', '1']
  const kept = ['--keep-going', '--no-shrink', '--state', join(folder, 'ledger'), '--report', join(folder, 'report')]
  const args = [join(ROOT, 'bin/samsa.js'), 'chaos', ...search, ...kept, '--json', '-']
  const { status, stdout, stderr } = await run(args)
  if (stdout === '') throw new Error(`The campaign with ${config} gave no result:\n${stderr}`)
  const { ledger } = JSON.parse(stdout) as { ledger: LedgerSummary }
  if (status === 0) rmSync(folder, { recursive: true })
  else {
    process.exitCode = 1
    print(`FAILED with exit code ${status}: ${folder}`)
    for (const { check, first: seen, message } of ledger.causes) print(`  seed ${seen.seed}, ${check}: ${message}`)
  }
  return ledger
}

function run(args: readonly string[]): Promise<{ status: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    const stop = () => child.kill()
    const child = execFile(process.execPath, args, { maxBuffer: 2 ** 28 }, (error, stdout, stderr) => {
      process.off('exit', stop)
      resolve({ status: error === null ? 0 : error.code, stdout, stderr })
    })
    process.once('exit', stop)
  })
}
