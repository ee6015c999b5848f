/** The second Ctrl-C ends a command at once, and leaves nothing broken behind. */

import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { beforeEach, expect, test } from 'vitest'
import { withoutSignals } from '../support/platform.ts'
import { type Samsa, samsaInTests } from '../support/processes/samsa.ts'

const { start, path } = samsaInTests()
beforeEach(({ skip }) => skip(...withoutSignals))

/** Interrupts twice, the second time when the first was understood. */
async function interruptTwice(samsa: Samsa): Promise<number | null> {
  samsa.child.kill('SIGINT')
  while (!samsa.stderr.includes('again to exit')) await once(samsa.child.stderr!, 'data')
  samsa.child.kill('SIGINT')
  // One that follows at once may count as the same Ctrl-C, forwarded by npm.
  const repeating = setInterval(() => samsa.child.kill('SIGINT'), 10)
  return (await samsa.ended.finally(() => clearInterval(repeating))).code
}

test('a second Ctrl-C of a benchmark leaves no broker, no data and no partial result', async () => {
  mkdirSync(path('temporary'))
  const json = ['--json', 'bench.json', '--report', 'report']
  const bench = start(['bench', ...json, '--seconds', '60'], { TMPDIR: path('temporary') })
  await once(bench.child.stderr!, 'data')
  expect(await interruptTwice(bench)).toBe(130)
  expect(readdirSync(path('temporary'))).toEqual([])
  expect(readdirSync(path('.'))).toEqual(['temporary'])
})

test('a second Ctrl-C of a campaign leaves no partial report', async () => {
  const chaos = start(['chaos', '--seeds', '1000000', '--jobs', '1', '--json', 'out.json'])
  await chaos.says(/Seeds from 1/)
  expect(await interruptTwice(chaos)).toBe(130)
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
