/** `samsa properties` in several processes: shards, repeats, Ctrl-C and failures of a whole cluster. */

import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { onlyThorough } from '../support/amount.ts'
import { isWindows } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, start, path } = samsaInTests()
const jsonIn = (file: string) => JSON.parse(readFileSync(path(file), 'utf8'))

test('merged shards have the result of the whole run, and a missing or foreign shard is refused', async () => {
  const args = ['properties', 'voter-admission', 'transaction-verifier', '--rounds', '3', '--jobs', '1']
  await run(...args, '--json', 'whole.json')
  for (const index of [1, 2]) await run(...args, '--shard', `${index}/2`, '--json', `${index}.json`)
  await run(...args, '--shard', '2/2', '--seed', '9', '--json', 'other.json')
  expect(await run('merge', '2.json', '1.json', '--json', 'merged.json')).toMatchObject({ code: 0 })
  const figuresOf = (file: string) => jsonIn(file).properties.map((each: object) => ({ ...each, busyMs: 0 }))
  expect(figuresOf('merged.json')).toEqual(figuresOf('whole.json'))
  for (const [files, text] of [
    [['1.json'], 'shard 2/2 is missing'],
    [['1.json', 'other.json'], 'belong to different runs'],
    [['whole.json'], 'not of a shard'],
  ] as const)
    expect(await run('merge', ...files)).toMatchObject({ code: 64, stderr: expect.stringContaining(text) })
})

test('the printed command repeats a failure, and replaces its earlier outputs', async () => {
  const outputs = ['--json', 'result.json', '--report', 'report']
  await run('properties', 'log-producers', '--seed', '40', '--mutant', 'redpanda-3039-retry-not-recognised', ...outputs)
  const { failure } = jsonIn('result.json').properties[0]
  const again = await run('properties', ...failure.command.split(' properties ')[1].split(' '), ...outputs)
  expect(again.code).toBe(10)
  expect(jsonIn('result.json')).toMatchObject({ rounds: 1, properties: [{ failure }] })
})

test('a failure of the whole cluster has a plan that samsa replay runs', async ({ skip }) => {
  skip(...onlyThorough)
  const mutant = ['--mutant', 'redpanda-3039-retry-not-recognised', '--time', '10m']
  const { code, stdout } = await run('properties', 'cluster-ordering', ...mutant, '--jobs', '1', '--report', 'report')
  expect(stdout).toMatch(/^Shrunk .*\nRepeat it: .* properties cluster-ordering --seed \d+ --rounds 1 /m)
  expect(code).toBe(10)
  expect(existsSync(path('report/failure.html'))).toBe(true)
  expect((await run('replay', 'report/plan.json')).stdout).toContain('The saved failure is reproduced exactly.')
})

test('each property has a round, however short the time is', async () => {
  const { code, stdout } = await run('properties', 'voter-admission', 'log-identity', '--time', '1ms', '--jobs', '1')
  expect(stdout).toMatch(/^PASSED: .* of 2 properties/m)
  expect(code).toBe(0)
})

test('Ctrl-C writes the report so far, and is no pass', async ({ skip }) => {
  skip(isWindows, 'Windows has no SIGINT for a child process')
  const samsa = start(['properties', 'voter-admission', '--time', '10m', '--jobs', '1', '--json', 'result.json'])
  await samsa.says(/^Checking /)
  samsa.child.kill('SIGINT')
  expect(await samsa.ended).toMatchObject({ code: 130, stdout: expect.stringContaining('\nINTERRUPTED: ') })
  expect(jsonIn('result.json').verdict).toBe('interrupted')
})
