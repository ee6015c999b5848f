/** The compiled code of a simulation. It can be evaluated any number of times, and maps stack traces back to the sources. */

import { Console } from 'node:console'
import { isBuiltin, SourceMap, type SourceMapping } from 'node:module'
import { dirname, relative, resolve, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compileFunction } from 'node:vm'
import type { BuiltIns } from '../limits/built-ins.ts'
import type { Sandbox } from '../sandbox/sandbox.ts'
import { BUNDLE_SUFFIX, type Bundle, EXPORT, LOAD } from './bundle.ts'
import type { Globals } from './globals.ts'
import { ModuleLoader } from './module-loader.ts'
import { ownNames, UnbundledFiles } from './unbundled-files.ts'

/** What the evaluations of one run have in common. */
export interface Realm {
  readonly globals: Globals
  readonly builtIns: BuiltIns
}

type Evaluate = (
  onExports: (exports: { default?: unknown }) => void,
  load: (id: string, isShared: boolean) => unknown,
  require: (id: string) => unknown,
  ...own: unknown[]
) => Promise<void>

export class ApplicationCode {
  readonly warnings: readonly string[]
  readonly #files = new UnbundledFiles()
  readonly #path: string
  readonly #url: string
  readonly #evaluate: Evaluate
  readonly #sourceMap: string
  #parsedMap: SourceMap | undefined
  #bundled: ReadonlySet<string> | undefined

  /** `path` is the absolute path of the simulation's file. With `isDebugged`, a debugger shows the original sources. */
  constructor(path: string, { script, sourceMap, warnings }: Bundle, isDebugged: boolean) {
    this.warnings = warnings
    this.#path = path
    this.#url = pathToFileURL(path).href + BUNDLE_SUFFIX
    this.#sourceMap = sourceMap
    const map = isDebugged
      ? `//# sourceMappingURL=data:application/json;base64,${Buffer.from(sourceMap).toString('base64')}`
      : ''
    // The script starts on the first line, so that its source map fits.
    const body = `'use strict';return (async () => {${script}\n})()\n${map}`
    this.#evaluate = compileFunction(body, [EXPORT, LOAD, 'require', ...ownNames], {
      filename: this.#url,
    }) as Evaluate
  }

  /** Evaluates all modules from scratch, with the sandbox's own global variables. Resolves to the file's default export. */
  async evaluate(sandbox: Sandbox, { globals, builtIns }: Realm): Promise<unknown> {
    let exported: unknown
    const ownConsole = new Console({
      stdout: process.stdout,
      stderr: process.stderr,
      colorMode: false,
      ignoreErrors: false,
    })
    const view = globals.viewOf(sandbox)
    Object.assign(sandbox.globals, { console: Object.assign(ownConsole, { Console }), globalThis: view, global: view })
    const loader = new ModuleLoader({
      sandbox,
      builtIns,
      files: this.#files,
      isBundled: (path) => this.#isBundled(path),
    })
    const require = loader.requireOf(() => this.#callerPath() ?? this.#path)
    const load = (id: string, isShared: boolean) => loader.load(id, this.#path, isShared)
    Object.assign(sandbox.globals.process, {
      getBuiltinModule: (id: string) => (isBuiltin(id) ? load(id, false) : undefined),
    })
    const onExports = (exports: { default?: unknown }): void => {
      exported = exports.default
    }
    await this.#evaluate(onExports, load, require, ...ownNames.map((name) => sandbox.globals[name]))
    // A CommonJS file may have been compiled from an ES module.
    return typeof exported === 'object' && exported !== null && 'default' in exported ? exported.default : exported
  }

  /** The places of a stack trace in the application, innermost first, as `src/app.ts:12`. */
  placesIn(stack: string): readonly string[] {
    return this.#placesIn(stack).map(({ path, line }) => `${relative('.', path).replaceAll(sep, '/')}:${line}`)
  }

  /** ` at src/app.ts:12` for the code that is running, or an empty string. */
  callerClause(stack = deepStack()): string {
    const place = this.ownPlaceIn(stack) ?? this.placesIn(stack)[0]
    return place === undefined ? '' : ` at ${place}`
  }

  /** False if the innermost code of the application that is running is a package's. */
  isOwnCodeCalling(): boolean {
    return this.#callerPath()?.includes('node_modules') === false
  }

  /** The innermost place in the user's own code, preferably outside the simulation's file. */
  ownPlaceIn(stack: string): string | undefined {
    const own = this.placesIn(stack).filter((place) => !place.includes('node_modules/'))
    const file = `${relative('.', this.#path).replaceAll(sep, '/')}:`
    return own.find((place) => !place.startsWith(file)) ?? own[0]
  }

  /** `TypeError: x is not a function (src/app.ts:12)`. */
  describe(error: unknown): string {
    if (!(error instanceof Error)) return String(error)
    const places = this.placesIn(error.stack ?? '')
    const place = places.find((each) => !each.includes('node_modules/'))
    return `${error.name}: ${error.message}${place === undefined ? '' : ` (${place})`}`
  }

  #callerPath(): string | undefined {
    return this.#placesIn(deepStack())[0]?.path
  }

  #placesIn(stack: string): readonly Place[] {
    return stack
      .split('\n')
      .flatMap((frame) => (frame.includes(this.#url) ? this.#bundledPlace(frame) : this.#unbundledPlace(frame)) ?? [])
  }

  #bundledPlace(frame: string): Place | undefined {
    this.#parsedMap ??= new SourceMap(JSON.parse(this.#sourceMap))
    const [, line, column] = /^:(\d+):(\d+)/.exec(frame.split(this.#url)[1]!) ?? []
    const { originalSource: source, originalLine = 0 } = entryAt(this.#parsedMap, line, column)
    if (source === undefined || /<stdin>|^run-time:/.test(source)) return undefined
    return { path: this.#pathOf(source), line: originalLine + 1 }
  }

  #unbundledPlace(frame: string): Place | undefined {
    const [, path = '', line, column] = /^\s*at (?:.*? \(|async )?(.*):(\d+):(\d+)\)?$/.exec(frame) ?? []
    const { sourceMaps } = this.#files
    if (!sourceMaps.has(path)) return undefined
    const { originalLine = Number(line) - 1 } = entryAt(sourceMaps.get(path), line, column)
    return { path, line: originalLine + 1 }
  }

  #isBundled(path: string): boolean {
    this.#bundled ??= new Set(JSON.parse(this.#sourceMap).sources.map((source: string) => this.#pathOf(source)))
    return this.#bundled.has(path)
  }

  #pathOf(source: string): string {
    return resolve(dirname(this.#path), decodeURIComponent(source))
  }
}

interface Place {
  readonly path: string
  readonly line: number
}

function entryAt(map: SourceMap | undefined, line?: string, column?: string): Partial<SourceMapping> {
  return map === undefined || line === undefined ? {} : map.findEntry(Number(line) - 1, Number(column) - 1)
}

/** A stack trace that reaches the user's code through the frames of several libraries. */
export function deepStack(): string {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = 50
  const { stack = '' } = new Error()
  Error.stackTraceLimit = limit
  return String(stack)
}
