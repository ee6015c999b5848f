import { request } from 'node:http'
import { expect, test } from 'vitest'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run } = samsaInTests()

/** A registry on that cluster, its address, and a way to ask it. */
async function startRegistry({ bootstrap }: Cluster, ...options: string[]) {
  const registry = start(['registry', '--bootstrap', bootstrap.join(), '--port', '0', ...options])
  const [, address] = await registry.says(/ready (http:\S+)/)
  const ask = async (method: string, path: string, body?: string | Uint8Array<ArrayBuffer>) => {
    const response = await fetch(`${address}${path}`, { method, ...(body === undefined ? {} : { body }) })
    return {
      status: response.status,
      type: response.headers.get('content-type'),
      body: (await response.json()) as unknown,
    }
  }
  return { registry, address: address!, ask }
}

const schema = JSON.stringify({ schema: '"string"' })

test('samsa registry answers over HTTP until a signal ends it', async () => {
  await using cluster = await startCluster()
  const { registry, address, ask } = await startRegistry(cluster)
  const type = 'application/vnd.schemaregistry.v1+json'
  expect(await ask('POST', '/subjects/shop%2Forders%20%C3%A9/versions', schema)).toEqual({
    status: 200,
    type,
    body: { id: 1 },
  })
  expect(await ask('GET', '/subjects/')).toMatchObject({ body: ['shop/orders é'] })
  expect(await ask('GET', '/subjects/shop%2Forders%20%C3%A9/versions/1')).toMatchObject({ body: { id: 1 } })
  expect(await ask('GET', '/subjects/%zz')).toMatchObject({ status: 400, body: { error_code: 400 } })
  expect(await ask('POST', '/subjects/a/versions', '{"sch')).toMatchObject({
    status: 400,
    body: { message: expect.stringContaining('the body is not valid JSON') },
  })
  expect(await ask('GET', '/schemas/ids/7')).toMatchObject({ status: 404, body: { error_code: 40403 } })
  expect(await ask('GET', '/schemas/ids/1/schema')).toMatchObject({ body: 'string' })
  const withMarks = `\ufeff${JSON.stringify({ schema: '\ufeff"string"' })}`
  expect(await ask('POST', '/subjects/b/versions', withMarks)).toMatchObject({ body: { id: 1 } })
  const deep = `{"schema": "\\"int\\"", "metadata": ${'['.repeat(50_000)}${']'.repeat(50_000)}}`
  expect(await ask('POST', '/subjects/a/versions', deep)).toMatchObject({
    body: { error_code: 400, message: expect.stringContaining('nested') },
  })
  const large = JSON.stringify({ schema: JSON.stringify({ type: 'string', doc: 'x'.repeat(5_000_000) }) })
  expect(await ask('POST', '/subjects/a/versions', large)).toMatchObject({ status: 422, body: { error_code: 42209 } })
  expect(await tooLarge(`${address}/subjects/a/versions`)).toBe(413)
  expect(await ask('POST', '/subjects/a/versions', `[${'0,'.repeat(200_000)}0]`)).toMatchObject({ status: 413 })
  expect(await fetch(`${address}/subjects`, { method: 'HEAD' })).toMatchObject({ status: 200 })
  expect(await ask('GET', '/v1/metadata/id')).toMatchObject({
    body: { scope: { clusters: { 'kafka-cluster': cluster.clusterId, 'schema-registry-cluster': 'schema-registry' } } },
  })
  registry.child.kill('SIGTERM')
  expect(await registry.ended).toMatchObject({ code: 0 })
  expect(registry.stderr).not.toMatch(/warn|error/)
})

test('an instance forwards changes to the writer, and takes over when the writer is killed', async () => {
  await using cluster = await startCluster({ settings: { 'group.min.session.timeout.ms': '100' } })
  const writer = await startRegistry(cluster, '--session-timeout-ms', '3000')
  const { ask } = await startRegistry(cluster, '--session-timeout-ms', '3000')
  const subject = '/subjects/a%2F%3Fb'
  expect(await ask('POST', `${subject}/versions`, schema)).toMatchObject({ body: { id: 1 } })
  expect(await writer.ask('GET', `${subject}/versions`)).toMatchObject({ body: [1] })
  const other = JSON.stringify({ schema: '"int"' })
  expect(await ask('POST', `${subject}/versions`, other)).toMatchObject({ status: 409 })
  expect(await ask('DELETE', subject)).toMatchObject({ body: [1] })
  expect(await ask('DELETE', `${subject}?permanent=true`)).toMatchObject({ body: [1] })
  writer.registry.child.kill('SIGKILL')
  await writer.registry.ended
  expect(await ask('POST', `${subject}/versions`, other)).toMatchObject({ body: { id: 2 } })
})

/** The status that is answered while the body is still on its way. */
function tooLarge(url: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const sending = request(url, { method: 'POST' }, (response) => {
      resolve(response.statusCode)
      sending.destroy()
    })
    sending.on('error', reject)
    sending.write(Buffer.alloc(11 * 1024 * 1024))
  })
}

test('samsa registry says what to do if there is no broker', async () => {
  const { code, stderr } = await run('registry', '--bootstrap', '127.0.0.1:1', '--port', '0')
  expect(code).toBe(1)
  expect(stderr).toContain('check that a broker is running there, or name another with --bootstrap')
})
