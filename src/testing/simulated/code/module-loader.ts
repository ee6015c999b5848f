/**
 * Loads what a bundle does not contain, for one evaluation of it. Files whose names are computed are evaluated again each time,
 * in the sandbox of their caller. Node's modules, native addons and `sharedPackages` are loaded once for all runs.
 */

import nodeModule from 'node:module'
import { dirname, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { BuiltIns } from '../limits/built-ins.ts'
import { loadAddon } from '../sandbox/addons.ts'
import { type Sandbox, withoutSandbox } from '../sandbox/sandbox.ts'
import { nativeClients, sharedPackages } from './bundle.ts'
import { ownNames, type UnbundledFiles } from './unbundled-files.ts'

export interface LoaderOptions {
  readonly sandbox: Sandbox
  readonly builtIns: BuiltIns
  readonly files: UnbundledFiles
  isBundled(path: string): boolean
}

/** Inside a run, `samsa/sim` only has to hand a definition through. */
const same = <T>(definition: T): T => definition
const samsaSim = { defineSimulation: same, defineWorkload: same, defineInvariant: same }

/** The function of `node:module` that packages such as module-alias replace. */
const RESOLVE_HOOK = '_resolveFilename'

export class ModuleLoader {
  readonly #options: LoaderOptions
  readonly #cache: Record<string, { exports: unknown }> = Object.create(null)
  readonly #extensions = { ...Reflect.get(nodeModule, '_extensions') }
  readonly #nodeModule = {
    ...nodeModule,
    createRequire: (from: string | URL) =>
      this.requireOf(() => (String(from).startsWith('file:') ? fileURLToPath(from) : String(from))),
  }

  constructor(options: LoaderOptions) {
    this.#options = options
  }

  /** Returns a `require`. `from` returns the path of the file that is calling it. */
  requireOf(from: () => string): (id: string) => unknown {
    const require = (id: string) => this.load(String(id), from())
    const ofNode = () => nodeModule.createRequire(from()).resolve
    const resolve = (id: string, options?: { paths?: string[] }) => ofNode()(id, options)
    resolve.paths = (id: string) => ofNode().paths(id)
    return Object.assign(require, { resolve, extensions: this.#extensions, cache: this.#cache, main: undefined })
  }

  load(id: string, from: string, isShared = sharedPackages.includes(id)): unknown {
    const { sandbox, builtIns } = this.#options
    const name = id.replace(/^node:/, '')
    // Only the first process would otherwise pay for the random numbers and timers of a shared module.
    const loadOnce = (): object => withoutSandbox(() => nodeModule.createRequire(from)(id))
    if (name === 'process' || name === 'console') return sandbox.globals[name]
    if (name === 'samsa/sim') return samsaSim
    if (name === 'module') return this.#nodeModule
    if (nativeClients.test(name)) {
      sandbox.refuse(
        `the native client ${name}`,
        'test it in real time with assertUnderFaults from samsa/fast-check, or use kafkajs or @platformatic/kafka',
      )
    }
    if (isShared) return loadOnce()
    if (id === 'node:sqlite') return loadAddon(sandbox, id, loadOnce)
    if (id.startsWith('node:') || nodeModule.isBuiltin(id)) {
      const exports = loadOnce()
      builtIns.watch(name, exports)
      return exports
    }
    const path = this.#resolve(id, from)
    return path.endsWith('.node') ? loadAddon(sandbox, path, loadOnce) : this.#evaluate(path, from)
  }

  #resolve(id: string, from: string): string {
    const { files, sandbox } = this.#options
    try {
      return files.resolve(id, from)
    } catch (error) {
      if (Reflect.get(this.#nodeModule, RESOLVE_HOOK) !== Reflect.get(nodeModule, RESOLVE_HOOK)) {
        const advice = 'if it is an alias, add it to `paths` in tsconfig.json'
        sandbox.warn(`the module ${id}`, `it was not found, and hooks into Node's loader have no effect; ${advice}`)
      }
      throw error
    }
  }

  #evaluate(path: string, from: string): unknown {
    const { files, sandbox, isBundled } = this.#options
    if (path in this.#cache) return this.#cache[path]!.exports
    if (!/node_modules|\.json$/.test(path) && isBundled(path)) {
      sandbox.warn(
        `a second copy of ${relative('.', path).replaceAll(sep, '/')}`,
        'modules that are loaded by a computed name share no variables with the others, so import them by literal names',
      )
    }
    const require = this.requireOf(() => path)
    const parent = this.#cache[from] ?? { filename: from }
    const module = {
      id: path,
      filename: path,
      path: dirname(path),
      paths: [],
      children: [],
      parent,
      require,
      exports: {},
    }
    this.#cache[path] = module
    try {
      const evaluate = files.compiled(path)(...ownNames.map((name) => sandbox.globals[name]))
      evaluate.call(module.exports, module.exports, require, module, path, module.path)
    } catch (error) {
      delete this.#cache[path]
      throw error
    }
    return module.exports
  }
}
