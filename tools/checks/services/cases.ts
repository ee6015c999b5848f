/** The versions of the services, the verdict that each must get, and their runs. samsa has its defaults, except that a service may exit. */

import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ServiceResult, Verdict } from '../../../src/service-tests/live/rounds/service-test.ts'
import { isInstalled } from '../../../test/support/processes/commands.ts'
import { print, skip } from '../../runner/program.ts'
import { type ClientName, commandOf } from './build.ts'

interface Trials {
  readonly tries: number
  readonly jobs: number
  /** A regular expression for the names of the cases. */
  readonly only: string
  /** If it is set, only the bugs are tried, and each must be found within this many seconds. */
  readonly withinS?: number
}

const samsa = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))
const plain = ['python', 'go', 'java'] as const
const all = [...plain, 'spring', 'streams', 'share'] as const
const table: readonly (readonly [version: string, expect: string, Verdict, readonly ClientName[]])[] = [
  ['commit-first', 'at-least-once', 'lost', [...plain, 'share']],
  ['worker', 'at-least-once', 'lost', plain],
  ['no-flush', 'at-least-once', 'lost', [...plain, 'spring', 'share']],
  ['correct', 'exactly-once', 'duplicated', all],
  ['correct', 'at-least-once', 'passed', all],
  ['transactional', 'exactly-once', 'passed', ['python', 'java', 'streams']],
]

/** Builds the services, prints a line for each run, and sets the exit code. */
export async function tryCases({ tries, jobs, only, withinS }: Trials): Promise<void> {
  const cases = table
    .flatMap(([version, expect, verdict, clients]) =>
      clients.map((client) => ({
        name: `${client} ${version} ${expect} ${verdict}`,
        client,
        version,
        expect,
        verdict,
      })),
    )
    .filter(({ name, verdict }) => new RegExp(only).test(name) && (withinS === undefined || verdict !== 'passed'))
  if (cases.length === 0) skip(`No case matches ${only}.`)
  if (process.env['SAMSA_PYTHON'] === undefined || !isInstalled('go') || !isInstalled('mvn'))
    skip('Go, Maven and a Python with confluent-kafka (SAMSA_PYTHON) are needed.')
  const commands = new Map<ClientName, readonly string[]>()
  for (const client of new Set(cases.map((each) => each.client)))
    commands.set(client, await commandOf(client, (command) => chaos(['--only', 'lost-answer'], command)))
  const runs = Array.from({ length: tries }, () => cases)
    .flat()
    .values()
  const work = async (): Promise<void> => {
    for (const { name, client, version, expect, verdict } of runs) {
      const { result, text, seconds } = await chaos(['--expect', expect], [...commands.get(client)!, version])
      const isRight = result?.verdict === verdict && seconds <= (withinS ?? seconds)
      const rounds = result?.rounds.filter(({ faults }) => faults.length > 0).length
      print(`${isRight ? 'ok' : 'FAILED'} ${name}: ${seconds} s, ${rounds} rounds, load ${loadavg()[0]!.toFixed(0)}`)
      if (isRight) continue
      print(text.replace(/^/gm, '  '))
      process.exitCode = 1
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
}

async function chaos(options: readonly string[], command: readonly string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'samsa-any-language-'))
  const file = join(cwd, 'result.json')
  const args = [
    samsa,
    'chaos',
    '--input',
    'orders',
    '--output',
    'invoices',
    '--may-exit',
    '--json',
    file,
    ...options,
    '--',
    ...command,
  ]
  const startMs = performance.now()
  const text = await new Promise<string>((resolve) => {
    execFile(process.execPath, args, { cwd }, (_error, stdout, stderr) => resolve(stdout + stderr))
  })
  const result = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as ServiceResult) : undefined
  rmSync(cwd, { recursive: true })
  return { result, text, seconds: Math.ceil((performance.now() - startMs) / 1000) }
}
