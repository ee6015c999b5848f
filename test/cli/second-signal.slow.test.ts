/** The second Ctrl-C ends a command at once, and leaves nothing broken behind. */

import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { beforeEach, expect, test } from 'vitest'
import { withoutSignals } from '../support/platform.ts'
import { type Samsa, samsaInTests } from '../support/processes/samsa.ts'

const { start, path } = samsaInTests()
beforeEach(({ skip }) => skip(...withoutSignals))

/** Interrupts twice, the second time when the first was understood. */
async function interruptTwice(samsa: Samsa, pauseMs = 0): Promise<number | null> {
  samsa.child.kill('SIGINT')
  while (!samsa.stderr.includes('again to exit')) await once(samsa.child.stderr!, 'data')
  if (pauseMs > 0) await setTimeout(pauseMs)
  samsa.child.kill('SIGINT')
  return (await samsa.ended).code
}

test('a second Ctrl-C of a benchmark leaves no broker, no data and no partial result', async () => {
  mkdirSync(path('temporary'))
  const json = ['--json', 'bench.json', '--report', 'report']
  const bench = start(['bench', ...json, '--seconds', '60'], { TMPDIR: path('temporary') })
  await once(bench.child.stderr!, 'data')
  expect(await interruptTwice(bench)).toBe(130)
  // Newer versions of Node keep their own cache there.
  expect(readdirSync(path('temporary')).filter((name) => name !== 'node-compile-cache')).toEqual([])
  expect(readdirSync(path('.'))).toEqual(['temporary'])
})

test('a second Ctrl-C of a campaign leaves no partial report', async () => {
  const chaos = start(['chaos', '--seeds', '1000000', '--jobs', '1', '--json', 'out.json'])
  await chaos.says(/Seeds from 1/)
  // One that follows at once counts as the same Ctrl-C, forwarded by npm.
  expect(await interruptTwice(chaos, 60)).toBe(130)
  expect(existsSync(path('out.json'))).toBe(false)
})

test('after a second Ctrl-C a broker starts again on its directory', async () => {
  const broker = start(['up', '--port', '0', '--dir', 'data'])
  await broker.says(/^ready/m)
  broker.child.kill('SIGINT')
  broker.child.kill('SIGTERM')
  expect([0, 130]).toContain((await broker.ended).code)
  const again = start(['up', '--port', '0', '--dir', 'data'])
  await again.says(/^ready/m)
})
