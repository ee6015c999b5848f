import { createServer } from 'node:net'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runMain } from '../support/applications/one-process.ts'

const sleep = "import { setTimeout as sleep } from 'node:timers/promises'"

describe('time', () => {
  test('timers fire in the order of their virtual times, and every clock follows them', async () => {
    const { logs } = await runMain(
      `const [wall, now, hr] = [Date.now(), performance.now(), process.hrtime.bigint()]
      const say = (what) => console.log(what, Date.now() - wall)
      setTimeout(say, 3000, 'late')
      clearTimeout(Number(setTimeout(say, 10, 'cleared')))
      const interval = setInterval(() => Date.now() - wall > 2000 ? clearInterval(interval) : say('interval'), 900)
      AbortSignal.timeout(1500).onabort = () => say('abort')
      setImmediate(() => console.log('immediate'))
      await promisify(setTimeout)(2500)
      console.log(Math.round(performance.now() - now), process.hrtime.bigint() - hr, new Date() - wall, new Date().getUTCFullYear())`,
      { head: "import { promisify } from 'node:util'" },
    )
    expect(logs).toEqual([
      'immediate',
      'interval 900',
      'abort 1500',
      'interval 1800',
      '2500 2500000000n 2500 2026',
      'late 3000',
    ])
  })

  test('a wait can be aborted, and dates stay dates', async () => {
    const { logs } = await runMain(
      `await sleep(1e6, 1, { signal: AbortSignal.timeout(5) }).catch((error) => console.log(error.name))
      class Day extends Date {}
      console.log(new Day() instanceof Day, new Date(0).constructor === Date, structuredClone(new Date(5)) instanceof Date)`,
      { head: sleep },
    )
    expect(logs).toEqual(['AbortError', 'true true true'])
  })

  test('a loop that waits for the clock ends, and blocks its process meanwhile', async () => {
    const { logs } = await runMain(`const start = Date.now()
      setTimeout(() => console.log(Date.now() - start), 10)
      while (Date.now() < start + 2000);`)
    expect(logs).toEqual(['2000'])
  })

  test("the test's own clock and timers stay real", async () => {
    await runMain('')
    const start = performance.now()
    await new Promise((resolve) => setTimeout(resolve, 20))
    expect(performance.now() - start).toBeGreaterThan(15)
    expect(Math.abs(Date.now() - performance.timeOrigin - performance.now())).toBeLessThan(1000)
  })
})

test('random numbers depend on the seed and the instance, and on nothing else', async () => {
  const draw = async (seed: number) => {
    const body = `console.log(Math.random(), crypto.randomUUID(), randomBytes(4).toString('hex'), randomInt(1e9),
      crypto.getRandomValues(new Uint32Array(1))[0], getRandomValues(new Uint32Array(1))[0], (await promisify(randomBytes)(4)).toString('hex'))`
    const head =
      "import { getRandomValues, randomBytes, randomInt } from 'node:crypto'; import { promisify } from 'node:util'"
    return (await runMain(body, { seed, head, process: 'count: 2,' })).logs
  }
  const first = await draw(1)
  const other = await draw(2)
  const again = await draw(1)
  expect(again).toEqual(first)
  const values = [...first, ...other].flatMap((line) => line.split(' '))
  expect(new Set(values).size).toBe(4 * 7)
})

test('compression, key derivation and reading files complete in virtual time', async () => {
  const { logs } = await runMain(
    `const packed = await promisify(zlib.gzip)(await readFile(new URL('settings.txt', import.meta.url)))
    console.log(String(await promisify(zlib.gunzip)(packed)), await text(Readable.from([packed]).pipe(zlib.createGunzip())))
    console.log((await promisify(pbkdf2)('a', 'b', 1, 4, 'sha256')).length)
    console.log(Object.keys(await WebAssembly.instantiate(Buffer.from('0061736d01000000', 'hex'))).join())
    await readFile('/missing').catch((error) => console.log(error.code))`,
    {
      head: `import zlib from 'node:zlib'; import { promisify } from 'node:util'; import { readFile } from 'node:fs/promises'
        import { pbkdf2 } from 'node:crypto'; import { Readable } from 'node:stream'; import { text } from 'node:stream/consumers'`,
      files: { 'settings.txt': 'euros' },
    },
  )
  expect(logs).toEqual(['euros euros', '4', 'module,instance', 'ENOENT'])
})

test('a socket reaches a broker by its name or its address, and sees a refusal, a timeout and a close', async () => {
  const { logs } = await runMain(
    `const { address } = await lookup('broker')
    await once(connect(1, 'broker'), 'connect').catch((error) => console.log(error.code))
    const socket = connect({ host: address, port: 9092, timeout: 100 })
    await once(socket, 'timeout')
    socket.write(Buffer.from('0000000a0012000000000007ffff', 'hex'))
    console.log((await once(socket, 'data'))[0].readInt32BE(4))
    console.log(await once(socket.end(), 'close'))`,
    {
      head: "import { connect } from 'node:net'; import { once } from 'node:events'; import { lookup } from 'node:dns/promises'",
    },
  )
  expect(logs).toEqual(['ECONNREFUSED', '7', '[ false ]'])
})

test('Web Crypto completes in virtual time', async () => {
  const { logs } = await runMain(`const [start, data] = [Date.now(), Buffer.from('a')]
    const key = await crypto.subtle.importKey('raw', data, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])
    const expected = require('node:crypto').createHmac('sha256', data).update(data).digest()
    console.log(expected.equals(Buffer.from(await crypto.subtle.sign('HMAC', key, data))), Date.now() - start <= 1)
    await crypto.subtle.digest('none', data).catch(({ name }) => console.log(name))`)
  expect(logs).toEqual(['true true', 'NotSupportedError'])
})

test('an HTTP server sets no real timer', async () => {
  const { logs } = await runMain(
    `let timers = 0
    const hook = createHook({ init: (_, type) => void (timers += type === 'Timeout') }).enable()
    const server = createServer().listen(80)
    await once(server, 'listening')
    hook.disable()
    server.closeAllConnections()
    server.close(() => console.log(timers))`,
    {
      head: "import { createHook } from 'node:async_hooks'; import { once } from 'node:events'; import { createServer } from 'node:http'",
    },
  )
  expect(logs).toEqual(['0'])
})

test('a global variable that a run has replaced is restored', async () => {
  await runMain('globalThis.fetch = () => "replaced"')
  expect((await runMain('console.log(fetch.name)')).logs).toEqual(['fetch'])
})

test('reflect-metadata is loaded once, because its copies would never be collected', async () => {
  const files = { 'node_modules/reflect-metadata/index.js': 'exports.users = []' }
  const head = "import { users } from 'reflect-metadata'"
  expect((await runMain('console.log(users.push(name))', { head, files, process: 'count: 2,' })).logs).toEqual([
    '1',
    '2',
  ])
})

describe('what cannot be simulated', () => {
  test.for([
    ["(await import('node:http2')).connect('http://bank.test')", 'HTTP/2'],
    ["(await import('node:child_process')).execSync('true')", 'a child process'],
    ["new (await import('node:worker_threads')).Worker('', { eval: true })", 'a worker thread'],
    ["(await import('node:dgram')).createSocket('udp4').bind(0, '127.0.0.1')", 'UDP'],
    ["(await import('node:fs')).truncateSync(import.meta.filename)", 'fs.truncateSync'],
    ["await import('kafka-crab-js')", 'the native client kafka-crab-js'],
    ["await crypto.subtle.generateKey('Ed25519', true, ['sign'])", 'the generation of a key'],
  ])('%s is refused by name and line, even if the error is caught', async ([call, name]) => {
    const { violations } = await runMain(`try { ${call} } catch {}`)
    expect(violations[0]).toMatchObject({ invariant: 'the application can be simulated' })
    expect(violations[0]!.message).toContain(`app-1 uses ${name}`)
    expect(violations[0]!.message).toMatch(/app\.sim\.mjs:4, which cannot be simulated; \w/)
  })

  test('no connection reaches a real server', async () => {
    let accepted = 0
    const server = createServer(() => accepted++).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await new Promise((resolve) => server.once('listening', resolve))
    const { port } = server.address() as { port: number }
    for (const call of [
      `(await import('node:net')).connect(${port}, '127.0.0.1')`,
      `new (await import('node:net')).Socket().connect({ port: ${port} })`,
      `(await import('node:http')).get('http://127.0.0.1:${port}')`,
      `await fetch('http://127.0.0.1:${port}')`,
    ]) {
      const { violations } = await runMain(call)
      expect(violations[0]?.message, call).toContain(`:${port}`)
    }
    expect(accepted).toBe(0)
  })
})
