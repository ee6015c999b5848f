/**
 * Loads the file of an extension, in JavaScript or TypeScript, as an ES module or CommonJS. It is bundled with the files that it
 * imports, and needs no installed samsa beside it. It is the user's own code: nothing here is a security boundary.
 */

import { createHash } from 'node:crypto'
import { statSync } from 'node:fs'
import { createRequire, SourceMap } from 'node:module'
import { dirname, relative, resolve, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inspect } from 'node:util'
import { compileFunction } from 'node:vm'
import type { BuildFailure } from 'esbuild'
import { extensionProblem } from './check-extension.ts'
import type { Extension } from './extension.ts'
import { ExtensionError } from './extension-error.ts'

/** A valid extension. */
export interface LoadedExtension extends Required<Extension> {
  /** Its name in messages. */
  readonly file: string
  /** Describes what its code has thrown, with the line if that is known. */
  describe(error: unknown): string
}

interface Compiled {
  readonly digest: string
  evaluate(): Extension
  describe(error: unknown): string
}

const MESSAGES_MAX = 5
/** The name of the bundle in stack traces. It has no character that a path could make ambiguous. */
const BUNDLE = 'samsa-extension.js'
const EXPORT_ADVICE = 'export default defineExtension({ mutants: […], invariants: […], properties: […] })'

const same = <Definition>(definition: Definition): Definition => definition
/** What `samsa/sim` is for a file that samsa loads. */
export const definers = Object.fromEntries(
  ['Simulation', 'Workload', 'Invariant', 'Mutant', 'Design', 'Property', 'Extension'].map((kind) => [
    `define${kind}`,
    same,
  ]),
)

const REPEATABLE = 'a run must be repeatable'

/** These would make a run depend on more than its seed, or end it without a verdict. */
const refusedGlobals = {
  Math: Object.create(Math, {
    random: {
      value: refusal(
        'Math.random',
        REPEATABLE,
        'a command of a property has step.integer, and a mutant can count its calls',
      ),
    },
  }),
  setTimeout: refusal('setTimeout', REPEATABLE, 'a property has cluster.sleep'),
  setInterval: refusal('setInterval', REPEATABLE, 'a property has cluster.sleep'),
  process: Object.create(process, {
    exit: { value: refusal('process.exit', 'a run must end with a verdict', 'fail a check, or throw') },
  }),
}
const ownModules = new Map<string, unknown>([
  ['samsa/sim', definers],
  ['process', refusedGlobals.process],
  ['node:process', refusedGlobals.process],
])

/** By absolute path. Like a module, a file is read once in each thread. */
const compiled = new Map<string, Compiled>()

/** Evaluates the file again at each call, so that no run sees the variables of an earlier one. @throws {ExtensionError} */
export function loadExtension(file: string): LoadedExtension {
  const { evaluate, describe } = compiledOnce(file)
  return checkedExtension(evaluate(), file, describe)
}

/** Changes with the code of the file and of the files that it imports, but not with packages or the machine. @throws {ExtensionError} */
export function extensionDigest(file: string): string {
  return compiledOnce(file).digest
}

/** @throws {ExtensionError} */
export function checkedExtension(extension: Extension, file: string, describe = describeError): LoadedExtension {
  const problem = extensionProblem(extension)
  if (problem !== undefined) throw new ExtensionError(`${file}: ${problem}`)
  const { mutants = [], designs = [], invariants = [], properties = [] } = extension
  return { file, mutants, designs, invariants, properties, describe }
}

export function isDesignOf(extension: LoadedExtension | undefined, name: string | null | undefined): boolean {
  return extension?.designs.some((design) => design.name === name) === true
}

function compiledOnce(file: string): Compiled {
  return compiled.getOrInsertComputed(resolve(file), () => compile(file))
}

function compile(file: string): Compiled {
  const path = resolve(file)
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new ExtensionError(`${file} is not a file; give the file that has ${EXPORT_ADVICE}`)
  const { code, map } = bundle(file, path)
  const describe = (error: unknown): string => describeError(error) + placeOf(error, map, dirname(path))
  const meta = { url: pathToFileURL(path).href, filename: path, dirname: dirname(path) }
  const run = compileFunction(code, ['module', 'exports', 'require'], {
    filename: BUNDLE,
    contextExtensions: [{ __filename: path, __dirname: meta.dirname, __importMeta: meta, ...refusedGlobals }],
  })
  const requireBeside = createRequire(path)
  const evaluate = (): Extension => {
    const module: { exports: { readonly __esModule?: true; readonly default?: Extension } } = { exports: {} }
    try {
      run(module, module.exports, (id: string) => ownModules.get(id) ?? requireBeside(id))
    } catch (error) {
      throw new ExtensionError(`${file} cannot be loaded: it throws ${describe(error)}`, { cause: error })
    }
    const exported = module.exports?.__esModule ? module.exports.default : (module.exports as Extension)
    if (exported === undefined) throw new ExtensionError(`${file} has no default export; add ${EXPORT_ADVICE}`)
    return exported
  }
  return { digest: createHash('sha256').update(code).digest('hex').slice(0, 16), evaluate, describe }
}

function bundle(file: string, path: string): { readonly code: string; readonly map: SourceMap } {
  const { buildSync }: typeof import('esbuild') = createRequire(import.meta.url)('esbuild')
  try {
    const { outputFiles } = buildSync({
      entryPoints: [path],
      outfile: resolve(dirname(path), BUNDLE),
      write: false,
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'cjs',
      target: 'node26',
      define: { 'import.meta': '__importMeta' },
      sourcemap: 'external',
      sourcesContent: false,
      logLevel: 'silent',
    })
    const textOf = (suffix: string) => outputFiles.find((output) => output.path.endsWith(suffix))!.text
    return { code: textOf('.js'), map: new SourceMap(JSON.parse(textOf('.js.map'))) }
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>
    if (errors === undefined) throw error
    const lines = errors
      .slice(0, MESSAGES_MAX)
      .map(({ location, text }) => `  ${location === null ? '' : `${location.file}:${location.line}: `}${text}`)
    throw new ExtensionError([`${file} does not compile:`, ...lines].join('\n'))
  }
}

function describeError(error: unknown): string {
  return (error instanceof Error ? String(error) : inspect(error)).split('\n')[0]!
}

/** ` (bugs.ts:12)`, or nothing if no frame of the error is in the bundle. */
function placeOf(error: unknown, map: SourceMap, folder: string): string {
  const [, line, column] = new RegExp(`${BUNDLE}:(\\d+):(\\d+)`).exec(String(Object(error).stack)) ?? []
  const entry = line === undefined ? {} : map.findEntry(Number(line) - 1, Number(column) - 1)
  if (!('originalSource' in entry && 'originalLine' in entry)) return ''
  const source = relative('.', resolve(folder, decodeURI(String(entry.originalSource)))).replaceAll(sep, '/')
  return ` (${source}:${Number(entry.originalLine) + 1})`
}

function refusal(what: string, reason: string, instead: string): () => never {
  return () => {
    throw new Error(`${what} is not available, because ${reason}; ${instead}`)
  }
}
