import { describe, expect, test } from 'vitest'
import type { Fault } from '../../src/sim/faults/fault.ts'
import { runMain } from '../support/applications/one-process.ts'

const head = `import http from 'node:http'; import https from 'node:https'; import { once } from 'node:events'
  import { text } from 'node:stream/consumers'; import { setTimeout as sleep } from 'node:timers/promises'`

function at(when: 'before' | 'after', name: string, strike: Fault['strike']): Omit<Fault, 'id'> {
  return { trigger: { on: 'step', step: 'effect', when, name, process: 'app', nth: 1 }, strike }
}

describe('node:http and node:https', () => {
  const fields = `http: { 'bank.test': async (request, { outside }) => {
    outside.calls.push(1)
    const echo = [request.method, request.url, request.headers.get('x-id'), await request.text()].join(' ')
    return new Response(echo, { status: 201, headers: { 'x-bank': 'yes' } })
  } },`

  test('reach the handler of their host, with a body of known or unknown length', async () => {
    const { logs, lines } = await runMain(
      `const show = async (request) => {
        const [response] = await once(request, 'response')
        console.log(response.statusCode, response.headers['x-bank'], await text(response))
      }
      await show(http.get('http://bank.test:8080//a?b=1', { headers: { 'x-id': 7 } }))
      await show(https.request('https://bank.test/whole', { method: 'POST' }).setHeader('x-id', 8).end('10 €'))
      const chunked = https.request('https://bank.test/chunks', { method: 'PUT' })
      chunked.write('a\\r\\n'.repeat(6))
      await sleep(5)
      await show(chunked.end('b'))`,
      { head, fields },
    )
    expect(logs).toEqual([
      '201 yes GET http://bank.test:8080//a?b=1 7',
      '201 yes POST https://bank.test/whole 8 10 €',
      '201 yes PUT https://bank.test/chunks  a',
      ...['a', 'a', 'a', 'a', 'a', 'b'],
    ])
    expect(lines).toContainEqual(expect.stringMatching(/^calls POST bank.test\/whole at .*app.sim.mjs:\d+: status 201/))
    expect(lines.at(-1)).toContain('exited with code 0')
  })

  test('see a lost response as a connection that has ended', async () => {
    const { logs } = await runMain(
      "console.log((await once(http.get('http://bank.test'), 'error'))[0].code, outside.calls.length)",
      { head, fields, faults: [at('after', 'bank.test', { kind: 'lost-call' })] },
    )
    expect(logs).toEqual(['ECONNRESET 1'])
  })

  test('time out in virtual time, which does not undo the call', async () => {
    const { logs } = await runMain(
      `const [start, request] = [Date.now(), http.get('http://slow.test', { timeout: 300 })]
      await once(request, 'timeout')
      console.log(Date.now() - start, (await once(request.destroy(), 'error'))[0].code)
      await sleep(1000)
      console.log(outside.calls.length)`,
      {
        head,
        fields:
          "http: { 'slow.test': (_, { outside }) => sleep(900).then(() => Response.json(outside.calls.push(1))) },",
      },
    )
    expect(logs).toEqual(['300 ECONNRESET', '1'])
  })
})

describe('an action', () => {
  test('finishes although its caller has died', async () => {
    const { logs } = await runMain(
      `if (outside.calls.length > 0) return console.log(outside.calls.join())
      setTimeout(() => process.exit(1), 50)
      await effect('write', async () => {
        outside.calls.push('lock')
        await sleep(100)
        outside.calls.push('unlock')
      })
      outside.calls.push('resumed')`,
      { head },
    )
    expect(logs).toEqual(['lock,unlock'])
  })

  test('keeps its caller alive while it runs, and no longer', async () => {
    const { lines } = await runMain(
      `await effect('lease', () => void setInterval(() => outside.calls.push(1), 400))
      console.log(await effect('wait', () => sleep(1000).then(() => outside.calls.length)))`,
      { head },
    )
    expect(lines.slice(-2)).toEqual(['2', 'exited with code 0, because it had no socket or timer left'])
  })
})

test.for([
  ['null', 'the check still returns null'],
  ['outside.calls.length', 'the check still returns 0'],
  ["outside.calls.length > 0 || 'no call'", 'the check "called" returns text'],
])('a check that returns %s does not pass', async ([result, message]) => {
  const { violations } = await runMain('', { fields: `eventually: { called: ({ outside }) => ${result} },` })
  expect(violations[0]?.message).toContain(message)
})
