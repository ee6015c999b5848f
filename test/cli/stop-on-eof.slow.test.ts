/** A program can stop a command cleanly without a signal. */

import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { type Samsa, samsaInTests } from '../support/processes/samsa.ts'

const { start, run, feed, path } = samsaInTests()

const ready = /^ready (\S+)$/m
const startWithInput = (...args: readonly string[]): Samsa => start([...args, '--stop-on-eof'], {}, null)

async function endInput(samsa: Samsa): Promise<void> {
  samsa.child.stdin!.end('input is ignored\n')
  expect(await samsa.ended).toMatchObject({ code: 0 })
}

test.each([
  ['a broker', [], 'samsa-data'],
  ['a cluster', ['--brokers', '1'], 'samsa-data/broker-1'],
])('%s stops cleanly at the end of its input, and restarts with its records', async (_what, options, directory) => {
  const first = startWithInput('up', '--port', '0', ...options)
  await feed('hello\n', 'produce', 'orders', '-b', (await first.says(ready))[1]!)
  await endInput(first)
  expect(existsSync(path(`${directory}/.kafka_cleanshutdown`))).toBe(true)
  const [, address] = await startWithInput('up', '--port', '0', ...options).says(ready)
  const consumer = startWithInput('consume', 'orders', '-b', address!)
  await consumer.says(/^hello$/m)
  await endInput(consumer)
})

test('open input does not keep a broker alive that could not start', async () => {
  await run('format', '--dir', 'data', '-t', 'MkU3OEVBNTcwNTJENDM2Qg')
  expect(await startWithInput('up', '--port', '0', '--dir', 'data', '--node-id', '2').ended).toMatchObject({ code: 1 })
})
