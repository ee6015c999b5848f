/**
 * `npm run build`, second half: what `require` gets where Node cannot load an ES module by it, which is the case in jest. Each entry
 * of the package becomes a file `index.cjs`, with the types in `index.d.cts`; `shared.cjs` has what two of them need. Reads what the compiler
 * has written to `dist`.
 */

import { readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import ts from 'typescript'

const dist = fileURLToPath(new URL('../dist', import.meta.url))
/** With forward slashes, so that the output is the same on every system. */
const placeOf = (path) => relative(dist, path).replaceAll(sep, '/')

/** A module that looks for files beside itself finds them from within the bundle, too. */
const ownPlaces = {
  name: 'own places',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, async ({ path }) => {
      if (!path.startsWith(dist + sep)) return undefined
      const source = await readFile(path, 'utf8')
      const place = JSON.stringify(placeOf(path))
      const url = `require('node:url').pathToFileURL(require('node:path').join(__samsa, ${place})).href`
      return { contents: source.replaceAll('import.meta.url', url) }
    })
  },
}

/** What a module of the folder imports from elsewhere in `dist` is taken from `shared.cjs`, where it is noted in `taken`. */
const fromShared = (folder, taken) => ({
  name: 'from shared',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\.\.\// }, ({ path, resolveDir }) => {
      const place = placeOf(join(resolveDir, path))
      if (!resolveDir.startsWith(join(dist, folder)) || place.startsWith(`${folder}/`)) return undefined
      taken.add(place)
      return { path: place, namespace: 'shared' }
    })
    onLoad({ filter: /.*/, namespace: 'shared' }, ({ path }) => ({
      contents: `module.exports = require('../../shared.cjs')[${JSON.stringify(path)}]`,
    }))
  },
})

const bundle = (outfile, options) =>
  build({
    outfile: join(dist, outfile),
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20.19',
    packages: 'external',
    // Names stay, for stack traces.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 120,
    logLevel: 'warning',
    banner: {
      js: `const __samsa = require('node:path').join(__dirname, ${JSON.stringify(relative(dirname(join(dist, outfile)), dist) || '.')})`,
    },
    ...options,
  })

await bundle('testing/matchers/jest.cjs', {
  entryPoints: [join(dist, 'testing/matchers/jest.js')],
  plugins: [ownPlaces],
})
await bundle('testing/simulated/index.cjs', {
  entryPoints: [join(dist, 'testing/simulated/index.js')],
  plugins: [ownPlaces],
})
// It starts clusters and makes plans: of the classes and the simulator there is one copy, that of the package.
const taken = new Set(['index.js'])
await bundle('testing/live/index.cjs', {
  entryPoints: [join(dist, 'testing/live/index.js')],
  external: ['../../shared.cjs'],
  plugins: [fromShared('testing/live', taken)],
})
await bundle('shared.cjs', {
  stdin: {
    contents: [...taken].map((place) => `export * as ${JSON.stringify(place)} from './${place}'`).join('\n'),
    resolveDir: dist,
  },
  plugins: [ownPlaces],
})
await writeFile(
  join(dist, 'index.cjs'),
  "module.exports = Object.defineProperty(require('./shared.cjs')['index.js'], '__esModule', { value: true })\n",
)
for (const entry of ['index', 'testing/simulated/index']) {
  await writeFile(join(dist, `${entry}.d.cts`), typesOf(join(dist, `${entry}.d.ts`)))
}
// Its types are made of those of fast-check, of which `require` gets others than `import`.
for (const file of await readdir(join(dist, 'testing/live'), { recursive: true })) {
  if (!file.endsWith('.d.ts')) continue
  const types = await readFile(join(dist, 'testing/live', file), 'utf8')
  await writeFile(join(dist, 'testing/live', file.replace('.d.ts', '.d.cts')), typesForRequire(types, file))
}
// What it adds to jest's types stands in the file that is imported.
await writeFile(
  join(dist, 'testing/matchers/jest.d.cts'),
  "export type * from './jest.js' with { 'resolution-mode': 'import' }\n",
)

/** Rewrites declarations of `samsa/fast-check` for `require`. Types from outside that folder come from the ES modules. */
function typesForRequire(declarations, file) {
  const isOwn = (specifier) => !join(dirname(file), specifier).startsWith('..')
  return declarations
    .replaceAll(/from '(\.[^']+)\.ts'/g, (all, module) => (isOwn(module) ? `from '${module}.cts'` : all))
    .replaceAll(/import\("(\.[^"]+)\.ts"\)/g, (_, module) =>
      isOwn(module) ? `import("${module}.cts")` : `import("${module}.ts", { with: { 'resolution-mode': 'import' } })`,
    )
    .replaceAll(/^import (?:type )?\{(.*)\} from '(\.\.\/[^']+\.ts)'/gm, (_, names, from) => {
      return `import type {${names.replaceAll('type ', '')}} from '${from}' with { 'resolution-mode': 'import' }`
    })
}

/** The same exports, taken from the ES module. */
function typesOf(file) {
  const program = ts.createProgram([file], { module: ts.ModuleKind.NodeNext, noLib: true, types: [] })
  const checker = program.getTypeChecker()
  const values = []
  const types = []
  for (const symbol of checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))) {
    const { flags } = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol
    const isTypeOnly = symbol.declarations.some(ts.isTypeOnlyExportDeclaration)
    if (isTypeOnly || !(flags & ts.SymbolFlags.Value)) types.push(symbol.name)
    else values.push({ name: symbol.name, isType: (flags & ts.SymbolFlags.Type) !== 0 })
  }
  return [
    "import type * as samsa from './index.js' with { 'resolution-mode': 'import' }",
    `export type { ${types.join(', ')} } from './index.js' with { 'resolution-mode': 'import' }`,
    ...values.map(({ name }) => `export declare const ${name}: typeof samsa.${name}`),
    ...values.filter(({ isType }) => isType).map(({ name }) => `export type ${name} = samsa.${name}`),
    '',
  ].join('\n')
}
