/** The topics that the registry and the mirror of commit 265845d wrote open whole, and both continue on them. */

import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

interface ReleasedRegistry {
  readonly registered: readonly { readonly subject: string; readonly body: unknown; readonly id: number }[]
  /** By path. */
  readonly responses: Readonly<Record<string, unknown>>
}

const fileOf = (name: string) => fileURLToPath(new URL(`265845d/${name}`, import.meta.url))
const released = JSON.parse(readFileSync(fileOf('registry.json'), 'utf8')) as ReleasedRegistry
const folder = mkdtempSync(join(tmpdir(), 'samsa-released-'))
const { start, run } = samsaInTests()
let source: Cluster
let target: Cluster

beforeAll(async () => {
  execFileSync('tar', ['-xzf', fileOf('services.tar.gz'), '-C', folder])
  const settings = { 'offsets.topic.num.partitions': '1' }
  source = await startCluster({ directory: join(folder, 'source'), settings })
  target = await startCluster({ directory: join(folder, 'target'), settings })
})
afterAll(async () => {
  await Promise.all([source.close(), target.close()])
  rmSync(folder, { recursive: true, force: true })
})

test('the registry gives the same responses, finds every schema again, and reuses no id', async () => {
  const registry = start(['registry', '--bootstrap', `${source.bootstrap}`, '--port', '0'])
  const [, address] = await registry.says(/ready (http:\S+)/)
  const ask = async (path: string, body?: unknown) =>
    (await fetch(`${address}${path}`, body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) })).json()
  for (const [path, response] of Object.entries(released.responses)) expect(await ask(path), path).toEqual(response)
  for (const { subject, body, id } of released.registered)
    expect(await ask(`/subjects/${subject}/versions`, body), subject).toEqual({ id })
  // The id 11 was deleted permanently.
  const next = {
    schemaType: 'JSON',
    schema: '{"type":"object","properties":{"a":{"enum":["a","b"]}},"additionalProperties":false}',
  }
  expect(await ask('/subjects/json/versions', next)).toEqual({ id: 12 })
  expect(registry.stderr).not.toMatch(/warn|error/)
})

test('the mirror copies only new records, and translates offsets among the old ones', async () => {
  await source.produce('orders', [{ value: 'i' }])
  await source.client().setCommittedOffsets('shipping', [{ topic: 'orders', partition: 0, offset: 6 }])
  const clusters = ['--source', `${source.bootstrap}`, '--target', `${target.bootstrap}`]
  const { code, stderr } = await run(
    'mirror',
    ...clusters,
    '--topics',
    'orders',
    '--policy',
    'identity',
    '--sync-groups',
    '--until-end',
  )
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.not.stringContaining('warn') })
  expect((await target.records('orders')).map(({ value }) => Buffer.from(value!)).join('')).toBe('cdefghi')
  expect(await target.client().committedOffsets('shipping')).toMatchObject({ value: [{ offset: 4 }] })
  expect((await target.topics()).map(({ name }) => name)).toContain('source.heartbeats')
})
