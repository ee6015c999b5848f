/** Failures of the machine are reported as what they are, and never as a bug in samsa. */

import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { isWindows } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, path } = samsaInTests()
const bin = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))

const cannotRemove = [isWindows, 'Windows does not remove a directory that is in use'] as const

test.for([
  ['the data directory is removed while the broker runs', 'data', false, /data directory data was removed/],
  ['the data directory is removed before a stop', 'data', true, /data directory data was removed/],
  ['a partition is removed before a stop', 'data/orders-0', true, /Files were removed from the data directory/],
] as const)('%s', async ([_what, removed, isStopped, message], { skip }) => {
  skip(...cannotRemove)
  const broker = start(['up', '--port', '0', '--dir', 'data', '--topic', 'orders'])
  const [, address] = await broker.says(/^ready (\S+)$/m)
  if (removed !== 'data') await start(['produce', 'orders', '-b', address!], {}, 'one\n').ended
  rmSync(path(removed), { recursive: true, maxRetries: 5 })
  const { code, stderr } = await (isStopped ? broker.stop() : broker.ended)
  expect([code, stderr]).toEqual([1, expect.stringMatching(message)])
})

test('a cluster fails if one of its brokers cannot stop cleanly', async ({ skip }) => {
  skip(...cannotRemove)
  const cluster = start(['up', '--brokers', '1', '--port', '0', '--dir', 'data'])
  await cluster.says(/^ready/m)
  rmSync(path('data'), { recursive: true, maxRetries: 5 })
  const { code, stderr } = await cluster.stop()
  expect([code, stderr]).toEqual([1, expect.stringMatching(/^samsa: .*broker 1.*was removed/m)])
})

test('a broker outlives the reader of its log', async () => {
  const broker = start(['up', '--port', '0'])
  broker.child.stderr!.destroy()
  await broker.says(/^ready/m)
  expect((await broker.stop()).code).toBe(0)
})

test('a current directory that was removed is named', ({ skip }) => {
  skip(...cannotRemove)
  const script = 'mkdir gone && cd gone && rmdir ../gone && exec "$0" "$1" doctor --port 0'
  const { status, stderr } = spawnSync('sh', ['-c', script, process.execPath, bin], {
    cwd: path('.'),
    encoding: 'utf8',
  })
  expect([status, stderr]).toEqual([1, expect.stringContaining('the current directory no longer exists')])
})
