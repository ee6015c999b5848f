/** `samsa course broker` with the starters, with bad input, and with programs that misbehave. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'
import { withoutSignals } from '../support/platform.ts'
import { isInstalled } from '../support/processes/commands.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const samsa = samsaInTests()
const read = (name: string): string => readFileSync(samsa.path(name), 'utf8')
const refused = (text: string) => ({ code: 64, stderr: expect.stringContaining(text) })

test('the starter in TypeScript registers, and fails at the first request', async () => {
  expect(await samsa.run('course', 'start', '.', '--broker', 'typescript')).toMatchObject({ code: 0 })
  writeFileSync(samsa.path('broker.js'), transformSync(read('broker.ts'), { loader: 'ts' }).code)
  const { code, stdout } = await samsa.run('course', 'broker', '--', process.execPath, 'broker.js')
  expect(code).toBe(10)
  expect(stdout).toMatch(/instead of responding to ApiVersions v0.*00 12 +header.apiKey = 18.*not implemented: key 18/s)
  expect(stdout).toMatch(/- 6: Failover\n0 of 60 points/)
})

test('the starter in Python runs by its folder’s command, in Korean', async ({ skip }) => {
  skip(!isInstalled('python3'), 'python3 is not installed')
  await samsa.run('course', 'start', '.', '--broker', 'python', '--lang', 'ko')
  for (const [, link] of read('README.md').matchAll(/\]\((.*?)\)/g)) expect(read(link!)).toContain('## Kafka에서는')
  // As on Windows.
  writeFileSync(samsa.path('samsa-broker.json'), read('samsa-broker.json').replace('python3', 'py'))
  const { code, stdout } = await samsa.run('course', 'broker')
  expect(code).toBe(10)
  expect(stdout).toMatch(/ApiVersions v0에 응답하지 않고.*NotImplementedError: key 18.*60점 중 0점/s)
})

test('a second start keeps the student’s work', async () => {
  writeFileSync(samsa.path('broker.py'), 'mine')
  expect((await samsa.run('course', 'start', '.', '--broker', 'python')).stdout).toContain(
    '1 existing file(s) were kept',
  )
  expect(read('broker.py')).toBe('mine')
})

test('a missing command, a wrong stage and an invalid project file are usage errors', async () => {
  expect(await samsa.run('course', 'broker')).toMatchObject(refused('there is no command'))
  expect(await samsa.run('course', 'broker', '--stage', '7', '--', 'x')).toMatchObject(refused('1 to 6'))
  for (const text of ['{', 'null', '{"run":["a"]}', '{"run":"a","biuld":"b"}']) {
    writeFileSync(samsa.path('samsa-broker.json'), text)
    expect(await samsa.run('course', 'broker')).toMatchObject(refused('samsa-broker.json is invalid'))
  }
})

test('a command that does not exist and a build that fails are explained', async () => {
  expect((await samsa.run('course', 'broker', '--', 'no-such-broker')).stdout).toMatch(
    /could not be started|exited with/,
  )
  writeFileSync(samsa.path('samsa-broker.json'), JSON.stringify({ build: 'echo syntax error&& exit 3', run: 'x' }))
  expect(await samsa.run('course', 'broker')).toMatchObject({
    code: 10,
    stdout: expect.stringMatching(/The build exited with code 3.*\n +syntax error/),
  })
})

/** What the programs below can use. Each notes the ids of its processes. */
const PRELUDE = `
  const { connect, createServer } = require('node:net')
  const note = (pid) => require('node:fs').appendFileSync('pids', pid + '\\n')
  const forever = () => setInterval(() => {}, 1000)
  const controller = () => connect(process.env.CONTROLLER_PORT, '127.0.0.1').on('error', () => {})
  const flood = (stream, text) => stream.write(text.repeat(10000), () => setTimeout(flood, 1, stream, text))
  const fork = (options) => note(require('node:child_process').spawn(process.execPath, ['-e', 'setTimeout(() => {}, 120000)'], options).pid)
  const broker = (onRequest) => {
    const server = createServer((socket) => socket.on('error', () => {}).on('data', () => onRequest(socket))).listen(0, '127.0.0.1', () => {
      const lines = controller()
      lines.write(JSON.stringify({ type: 'register', port: server.address().port }) + '\\n')
      lines.on('data', (line) => lines.write(JSON.stringify({ type: 'applied', version: JSON.parse(line).version }) + '\\n'))
    })
  }
  note(process.pid)
`

function startProgram(code: string) {
  mkdirSync(samsa.path('scratch'))
  writeFileSync(samsa.path('program.cjs'), PRELUDE + code)
  const scratch = samsa.path('scratch')
  const env = { TMPDIR: scratch, TEMP: scratch, NODE_DISABLE_COMPILE_CACHE: '1' }
  return samsa.start(['course', 'broker', '--', process.execPath, 'program.cjs'], env)
}

function isRunning(pid: string): boolean {
  try {
    process.kill(Number(pid), 0)
    // In a container, nobody may collect an orphan that has died.
    return process.platform !== 'linux' || !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ')
  } catch {
    return false
  }
}

async function expectNothingLeft(): Promise<void> {
  await expect.poll(() => read('pids').trim().split('\n').filter(isRunning)).toEqual([])
  expect(readdirSync(samsa.path('scratch'))).toEqual([])
}

test.for([
  ['never registers', 'forever()', 'has not connected to CONTROLLER_PORT within 10 s'],
  ['never confirms', `controller().write('{"type":"register","port":1}\\n'); forever()`, 'has not confirmed this line'],
  [
    'hangs at a request',
    'broker(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0))',
    'has not responded to ApiVersions v0 within 5 s',
  ],
  [
    'floods its output',
    `flood(process.stdout, '\\x1b[2J\\x07noise\\n'); broker((socket) => socket.end())`,
    'closed the connection',
  ],
  ['floods the controller', `flood(controller(), 'x')`, 'has sent the controller an unexpected line: xxx'],
  ['floods a client', `broker((socket) => flood(socket, '\\0\\0\\0\\x04abcd'))`, 'must repeat the correlationId'],
  ['sends garbage', `broker((socket) => socket.write('HTTP/1.1 400 Bad Request'))`, 'cannot have the size 1213486160'],
  [
    'forks and crashes',
    `fork({ stdio: 'inherit' }); fork({ detached: true, stdio: 'ignore' }); broker(() => process.exit(3))`,
    'exited with code 3',
  ],
  ['goes into the background', `fork({ stdio: 'inherit' }); process.exit()`, 'in the foreground'],
] as const)('a program that %s gets a short message, and leaves nothing behind', async ([, code, message]) => {
  const { code: exitCode, stdout } = await startProgram(code).ended
  expect(stdout).toContain(message)
  expect(exitCode).toBe(10)
  expect(stdout.length).toBeLessThan(8000)
  expect(stdout.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u)
  await expectNothingLeft()
})

test('Ctrl-C leaves nothing behind', async ({ skip }) => {
  skip(...withoutSignals)
  writeFileSync(samsa.path('pids'), '')
  const running = startProgram(`fork({ detached: true, stdio: 'ignore' }); forever()`)
  await expect.poll(() => read('pids').trim().split('\n').length).toBe(2)
  running.child.kill('SIGINT')
  expect(await running.ended).toMatchObject({ code: 130 })
  await expectNothingLeft()
})
