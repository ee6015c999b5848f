/** The files of `examples/ci` and the JUnit output pass their usual validators. */

import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import { junitOf } from '../../support/campaign/ci-outputs.ts'
import { brokenReport, chaosReport } from '../../support/sim/made-up-report.ts'

const actionlint = process.env['SAMSA_ACTIONLINT']
const validators = process.env['SAMSA_VALIDATORS']
const INSTALL =
  'set SAMSA_VALIDATORS to the bin folder of a Python environment with test/docs/examples/requirements.txt'

const folder = mkdtempSync(join(tmpdir(), 'samsa-validators-'))
afterAll(() => rmSync(folder, { recursive: true }))

const example = (name: string) => fileURLToPath(new URL(`../../../examples/ci/${name}`, import.meta.url))

function written(name: string, text: string): string {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

/** A copy with a mistake, which shows that the validator really checks the file. */
const misspelt = (name: string, right: string, wrong: string) =>
  written(name, readFileSync(example(name), 'utf8').replace(right, wrong))

function run(command: string, ...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(command, args, { encoding: 'utf8' })
  return { status, output: stdout + stderr }
}

test('actionlint accepts the workflow', ({ skip }) => {
  if (actionlint === undefined) return skip('set SAMSA_ACTIONLINT to the path of actionlint')
  expect(run(actionlint, example('github-actions.yml'))).toEqual({ status: 0, output: '' })
  expect(run(actionlint, example('what-if.yml'))).toEqual({ status: 0, output: '' })
  expect(run(actionlint, misspelt('github-actions.yml', 'matrix.shard', 'matrix.part')).output).toContain(
    '"part" is not defined',
  )
})

test('the Jobs match the schemas of Kubernetes', ({ skip }) => {
  if (validators === undefined) return skip(INSTALL)
  const validate = (...paths: readonly string[]) => run(join(validators, 'kubernetes-validate'), '--strict', ...paths)
  const { status, output } = validate(
    example('kubernetes-shards.yaml'),
    example('kubernetes-merge.yaml'),
    example('kubernetes-bench.yaml'),
    example('kubernetes-bench-merge.yaml'),
  )
  expect(output.match(/passed for resource/g), output).toHaveLength(6)
  expect(status).toBe(0)
  expect(validate(misspelt('kubernetes-merge.yaml', 'backoffLimit', 'backofLimit')).output).toContain('backofLimit')
})

test('junitparser passes a campaign that passed, and fails one that failed or was interrupted', ({ skip }) => {
  if (validators === undefined) return skip(INSTALL)
  const results = [chaosReport(), brokenReport(), chaosReport({ wasInterrupted: true })].map((report) =>
    run(join(validators, 'junitparser'), 'verify', written('junit.xml', junitOf(report))),
  )
  expect(results).toEqual([0, 1, 1].map((status) => ({ status, output: '' })))
})
