import { describe, expect, test } from 'vitest'
import { runMain } from '../support/applications/one-process.ts'

const head = `import { createRequire } from 'node:module'; const here = (name) => import.meta.dirname + '/' + name`
const files = {
  'list.cjs': 'module.exports = []',
  'plugins/load.cjs': 'module.exports = (name) => require(name)',
  'plugins/own.cjs': 'module.exports = []',
  'list.json': '[]',
  'list.mjs': 'export const list = []',
  'list.ts': 'export const list: number[] = []',
  'indirect.js': "export { list } from 'only-import'",
  'sloppy.cjs': "if (typeof implicit === 'undefined') implicit = []; module.exports = implicit",
  'node_modules/only-import/package.json': '{ "type": "module", "exports": { "import": "./list.js" } }',
  'node_modules/only-import/list.js': 'export const list = []',
}

/** The process adds to a list twice and logs its length. Then it is killed once. */
const killedWith = (list: string) =>
  runMain(
    `const add = async () => (${list}).push(1)
    await add()
    console.log(await add())
    if (outside.calls.push(1) === 1) process.kill(process.pid, 'SIGKILL')`,
    { head, files },
  )

test.for([
  'globalThis.list ??= []',
  'global.list ??= [], list',
  "globalThis[Symbol.for('list')] ??= []",
  "'list' in global || Object.defineProperty(global, 'list', { value: [] }), list",
  'globalThis.process.list ??= []',
  'global.console.list ??= []',
  "process.getBuiltinModule('process').list ??= []",
  "require(here('list.cjs'))",
  "require('./plugins/load.cjs')('./own.cjs')",
  "createRequire(import.meta.url)('./list.json')",
  "(await import(new URL('list.mjs', import.meta.url))).list",
  "(await import(here('list.ts'))).list",
  "(await import(here('indirect.js'))).list",
  "Function('return this')().list ??= []",
  "require('./sloppy.cjs')",
  "require('node:util').list ??= []",
])('a kill loses %s', async (list) => {
  expect(await killedWith(list)).toMatchObject({ logs: ['2', '2'], warnings: [] })
})

test.for([
  ['Math.list ??= []', 'Math.list'],
  ['Array.list ??= []', 'Array.list'],
])('%s survives a kill with a warning, but not the run', async ([list, name]) => {
  const expected = { logs: ['2', '4'], warnings: [expect.stringContaining(`${name} is shared by all processes`)] }
  expect([await killedWith(list!), await killedWith(list!)]).toMatchObject([expected, expected])
})

describe('global variables', () => {
  test("a process that replaces one of Node's does so only for itself", async () => {
    const body = `if (name === 'app-1') global.btoa = () => 'own'; setTimeout(() => console.log(name, btoa('a')), 100)`
    const { logs, warnings } = await runMain(body, { process: 'count: 2,' })
    expect([logs.sort(), warnings, btoa('a')]).toEqual([['app-1 own', 'app-2 YQ=='], [], 'YQ=='])
  })

  test('one that outside() sets is visible in every process, with a warning', async () => {
    const fields = 'outside: () => { globalThis.total = 0 },'
    expect(await runMain('console.log(++total)', { fields, process: 'count: 2,' })).toMatchObject({
      logs: ['1', '2'],
      warnings: [expect.stringContaining('globalThis.total is set outside the processes')],
    })
  })

  test('a check that reads a global of a process gets a warning', async () => {
    const options = { head: 'globalThis.charges ??= []', fields: 'always: { none: () => charges.length === 0 },' }
    const { warnings } = await runMain('charges.push(1)', options)
    expect(warnings).toEqual([expect.stringContaining('the checks read globalThis.charges')])
  })
})

test("loadEnvFile fills only the caller's environment, and keeps what is set", async () => {
  const body =
    "process.env.KEPT = 'own'; process.loadEnvFile(here('.env')); console.log(process.env.KEPT, process.env.ADDED)"
  const { logs } = await runMain(body, { head, files: { '.env': 'KEPT=file\nADDED=file' } })
  expect([logs, process.env['ADDED']]).toEqual([['own file'], undefined])
})

test('loadEnvFile reads a file as dotenv does', async () => {
  const text = 'A: 1\nB=2 # note\nnot a variable\nexport C = "x\\ny"\n=\nD=\n\t# E=0\nF=`a\nb`\rG=\'#\''
  const body =
    "process.loadEnvFile(here('.env')); console.log(JSON.stringify([...'ABCDEFG'].map((name) => process.env[name])))"
  const { logs } = await runMain(body, { head, files: { '.env': text } })
  expect(JSON.parse(logs[0]!)).toEqual(['1', '2', 'x\ny', '', null, 'a\nb', '#'])
})

test('an AsyncLocalStorage keeps its store in timers, callbacks and sockets', async () => {
  const { logs } = await runMain(`const storage = new (require('node:async_hooks').AsyncLocalStorage)()
    const log = () => console.log(storage.getStore())
    storage.run('timer', () => setTimeout(log, 1))
    storage.run('file', () => require('node:fs').stat('.', log))
    storage.run('socket', () => require('node:net').connect(9092, 'broker', log))`)
  expect(logs.sort()).toEqual(['file', 'socket', 'timer'])
})
