/** Real shards in separate processes. `test/unit/cli/search/merge.test.ts` covers the files that are refused. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, start, path } = samsaInTests()

/** The result without the time and the command. */
function resultIn(name: string): { readonly seeds: number } {
  const { wallMs: _, command: __, ...result } = JSON.parse(readFileSync(path(name), 'utf8'))
  return result
}

test('shards, merged, have the result of one campaign', async () => {
  const campaign = (...args: string[]) => run('chaos', '--seeds', '3', '--from', '11', '--jobs', '1', ...args)
  await Promise.all([
    campaign('--json', 'one.json'),
    campaign('--shard', '1/2', '--json', 'first.json'),
    campaign('--shard', '2/2', '--report', 'second'),
  ])
  const { code, stdout } = await run('merge', 'second', 'first.json', '--json', 'merged.json')
  expect(stdout).toContain('Merged 2 shards: 3 seeds from 11 of this build.')
  expect(code).toBe(0)
  expect(resultIn('merged.json')).toEqual(resultIn('one.json'))
})

test('the merge explains a failure that a shard found, and only the merge annotates it', async () => {
  const inGitHub = (...args: string[]) => start(args, { GITHUB_ACTIONS: 'true' }).ended
  const options = ['--mutant', 'kip-32-append-time-told-and-not-given', '--controllers', '1', '--brokers', '1']
  const campaign = (...args: string[]) => inGitHub('chaos', ...options, '--jobs', '1', ...args)
  // This campaign stops at the first seed that fails.
  const one = await campaign('--json', 'one.json', '--report', 'my report')
  const shard = await campaign('--seeds', `${resultIn('one.json').seeds}`, '--shard', '1/1', '--json', 'shard.json')
  expect(shard.stdout).not.toContain('::error')
  const merged = await inGitHub('merge', 'shard.json', '--json', 'merged.json', '--report', 'my report')
  expect([one.code, shard.code, merged.code]).toEqual([10, 10, 10])
  expect(resultIn('merged.json')).toEqual(resultIn('one.json'))
  const annotations = ({ stdout }: { readonly stdout: string }) => stdout.match(/^::error .*/gm)
  expect(annotations(merged)).toEqual(annotations(one))
  expect(annotations(merged)?.[0]).toContain("samsa.js replay 'my report/plan.json'")
  expect((await run('replay', 'my report/plan.json')).stdout).toContain('The saved failure is reproduced exactly.')
})
