import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { pathOfPackage, runMain, written } from '../support/applications/one-process.ts'

type Files = Readonly<Record<string, string>>

/** Runs the first file as a process. */
const runFile = (files: Files, process = '') =>
  runMain('', { files, process: `file: '${Object.keys(files)[0]}', ${process}` })

const programs: Readonly<Record<string, Files>> = {
  'live bindings, hidden names and every form of export': {
    'main.mjs': `import anonymous, { count, add, self, 'a b' as spaced, inner, rest } from './lib.mjs'
      import * as all from './lib.mjs'
      const before = count
      add()
      const hide = (count) => { { var add = 1 } try { throw 2 } catch (self) { return [count, add, self] } }
      const late = (a = count) => { var count = 9; return a }
      class Holder { count = count; [spaced]() {} static { let add = 0 } }
      count: for (const add of [1]) break count
      console.log(JSON.stringify([before, { count }, hide(5), late(), new Holder(), self(), self\`\`, anonymous(), inner.default, rest, Object.keys(all).sort()]))`,
    'lib.mjs': `export let count = 0, { a, ...rest } = { a: 1, b: 2 }
      export function add() { count++ }
      export function self() { return typeof this }
      export { a as 'a b' }
      export default function () { return 'anonymous' }
      export * as inner from './inner.mjs'
      export * from './inner.mjs'`,
    'inner.mjs': 'export const count = -1, more = 1; export default (1, 2)',
  },
  'a circle through a barrel, and top-level await': {
    'main.mjs': "console.log('main', slow); import { slow } from './index.mjs'",
    'index.mjs': "export * from './a.mjs'; export * from './slow.mjs'; export * from './b.mjs'",
    'a.mjs': "import { hoisted } from './index.mjs'; console.log('a', hoisted())",
    'slow.mjs':
      "export let slow; for await (slow of [new Promise((done) => setTimeout(done, 5, 'late'))]) console.log(slow)",
    'b.mjs': "console.log('b'); export function hoisted() { return 'hoisted' }",
  },
  'both kinds of modules in each other, and the maps of packages': {
    'main.cjs': `console.log(require('dual'), require('#own').default, require('./lib/'), require('./lib'))
      import('./other.mjs').then(() => import('missing')).catch(({ code }) => console.log(code))`,
    'other.mjs': `import dual from 'dual'; import compiled, { named } from './compiled.cjs'
      import data from './package.json' with { type: 'json' }
      console.log(dual, compiled.default, named, Object.keys(data))`,
    'compiled.cjs': "exports.__esModule = true; exports.default = 'own'; exports.named = 'named'",
    'lib.js': "module.exports = 'file'",
    'lib/index.js': "module.exports = 'folder'",
    'package.json': '{ "imports": { "#own": "./compiled.cjs" } }',
    'node_modules/dual/package.json': '{ "exports": { "import": "./a.mjs", "require": "./a.cjs" } }',
    'node_modules/dual/a.mjs': "export default 'imported'",
    'node_modules/dual/a.cjs': "module.exports = 'required'",
  },
  'the main module, sloppy mode, computed names, the cache and hooks': {
    'main.js': `const Module = require('module'), resolve = Module._resolveFilename
      Module._resolveFilename = (id, ...rest) => resolve(id.replace('@models', __dirname + '/models'), ...rest)
      require.extensions['.sql'] = (module) => { module.exports = 'sql' }
      for (file of require('fs').readdirSync(__dirname + '/models')) console.log(require('@models/' + file) === require('./models/a'))
      delete require.cache[require.resolve('./models/a')]
      console.log(require('./models/a'), require('./a.sql'), require.main === module, !module.parent, process.argv[1] === __filename)
      return`,
    'models/a.js': "console.log('loaded', require.main === module, this === exports)",
    'a.sql': 'SELECT 1',
  },
  'aliases of tsconfig-paths, which lead to the compiled files, and NODE_PATH': {
    'dist/main.js': `require('tsconfig-paths').register({ baseUrl: __dirname, paths: { '@lib/*': ['lib/*'], own: ['lib/a'] } })
      process.env.NODE_PATH = __dirname + '/more'
      require('module').Module._initPaths()
      console.log(require('@lib/a'), require('own'), require('b'))`,
    'dist/lib/a.js': "module.exports = 'compiled'",
    'dist/more/b.js': "module.exports = 'more'",
    'src/lib/a.ts': "module.exports = 'source'",
    'tsconfig.json': '{ "compilerOptions": { "paths": { "@lib/*": ["./src/lib/*"] } } }',
    'node_modules/tsconfig-paths/index.js': `module.exports = require(${pathOfPackage('tsconfig-paths')})`,
  },
}

test.for(Object.entries(programs))('%s: the same output as in Node', async ([, files]) => {
  const output = execFileSync(process.execPath, ['--no-warnings', written(files)], {
    encoding: 'utf8',
    env: { ...process.env, FORCE_COLOR: '0' },
  })
  const { lines, warnings } = await runFile(files)
  expect([lines, warnings]).toEqual([[...output.trim().split('\n'), expect.stringContaining('exited with code 0')], []])
})

test('a file gets its arguments and its environment', async () => {
  const files = { 'main.mjs': 'console.log(import.meta.main, process.argv.slice(2), [process.env.PORT])' }
  expect((await runFile(files, "args: ['a'], env: { PORT: 80 },")).logs).toEqual(["true [ 'a' ] [ '80' ]"])
})

test('a misspelt import is an error, with its line', async () => {
  const { lines } = await runFile(
    { 'main.mjs': "\nimport { b } from './a.mjs'", 'a.mjs': 'export const a = 1' },
    "restart: 'never',",
  )
  expect(lines[0]).toMatch(/has no export named b \(.*main.mjs:2\)/)
})

test('a file that does not compile ends the run, even if the error is caught', async () => {
  const { violations } = await runMain("await import('./a.js').catch(() => {})", { files: { 'a.js': '\nlet = = 1' } })
  expect(violations[0]?.message).toMatch(/does not compile:\n.*a.js:2: /)
})

describe('TypeScript that compiles to CommonJS', () => {
  const project = {
    'tsconfig.json': `{ // as in NestJS
      "compilerOptions": { "module": "commonjs", "target": "es2021", "experimentalDecorators": true, "emitDecoratorMetadata": true,
      "baseUrl": ".", "paths": { "@lib/*": ["src/*"] } } }`,
    'node_modules/typescript/index.js': `module.exports = require(${pathOfPackage('typescript')})`,
    'node_modules/callable/index.js': "module.exports = () => 'called'",
  }

  test('imports in the order of its statements, by aliases, and without interop', async () => {
    const { logs } = await runFile({
      'src/main.ts': `import * as callable from 'callable'
        process.env.STATE = callable()
        import { state } from '@lib/state'
        import same = require('src/state.js')
        console.log(state, same.state)`,
      'src/state.ts': 'export const state: string = process.env.STATE',
      ...project,
    })
    expect(logs).toEqual(['called called'])
  })

  test('imports by the aliases of a hook that replaces require', async () => {
    const { logs } = await runFile({
      'src/main.ts': "import './hook'; import { state } from '~state'; console.log(state)",
      'src/hook.js': `const { prototype } = require('module'), load = prototype.require
        prototype.require = function (id) { return load.call(this, id.replace('~', __dirname + '/')) }`,
      'src/state.ts': "export const state = 'found'",
      ...project,
    })
    expect(logs).toEqual(['found'])
  })

  test('has the const enums of packages, however it reaches them', async () => {
    const uses = {
      named: "import { Level } from 'deep'; console.log(Level.High)",
      renamed: "import { Grade as G } from 'deep'; console.log(G['High'])",
      nested: "import * as deep from 'deep'; console.log(deep.Codes.Inner.One)",
      barrel: "import { Mode } from '@lib/all'; console.log(Mode.Fast)",
      types: "import { Only } from '@only/types'; console.log(Only.A)",
      global: 'console.log(Everywhere.B)',
    }
    const { lines } = await runFile({
      'src/main.ts': Object.keys(uses)
        .map((name) => `import './${name}'`)
        .join('\n'),
      ...Object.fromEntries(Object.entries(uses).map(([name, text]) => [`src/${name}.ts`, text])),
      'src/all.ts': "export { Mode } from 'outer/sub'",
      'node_modules/deep/package.json': '{ "types": "types/index.d.ts" }',
      'node_modules/deep/index.js': '',
      'node_modules/deep/types/index.d.ts': "export * from './enums.js'; export { Level as Grade } from './enums.js'",
      'node_modules/deep/types/enums.d.ts': `export declare const enum Level { High = 'high' }
        export declare namespace Codes { const enum Inner { Zero, One } }`,
      'node_modules/outer/sub.js': '',
      'node_modules/outer/sub.d.ts': "export * from 'inner'",
      'node_modules/inner/index.d.ts': "export const enum Mode { Fast = 'fast' }",
      'node_modules/@types/only__types/index.d.ts': "export const enum Only { A = 'a' }",
      'node_modules/@types/global/index.d.ts': "declare const enum Everywhere { B = 'b' }",
      ...project,
    })
    expect(lines.slice(0, -1)).toEqual(['high', 'high', '1', 'fast', 'a', 'b'])
  })

  test.for(['tsconfig.app.json', 'tsconfig.lib.json'])('has metadata in a workspace of Nx with %s', async (name) => {
    const { logs } = await runFile({
      'main.ts': `Reflect.metadata = (_, type) => () => console.log(type.name)
        const Column = () => {}
        class Order { @Column id: string }
        delete Reflect.metadata`,
      ...project,
      'tsconfig.json': '{ "files": [] }',
      [name]: JSON.stringify({
        compilerOptions: { experimentalDecorators: true, emitDecoratorMetadata: name.includes('app') || undefined },
      }),
    })
    expect(logs).toEqual(['String'])
  })

  test('has the metadata and the constants that depend on other files', async () => {
    const { lines } = await runFile(
      {
        'src/main.ts':
          "Reflect.metadata = (_, type) => (_, key) => console.log(key, type?.name); try { require('./order') } finally { delete Reflect.metadata }",
        'src/order.ts': `import { Line, State, Store } from './line'
        import { Event } from 'only-types'
        import { Base, Shape } from 'deep'
        import callable = require('callable')
        const Column = () => {}
        export class Order { @Column state: State; @Column store: Store; @Column line: Line; @Column at: Date
          @Column event: Event; @Column base: Base; @Column shape: Shape }
        throw new Error(Level.High + callable())`,
        'src/line.ts': `import { Order } from './order'
        const Column = () => {}
        export enum State { Open = 'open' }
        export interface Store { id: string }
        export class Line { @Column order: Order }`,
        'src/level.d.ts': "declare const enum Level { High = 'high ' }",
        'node_modules/@types/only-types/index.d.ts': 'export interface Event { id: string }',
        'node_modules/deep/index.d.ts': "export * from './more'",
        'node_modules/deep/more.d.ts': 'export class Base {}; export interface Shape { id: string }',
        'node_modules/deep/index.js': 'exports.Base = class Base {}',
        ...project,
      },
      "restart: 'never',",
    )
    expect(lines).toEqual([
      ...[
        'order undefined',
        'state String',
        'store Object',
        'line Line',
        'at Date',
        'event Object',
        'base Base',
        'shape Object',
      ],
      expect.stringMatching(/Error: high called \(.*order.ts:8\)/),
    ])
  })
})
