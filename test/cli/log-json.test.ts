import { mkdirSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, path } = samsaInTests()

const entries = (stderr: string): unknown[] =>
  stderr
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
const time = expect.stringMatching(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/)

test('--log json writes one object per line, from the first to the last', async () => {
  writeFileSync(path('server.properties'), 'node.id=7\nnot.of.kafka=1\n')
  const broker = start(['up', '--port', '0', '--config', 'server.properties', '--log', 'json'])
  await broker.says(/^ready /m)
  const { code, stderr } = await broker.stop()
  const said = entries(stderr)
  expect(said[0]).toEqual({ time, level: 'info', message: expect.stringContaining('not.of.kafka') })
  expect(said.at(-1)).toEqual({ time, level: 'info', nodeId: 7, message: 'stopped' })
  expect(code).toBe(0)
})

test('--log json also applies to the reason of a failure', async () => {
  mkdirSync(path('data'))
  writeFileSync(path('data/meta.properties'), 'version=1\nnode.id=3\ncluster.id=MkU3OEVBNTcwNTJENDM2Qg\n')
  const { code, stderr } = await run('up', '--port', '0', '--dir', 'data', '--log', 'json')
  const message = expect.stringContaining('cannot use the directory data')
  expect(entries(stderr).at(-1)).toEqual({ time, level: 'error', nodeId: 1, message })
  expect(code).toBe(1)
})

test('the brokers of a cluster log with their own node ids', async () => {
  const cluster = start(['up', '--brokers', '2', '--port', '0', '--log', 'json'])
  await cluster.says(/^ready /m)
  const { code, stderr } = await cluster.stop()
  const said = entries(stderr) as { nodeId?: number; message: string }[]
  const stopped = said.filter(({ message }) => message === 'stopped').map(({ nodeId }) => nodeId)
  expect(new Set(stopped)).toEqual(new Set([1, 2, undefined]))
  expect(code).toBe(0)
})
