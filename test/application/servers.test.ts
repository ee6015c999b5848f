import { describe, expect, test } from 'vitest'
import type { Fault } from '../../src/sim/faults/fault.ts'
import { runMain } from '../support/applications/one-process.ts'

const head = `import http from 'node:http'; import https from 'node:https'; import net from 'node:net'
  import { once } from 'node:events'; import { text } from 'node:stream/consumers'
  import { setTimeout as sleep } from 'node:timers/promises'
  const attempt = (url, options) => fetch(url, options).then((response) => response.text(), (error) => error.cause?.code ?? error.name)`

/** The client's body runs once the process `api` has started. */
function withServer(server: string, client: string, faults: readonly Omit<Fault, 'id'>[] = [], count = 1) {
  const others = `api: { count: ${count}, async main({ name, outside }) { ${server} } },`
  return runMain(`await sleep(10); ${client}`, { head, others, faults })
}

describe('an HTTP server', () => {
  test('gets requests from fetch and node:http, by its name and as localhost, and dates its responses in virtual time', async () => {
    const { logs, timeline } = await withServer(
      `http.createServer(async (request, response) => request.url === '/old'
        ? response.writeHead(307, { location: '/new' }).end()
        : response.end([request.method, request.url, (await text(request)).length].join(' '))).listen(3000)`,
      `const response = await fetch('http://api:3000/old', { method: 'PUT', body: 'a'.repeat(300_000) })
      console.log(await response.text(), response.headers.get('date').slice(0, 16))
      console.log(await text((await once(http.get('http://localhost:3000/a?b'), 'response'))[0]))`,
    )
    expect(logs).toEqual(['PUT /new 300000 Thu, 01 Jan 2026', 'GET /a?b 0'])
    expect(timeline).toContainEqual(expect.objectContaining({ who: 'api-1', what: 'responds with 200 to PUT /new' }))
  })

  test('is chosen at random among the instances, unless one is named', async () => {
    const { logs } = await withServer(
      'https.createServer((_, response) => response.end(name)).listen(443)',
      `for (const host of ['api', 'api-2'])
        console.log([...new Set(await Promise.all(Array.from({ length: 16 }, () => attempt('https://' + host))))].sort().join())`,
      [],
      2,
    )
    expect(logs).toEqual(['api-1,api-2', 'api-2'])
  })

  test.for([
    ['before', { kind: 'process-kill', downMs: 500 }, 'UND_ERR_SOCKET 1 ECONNREFUSED'],
    ['after', { kind: 'process-kill', downMs: 500 }, 'ok 1 ECONNREFUSED'],
    ['before', { kind: 'pause', forMs: 1500 }, 'TimeoutError 1 ok'],
    ['after', { kind: 'lost-call' }, 'UND_ERR_SOCKET 1 ok'],
    ['before', { kind: 'slow-call', byMs: 2000 }, 'TimeoutError 1 ok'],
  ] as const)('%s its response suffers %o', async ([when, strike, seen]) => {
    const { logs } = await withServer(
      "http.createServer((_, response) => { outside.calls.push(1); response.end('ok') }).listen(80)",
      "console.log(await attempt('http://api', { signal: AbortSignal.timeout(1000) }), outside.calls.length, await attempt('http://api'))",
      [
        {
          trigger: { on: 'step', step: 'effect', when, name: 'respond', process: 'api', nth: 1 },
          ...(!strike.kind.endsWith('call') && { client: 'asker' }),
          strike,
        },
      ],
    )
    expect(logs).toEqual([seen])
  })

  test('streams a response, and finishes it before it closes', async () => {
    const { logs } = await withServer(
      `const server = http.createServer(async (_, response) => {
        server.close(() => process.exit(0))
        response.write('a')
        response.end(await sleep(1000, 'b'))
      }).listen(80)`,
      `for await (const chunk of (await fetch('http://api')).body) console.log(String(Buffer.from(chunk)), await attempt('http://api'))`,
    )
    expect(logs).toEqual(['a ECONNREFUSED', 'b ECONNREFUSED'])
  })

  test('upgrades a connection to another protocol', async () => {
    const { logs } = await withServer(
      `http.createServer().listen(80).on('upgrade', (_, socket) => {
        socket.write('HTTP/1.1 101 OK\\r\\nconnection: upgrade\\r\\nupgrade: echo\\r\\n\\r\\n')
        socket.pipe(socket)
      })`,
      `const [, socket] = await once(http.get('http://api', { headers: { connection: 'upgrade', upgrade: 'echo' } }), 'upgrade')
      console.log(await text(socket.end('hello')))`,
    )
    expect(logs).toEqual(['hello'])
  })

  test('gets a warning if it only ever answers with errors', async () => {
    const { warnings } = await withServer(
      'http.createServer((_, response) => response.writeHead(404).end()).listen(80)',
      "await fetch('http://api')",
    )
    expect(warnings).toEqual([expect.stringContaining('api has answered every HTTP request with an error')])
  })

  test('may start late, but a call to a port on which it never listens is a mistake', async () => {
    const server = 'await sleep(500); http.createServer().listen(3000)'
    expect(await withServer(server, "console.log(await attempt('http://api:3000'))")).toMatchObject({
      logs: ['ECONNREFUSED'],
      violations: [],
    })
    const { violations } = await withServer(server, "await attempt('http://api:3001')")
    expect(violations[0]?.message).toMatch(
      /app-1 connects to api:3001 at .*no process listens there \(only on api:3000\)/,
    )
  })
})

test('a client with sockets of its own reaches a handler', async () => {
  const { logs } = await runMain(
    `const socket = (await import('node:tls')).connect(443, 'bank.test')
    await once(socket, 'secureConnect')
    for (const part of ['POST /a HTTP/1.1\\r\\ncontent-le', 'ngth: 4\\r\\n\\r\\nab', 'cd']) socket.write(await sleep(1, part))
    console.log((await text(socket)).split('\\n').at(-1))`,
    {
      head,
      fields: "http: { 'bank.test': async (request) => new Response(request.url + ' ' + await request.text()) },",
    },
  )
  expect(logs).toEqual(['https://bank.test/a abcd'])
})
