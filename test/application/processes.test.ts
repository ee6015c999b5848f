import { describe, expect, test } from 'vitest'
import type { Fault } from '../../src/sim/faults/fault.ts'
import { runMain } from '../support/applications/one-process.ts'

const atCall = (when: 'before' | 'after', strike: Fault['strike'], client?: string): Omit<Fault, 'id'> => ({
  trigger: { on: 'step', step: 'effect', when, nth: 1 },
  strike,
  ...(client === undefined ? {} : { client }),
})
const at = (atMs: number, strike: Fault['strike']): Omit<Fault, 'id'> => ({
  trigger: { on: 'time', atMs },
  client: 'app-1',
  strike,
})
const kill = { kind: 'process-kill', downMs: 100 } as const
const IDLE = 'exited with code 0, because it had no socket or timer left'

describe('the end of a process', () => {
  test('it lives while it has a timer or a server, but not for a timer without ref', async () => {
    const { lines } = await runMain(
      `setInterval(() => {}, 100).unref()
      const server = createServer().listen(3000, () => console.log('listens'))
      setTimeout(() => server.close(() => console.log('closed')), 500).unref()`,
      { head: "import { createServer } from 'node:http'" },
    )
    expect(lines).toEqual(['listens', 'closed', IDLE])
  })

  test.for([
    "throw new Error('boom')",
    "setTimeout(() => { throw new Error('boom') })",
    "process.nextTick(() => { throw new Error('boom') })",
    "queueMicrotask(() => { throw new Error('boom') })",
    "void Promise.reject(new Error('boom'))",
  ])('%s ends it, and it restarts', async (statement) => {
    const { lines } = await runMain(`if (outside.calls.push(1) === 1) ${statement}`)
    expect(lines).toEqual([
      expect.stringMatching(/^exited with an uncaught error: Error: boom \(.*app\.sim\.mjs:4\)$/),
      'restarts',
      IDLE,
    ])
  })

  test('a listener can handle an uncaught error', async () => {
    const { lines } = await runMain(
      `process.on('unhandledRejection', (error) => console.log(error)); void Promise.reject('boom')`,
    )
    expect(lines).toEqual(['continues after an unhandledRejection: boom', 'boom', IDLE])
  })

  test('nothing runs after process.exit, and the policy decides about a restart', async () => {
    const body = `setTimeout(console.log, 1, 'timer'); if (outside.calls.push(1) < 2) process.exit(3); process.exit(); console.log('after')`
    expect((await runMain(body)).lines).toEqual(['exited with code 3', 'restarts', 'exited with code 0'])
    expect((await runMain(body, { process: "restart: 'never'," })).lines).toEqual(['exited with code 3'])
    expect((await runMain(body, { process: "restart: 'always'," })).lines[3]).toBe('restarts')
  })

  test('SIGTERM ends it, or is handled, or is followed by a kill; it restarts in each case', async () => {
    const linesWith = async (handler: string) => {
      const body = `if (outside.calls.push(1) > 1) return; const timer = setInterval(() => effect('work', () => {}), 4000); ${handler}`
      const { lines } = await runMain(body, { faults: [at(10, { kind: 'clean-restart', downMs: 100 })] })
      return lines.filter((line) => !line.startsWith('calls')).slice(0, 2)
    }
    expect(await linesWith('')).toEqual(['exited on SIGTERM', 'restarts'])
    expect(await linesWith("process.on('SIGTERM', () => clearInterval(timer))")).toEqual([IDLE, 'restarts'])
    expect(await linesWith("process.on('SIGTERM', () => console.log('ignored'))")).toEqual(['ignored', 'restarts'])
  })
})

test('each incarnation has its own modules and environment, and each run its own globals', async () => {
  const body = `console.log(name, next(), process.env.SEEN); process.env.SEEN = 'yes'; globalThis.leftOver = 1; await effect('work', () => {})`
  const { logs } = await runMain(body, {
    head: "import { next } from './counter.ts'",
    files: { 'counter.ts': 'let count: number = 0; export const next = () => ++count' },
    process: 'count: 2,',
    faults: [atCall('after', kill, 'app-1')],
  })
  expect(logs).toEqual(['app-1 1 undefined', 'app-2 1 undefined', 'app-1 1 undefined'])
  expect([process.env['SEEN'], Reflect.get(globalThis, 'leftOver')]).toEqual([undefined, undefined])
})

test('a second instance runs for a while, and is then asked to stop', async () => {
  const { entries } = await runMain('setInterval(() => {}, 1000); console.log(name)', {
    faults: [at(10, { kind: 'second-instance', forMs: 500 })],
  })
  expect(entries.map(({ who, what }) => `${who} ${what}`)).toEqual([
    'app-1 logs: app-1',
    'app-2 logs: app-2',
    'app-2 exited on SIGTERM',
  ])
})

describe('an effect', () => {
  const body =
    "const start = Date.now(); console.log(await effect('charge', async () => outside.calls.push(Date.now() - start > 2000)), outside.calls.join())"

  test('has not happened after a kill before it, and has happened after a kill that follows it', async () => {
    expect((await runMain(body, { faults: [atCall('before', kill, 'asker')] })).logs).toEqual(['1 false'])
    expect((await runMain(body, { faults: [atCall('after', kill, 'asker')] })).logs).toEqual(['2 false,false'])
  })

  test('happens late after a pause or a delay before it', async () => {
    expect((await runMain(body, { faults: [atCall('before', { kind: 'pause', forMs: 3000 }, 'asker')] })).logs).toEqual(
      ['1 true'],
    )
    expect((await runMain(body, { faults: [atCall('before', { kind: 'slow-call', byMs: 3000 })] })).logs).toEqual([
      '1 true',
    ])
  })

  test('is shown with its line and with what it has changed, and passes an error on', async () => {
    const { lines } = await runMain(`await effect('charge', () => outside.calls.push({ id: 7 }))
      await effect('refund', () => { throw new Error('no') }).catch((error) => console.log(error.message))`)
    expect(lines[0]).toMatch(/^calls charge at .*app\.sim\.mjs:4: calls\[0\] = { id: 7 }$/)
    expect(lines.slice(1, 3)).toEqual([expect.stringMatching(/mjs:5: throws Error: no$/), 'no'])
  })
})

describe('a call of fetch', () => {
  const fields =
    "http: { 'bank.test': async (request, { outside }) => Response.json(outside.calls.push(await request.text())) },"
  const body = `const response = await fetch('https://bank.test/charges', { method: 'POST', body: 'p-1', signal: AbortSignal.timeout(1000) }).catch(String)
    console.log(await response.json?.() ?? response.split(':')[0], outside.calls.join())`

  test.for([
    ['is served', [], '1 p-1'],
    ['can lose its request', [atCall('before', { kind: 'lost-call' })], 'TypeError'],
    ['can lose its response', [atCall('after', { kind: 'lost-call' })], 'TypeError p-1'],
    ['can time out', [atCall('after', { kind: 'slow-call', byMs: 2000 })], 'TimeoutError p-1'],
  ] as const)('%s', async ([, faults, expected]) => {
    expect((await runMain(body, { fields, faults })).logs).toEqual([expected])
  })
})

describe('checks', () => {
  test('an always check fails at the effect that violates it, even if a later one repairs that', async () => {
    const body = "await effect('add', () => outside.calls.push(1)); await effect('remove', () => outside.calls.pop())"
    const { violations } = await runMain(body, {
      fields: 'always: { empty: ({ outside }) => outside.calls.length === 0 },',
    })
    expect(violations).toMatchObject([
      { kind: 'safety', invariant: 'empty', message: 'the check returns false after app-1 has called add' },
    ])
  })

  test('an eventually check waits for slow work, and then fails as a lack of progress', async () => {
    const fields = 'eventually: { done: ({ outside }) => outside.calls.length === 1 },'
    const violationsAfter = async (ms: number) =>
      (await runMain(`setTimeout(() => outside.calls.push(1), ${ms})`, { fields })).violations
    expect(await violationsAfter(40_000)).toEqual([])
    expect(await violationsAfter(400_000)).toMatchObject([{ kind: 'liveness', invariant: 'done' }])
  })

  test('a check that throws fails with its error and line, and one that is asynchronous is refused', async () => {
    const failure = async (check: string) =>
      (await runMain('', { fields: `always: { odd: ${check} },` })).violations[0]!.message
    expect(await failure('({ outside }) => outside.missing.length')).toMatch(
      /^the check throws TypeError: .*app\.sim\.mjs:2\)/,
    )
    expect(await failure('async () => false')).toContain('returns a promise')
  })
})
