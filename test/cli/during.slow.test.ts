/** `--during` is the same option in every command that has it. */

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Command } from 'commander'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ExitCode } from '../../src/cli/exit-codes.ts'
import { samsaProgram } from '../../src/cli/program.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { fewPartitions } from '../support/transactions.ts'

const samsa = samsaInTests()
const workload = fileURLToPath(new URL('../unit/cli/outputs/workload.yaml', import.meta.url))

/** The arguments of a short run. A new command with `--during` needs a row. */
const shortRuns: Readonly<Record<string, readonly string[]>> = {
  verify: ['--warm-up', '0.05', '--cool-down', '0.05', '--no-group'],
  // The command must end within the measurement, even if a process stalls.
  'bench run': [workload, '--at', '0.01', '--minutes', '0.07', '--rate', '10'],
}

function withDuring({ commands }: Command, above: readonly string[] = []) {
  return commands.flatMap(
    (command): { name: string; parse: ((text: string, previous: unknown) => unknown) | undefined }[] => {
      const path = [...above, command.name()]
      const own = command.options.filter(({ long }) => long === '--during')
      return [...own.map(({ parseArg }) => ({ name: path.join(' '), parse: parseArg })), ...withDuring(command, path)]
    },
  )
}

const found = withDuring(samsaProgram([], () => undefined))

test('every command with --during is tried here', () => {
  expect(found.map(({ name }) => name).sort()).toEqual(Object.keys(shortRuns).sort())
})

describe.for(found)('samsa $name --during', ({ name, parse }) => {
  test('refuses an empty command', () => {
    expect(() => parse?.(' ', undefined)).toThrow(/takes a shell command/)
  })

  test('tells the command the cluster, the topic and its leader, and fails if the command fails', async () => {
    const cluster = await startCluster({ settings: fewPartitions })
    onTestFinished(() => cluster.close())
    const bootstrap = cluster.bootstrap[0]!
    const command = `${process.platform === 'win32' ? 'set' : 'env'} > variables && exit 3`
    const args = [...name.split(' '), ...shortRuns[name]!, '--bootstrap', bootstrap, '--during', command]
    const { code, stdout, stderr } = await samsa.run(...args, '--report', 'report')
    const lines = readFileSync(samsa.path('variables'), 'utf8').split(/\r?\n/)
    const variables = Object.fromEntries(lines.map((line) => line.split('=')))
    expect(variables).toMatchObject({
      SAMSA_BOOTSTRAP: bootstrap,
      SAMSA_VERIFY_BOOTSTRAP: bootstrap,
      SAMSA_LEADER: bootstrap,
      SAMSA_TOPIC: expect.stringMatching(/^samsa-/),
      SAMSA_VERIFY_TOPIC: variables['SAMSA_TOPIC'],
    })
    expect(stdout + stderr).toContain('exited with code 3')
    expect(code, stderr).toBe(ExitCode.failed)
  })
})
