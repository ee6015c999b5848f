/** `samsa lab --serve`: a class opens the page over the network, and finds nothing else there. */

import { request } from 'node:http'
import { createServer } from 'node:net'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { isWindows } from '../support/platform.ts'
import { freePort } from '../support/processes/free-port.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run } = samsaInTests()

interface Answer {
  readonly status: number
  readonly headers: Readonly<Record<string, unknown>>
  readonly body: Buffer
}

function ask(port: number, path: string, method = 'GET', headers = {}): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const asked = request({ host: '127.0.0.1', port, path, method, headers, agent: false }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () => {
        resolve({ status: response.statusCode!, headers: response.headers, body: Buffer.concat(chunks) })
      })
    })
    asked.on('error', reject).end()
  })
}

test('only the page is served, compressed if the browser accepts that, and Ctrl-C ends the server', async () => {
  const port = await freePort()
  const server = start(['lab', '--serve', `127.0.0.1:${port}`])
  await server.says(new RegExp(`^http://127\\.0\\.0\\.1:${port}/\n`))
  const page = await ask(port, '/?from=moodle')
  expect(page.status).toBe(200)
  expect(page.body.toString()).toMatch(/^<!doctype html>/)
  expect(page.headers).toMatchObject({
    'content-type': 'text/html; charset=utf-8',
    'content-length': String(page.body.length),
    'x-content-type-options': 'nosniff',
    'content-security-policy': expect.stringContaining("default-src 'none'"),
  })
  const packed = await ask(port, '/', 'GET', { 'accept-encoding': 'br, gzip' })
  expect(packed.headers['content-encoding']).toBe('gzip')
  expect(gunzipSync(packed.body)).toEqual(page.body)
  const head = await ask(port, '/', 'HEAD')
  expect([head.status, head.headers['content-length'], head.body.length]).toEqual([200, String(page.body.length), 0])
  for (const path of ['/favicon.ico', '/../package.json', '/%2e%2e/package.json', '//', '/lab.html']) {
    expect((await ask(port, path)).status, path).toBe(404)
  }
  const posted = await ask(port, '/', 'POST')
  expect([posted.status, posted.headers['allow']]).toEqual([405, 'GET, HEAD'])
  server.child.kill('SIGINT')
  const { code, stderr } = await server.ended
  // On Windows the signal kills.
  expect(code).toBe(isWindows ? null : 0)
  expect(stderr).toBe('Only this machine can open it. Press Ctrl-C to stop.\n')
})

test('an address that is not available is named, with what to do', async () => {
  const taken = createServer().listen(0, '127.0.0.1')
  await new Promise((resolve) => taken.once('listening', resolve))
  const { port } = taken.address() as { port: number }
  const { code, stderr } = await run('lab', '--serve', `127.0.0.1:${port}`)
  taken.close()
  expect(code).toBe(1)
  expect(stderr).toMatch(/cannot serve the page at 127\.0\.0\.1:\d+: .*EADDRINUSE.*; choose another address/)
  expect((await run('lab', '--serve', 'here')).stderr).toContain('It takes HOST:PORT')
  expect((await run('lab', '--serve', '--out', 'lab.html')).stderr).toMatch(
    /'--serve \[host:port\]' cannot be used with/,
  )
})
