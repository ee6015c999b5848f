/** The files of an application. Each is read and compiled once in a thread, when it is first needed. */

import { SourceMap, type SourceMapping } from 'node:module'
import { delimiter, dirname, extname, resolve } from 'node:path'
import { compileFunction } from 'node:vm'
import type { TsConfigResult } from 'get-tsconfig'
import { readText } from '../../../project/project-files.ts'
import { slowWork } from '../../../real/slow-work.ts'
import { messageOf } from '../../../world/message-of.ts'
import { withPrismaHooks } from '../prisma/runtime-hooks.ts'
import { withoutSandbox } from '../sandbox/sandbox.ts'
import { ConstEnumFinder } from './compile/const-enums.ts'
import { discardingStatement } from './compile/discarded-calls.ts'
import { LINK, type ModuleSyntax, rewriteModule, rewriteScript } from './compile/module-syntax.ts'
import { compileError, type Transpiled, TypeScriptProject, transpile } from './compile/typescript.ts'
import { type Condition, isPackageFile, Resolver } from './resolver.ts'

/** The global names that stand for a sandbox's own objects. */
export const ownNames = ['process', 'console', 'globalThis', 'global']
const parameters = [LINK, 'exports', 'require', 'module', '__filename', '__dirname', ...ownNames]

/**
 * What a file's imports mean.
 *
 * - `node`: they run before the file, and the default export of a CommonJS module is its `module.exports`.
 * - `bundler`: the same, except that a module with `__esModule` has a default export of its own.
 * - `commonjs`: as `bundler`, but each is a call of `require` at its own place, as TypeScript emits it.
 * - `no-interop`: as `commonjs`, and `import * as f` gives `module.exports` itself.
 */
export type Dialect = 'node' | 'bundler' | 'commonjs' | 'no-interop'

export interface SourceFile extends Partial<Transpiled> {
  /** Takes the values of `parameters`. Returns the function of a CommonJS module, or the generator function of an ES module. */
  instantiate(...values: unknown[]): (...values: unknown[]) => unknown
  /** What the places in its stack traces refer to. */
  readonly evaluated: string
  /** Undefined for a CommonJS module. */
  readonly syntax?: ModuleSyntax
  readonly dialect: Dialect
}

export class SourceFiles {
  /** By path, the files that were transpiled elsewhere, because this thread cannot run esbuild. */
  readonly transpiled = new Map<string, Transpiled>()
  readonly #isDebugged: boolean
  readonly #resolver = new Resolver()
  readonly #enums = new ConstEnumFinder(this.#resolver)
  readonly #files = new Map<string, SourceFile>()
  readonly #maps = new Map<string, SourceMap>()
  readonly #projects = new Map<string, TypeScriptProject>()
  /** By the importing file and the name. */
  readonly #resolved = { alias: new Map(), import: new Map(), require: new Map() }

  /** With `isDebugged`, a debugger shows the original sources. */
  constructor(isDebugged: boolean) {
    this.#isDebugged = isDebugged
  }

  /** Returns the path if the name is an alias in tsconfig.json, and otherwise the name. */
  alias(id: string, from: string): string {
    return cached(
      cached(this.#resolved.alias, from, () => new Map()),
      id,
      () => this.#resolver.alias(id, from) ?? id,
    )
  }

  /** `nodePath` is the process's NODE_PATH. @throws Node's error if there is no such module */
  resolve(
    id: string,
    from: { readonly filename: string; readonly paths: string[] },
    condition: Condition,
    nodePath = '',
  ): string {
    const own = cached(this.#resolved[condition], nodePath + from.filename, () => new Map())
    return cached(own, id, () => {
      const further = nodePath.split(delimiter).flatMap((folder) => (folder === '' ? [] : resolve(folder)))
      return this.#resolver.resolve(id, from.filename, condition, [...from.paths, ...further])
    })
  }

  /** @throws {ApplicationError} if it does not compile */
  at(path: string): SourceFile {
    return cached(this.#files, path, () => this.compile(path, withPrismaHooks(readText(path))))
  }

  /** The file is read again when it is next needed. */
  forget(path: string): void {
    this.#files.delete(path)
    this.#maps.delete(path)
  }

  /** Whether it is a file of the application, and not of a package. */
  isOwn(path: string): boolean {
    return this.#files.has(path) && !isPackageFile(path)
  }

  get ownPaths(): readonly string[] {
    return [...this.#files.keys()].filter((path) => !isPackageFile(path))
  }

  /** For the call at a place in a stack trace, the offset of the statement that drops its result, if one does. */
  discardingStatement(path: string, line: number, column: number): number | undefined {
    return withoutSandbox(() => discardingStatement(this.at(path).evaluated, line, column))
  }

  /** The line in the source for a place in a stack trace. Returns undefined if the file is not the application's. */
  lineAt(path: string, line: number, column: number): number | undefined {
    const file = this.#files.get(path)
    if (file?.map === undefined) return file && line
    const map = cached(this.#maps, path, () => new SourceMap(JSON.parse(file.map!)))
    return ((map.findEntry(line - 1, column - 1) as Partial<SourceMapping>).originalLine ?? line - 1) + 1
  }

  /** @throws {ApplicationError} */
  compile(path: string, text: string): SourceFile {
    slowWork.publish(path)
    const source = text.replace(/^\ufeff?(#!.*)?/, '')
    if (/\.(json|txt)$/.test(path)) {
      const value = `${extname(path) === '.json' ? 'JSON.parse' : ''}(${JSON.stringify(source)})`
      return { ...wrapped('function ()', `module.exports = ${value}`, path), dialect: 'node' }
    }
    const isModule =
      /\.m[jt]s$/.test(path) || (!/\.c[jt]s$/.test(path) && this.#resolver.manifestOf(dirname(path))?.type === 'module')
    const isTyped = /\.[cm]?tsx?$/.test(path)
    const asItIs = isTyped ? undefined : this.#compileJavaScript(path, { code: source }, isModule ? 'node' : 'bundler')
    if (typeof asItIs === 'object') return asItIs
    const config = isPackageFile(path) ? undefined : this.#resolver.configOf(dirname(path))
    const project =
      config && isTyped && cached(this.#projects, config.path, () => new TypeScriptProject(config, this.#enums))
    const transpiled =
      this.transpiled.get(path) ?? (project ? project.transpile(path, source) : transpile(path, source, config))
    const file = this.#compileJavaScript(path, transpiled, isModule ? 'node' : dialectOf(config))
    if (typeof file === 'object') return file
    throw compileError(path, [{ line: 1, text: file }])
  }

  /** As in Node, a file that is not valid as CommonJS is an ES module. Returns a message if it is neither. */
  #compileJavaScript(
    path: string,
    text: Pick<Transpiled, 'code'> & Partial<Transpiled>,
    dialect: Dialect,
  ): SourceFile | string {
    const { code, map } = text
    const comment =
      this.#isDebugged && map
        ? `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`
        : ''
    const asScript = (): SourceFile => {
      const compiled = wrapped(
        'function (exports, require, module, __filename, __dirname)',
        rewriteScript(code) + comment,
        path,
      )
      return { ...text, ...compiled, dialect: map === undefined ? 'node' : dialect }
    }
    const asModule = (): SourceFile => {
      const syntax = rewriteModule(code)
      return {
        ...text,
        syntax,
        dialect,
        ...wrapped(`${syntax.isAsync ? 'async ' : ''}function* ()`, syntax.body + comment, path),
      }
    }
    let problem = ''
    for (const attempt of dialect === 'node' ? [asModule] : [asScript, asModule]) {
      try {
        return attempt()
      } catch (error) {
        if (!(error instanceof SyntaxError)) throw error
        problem = messageOf(error)
      }
    }
    return problem
  }
}

function dialectOf(config: TsConfigResult | undefined): Dialect {
  const { module = 'commonjs', esModuleInterop } = config?.config.compilerOptions ?? {}
  if (config === undefined || !/^(commonjs|node)/i.test(module)) return 'bundler'
  return esModuleInterop === true ? 'commonjs' : 'no-interop'
}

/** The code gets a function of its own, because it may declare one of the parameters. The parentheses spare V8 a second pass. */
function wrapped(head: string, code: string, filename: string): Pick<SourceFile, 'instantiate' | 'evaluated'> {
  const evaluated = `return (${head} {${code}\n})`
  return { evaluated, instantiate: compileFunction(evaluated, parameters, { filename }) as SourceFile['instantiate'] }
}

/** Only the first process would otherwise pay for the random numbers and timers of the work. */
function cached<T>(known: Map<string, T>, key: string, compute: () => T): T {
  return known.getOrInsertComputed(key, () => withoutSandbox(compute))
}
