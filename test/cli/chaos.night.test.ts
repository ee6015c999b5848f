import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, start, path } = samsaInTests()

const readJson = (name: string) => JSON.parse(readFileSync(path(name), 'utf8'))

test('a small campaign reports the injected faults, the outcome, and where the report is', async () => {
  const { code, stdout } = await run('chaos', '--seeds', '6', '--jobs', '2', '--json', 'out.json')
  expect(code).toBe(0)
  expect(stdout).toContain('No invariant was violated.')
  expect(stdout).toContain('Faults injected:')
  expect(stdout).toMatch(/Never happened: /)
  const [, called, served] = /called (\d+) of (\d+) APIs/.exec(stdout)!
  expect(stdout.includes('\nAPIs never called: ')).toBe(called !== served)
  for (const gap of ['Broker settings never changed', 'Invariants never checked']) {
    expect(stdout).toContain(`\n${gap}: `)
  }
  const [, page] = /^Report: (.+)$/m.exec(stdout) ?? []
  expect(readFileSync(path(page!), 'utf8')).toContain('<svg')
  const result = readJson('out.json')
  expect(result).toMatchObject({ seeds: 6, violations: [], hash: expect.stringMatching(/^[0-9a-f]{16}$/) })
  for (const name of ['events', 'virtualMs', 'wallMs']) expect(result[name]).toBeGreaterThan(0)
  expect(Object.keys(result.struck).length).toBeGreaterThan(0)
})

test('the hash of a campaign does not depend on the number of jobs, nor on running each seed twice', async () => {
  const campaign = (...args: string[]) => run('chaos', '--seeds', '3', '--from', '52', ...args)
  const runs = await Promise.all([
    campaign('--jobs', '1', '--json', 'one.json'),
    campaign('--jobs', '3', '--twice', '--json', 'three.json'),
  ])
  expect(runs[1].stdout).toContain('every seed ran the same way twice')
  expect(readJson('one.json').hash).toBe(readJson('three.json').hash)
})

test('a violation is reported as a story, with one command that replays it', async () => {
  const mutant = 'kafka-3968-directory-not-synced'
  const { code, stdout } = await run('chaos', '--mutant', mutant, '--json', 'out.json')
  expect(code).toBe(10)
  const story = stdout.slice(stdout.search(/^[A-Z ]+ VIOLATED/m)).split('\n\n')[0]!
  expect(story.trimEnd().split('\n').length).toBeLessThanOrEqual(12)
  const [, plan] = /Replay it: node \S+ replay (\S+)/.exec(story) ?? []
  const { violations, shrunk, seeds } = readJson('out.json')
  // The campaign has stopped at the first seed that caught the mutant.
  expect(violations).toMatchObject([{ seed: seeds }])
  expect(violations[0]).toMatchObject({ mutant, kind: 'safety', invariant: expect.any(String) })
  expect(violations[0].plan).toEqual(readJson(plan!))
  const { invariant } = violations[0]
  expect(readJson(plan!).failure).toMatchObject({ invariant, hash: shrunk.hash, samsaVersion: expect.any(String) })
  const replay = await run('replay', plan!)
  expect(replay.stdout).toContain('The saved failure is reproduced exactly.')
  expect(replay.stdout.endsWith(`hash ${shrunk.hash}\n`)).toBe(true)
  expect(replay.code).toBe(10)
})

test('a campaign with a time limit ends by itself', async () => {
  const { code, stdout } = await run('chaos', '--minutes', '0.01', '--jobs', '1')
  expect(stdout).toContain('as many as time allows')
  expect(code).toBe(0)
})

test('Ctrl-C ends a campaign with the report so far', async () => {
  const samsa = start(['chaos', '--seeds', '1000000', '--jobs', '1', '--json', 'out.json'])
  await samsa.says(/Seeds from 1/)
  samsa.child.kill('SIGINT')
  const { code, stdout } = await samsa.ended
  expect(stdout).toContain('The campaign was interrupted')
  expect(code).toBe(130)
  const { seeds, interrupted } = readJson('out.json')
  expect(interrupted).toBe(true)
  expect(seeds).toBeLessThan(1_000_000)
})
