/**
 * One evaluation of a file, and its side of `import` and `export`.
 *
 *     new ── link ──▶ linked ── evaluate ──▶ running ──▶ done
 *
 * A module that is reached again while it is running is part of a circle, and its importer goes on with what it has so far.
 */

import { pathToFileURL } from 'node:url'
import { types } from 'node:util'
import { unlessFailed } from '../../../world/caught.ts'
import { linkedFunction, type ModuleLink, type ModuleRequest } from './compile/module-syntax.ts'
import type { OwnModule } from './module-class.ts'
import { type Condition, isPackageFile } from './resolver.ts'
import type { SourceFile } from './source-files.ts'

/** An ES module, or a function that loads any other module and returns its exports. */
export type Dependency = ModuleInstance | (() => unknown)

export interface InstanceHost {
  /** The values of `ownNames`. */
  readonly globals: readonly unknown[]
  requireOf(module: OwnModule): object
  isMain(module: OwnModule): boolean
  pathOf(id: string, from: OwnModule, condition: Condition): string
  find(id: string, from: OwnModule, condition: Condition): Dependency
}

/** Undefined unless a top-level `await` is pending. */
type Pending = Promise<unknown> | undefined

export class ModuleInstance implements ModuleLink {
  readonly named: unknown[] = []
  readonly defaults: unknown[] = []
  readonly namespaces: unknown[] = []
  readonly module: OwnModule
  readonly #file: SourceFile
  readonly #host: InstanceHost
  readonly #condition: Condition
  readonly #dependencies: Dependency[] = []
  /** The modules that have `export *` of this one. */
  readonly #exporters: ModuleInstance[] = []
  #body: Iterator<number> | undefined
  #hasStarted = false
  #pending: Pending
  #failure: { readonly error: unknown } | undefined
  #meta: object | undefined

  constructor(module: OwnModule, file: SourceFile, host: InstanceHost) {
    this.module = module
    this.#file = file
    this.#host = host
    this.#condition = file.dialect === 'node' || file.dialect === 'bundler' ? 'import' : 'require'
  }

  get meta(): object {
    const { module } = this
    const resolve = (id: string): string => {
      if (/^(\.{0,2}\/|\w+:)/.test(id)) return new URL(id, pathToFileURL(module.filename)).href
      return pathToFileURL(this.#host.pathOf(id, module, 'import')).href
    }
    const { filename, path: dirname } = module
    this.#meta ??= { url: pathToFileURL(filename).href, filename, dirname, main: this.#host.isMain(module), resolve }
    return this.#meta
  }

  get Function(): ModuleLink['Function'] {
    return linkedFunction(this)
  }

  value(value: unknown): unknown {
    return value
  }

  async import(id: unknown): Promise<unknown> {
    await undefined
    const dependency = this.#find(String(id))
    if (typeof dependency === 'function') return this.#namespaceOf(dependency())
    await dependency.evaluate()
    return this.#namespaceOf(dependency.module.exports)
  }

  export(getters: readonly (readonly [string, () => unknown])[]): void {
    for (const [name, get] of getters) this.#define(name, this.#file.map === undefined ? get : orUndefined(get))
  }

  /** @throws what the module or one of its imports throws */
  evaluate(): Pending {
    if (this.#failure !== undefined) throw this.#failure.error
    if (this.#hasStarted) return this.module.loaded ? undefined : this.#pending
    this.#hasStarted = true
    try {
      this.#link()
      this.#pending = this.#start()
      return this.#pending
    } catch (error) {
      this.#failure = { error }
      throw error
    }
  }

  /** The requests that are loaded before the first statement. */
  get #hoisted(): readonly ModuleRequest[] {
    const { requests = [], isAsync } = this.#file.syntax ?? {}
    return this.#condition === 'import' || isAsync ? requests : []
  }

  #link(): void {
    const { syntax } = this.#file
    if (syntax === undefined || this.#body !== undefined) return
    if (syntax.hasExports) this.module.exports = Object.create(null, NAMESPACE)
    this.#body = this.#call(undefined) as Iterator<number>
    this.#body.next()
    for (const index of this.#hoisted.keys()) this.#dependencyAt(index)
  }

  #call(self: unknown): unknown {
    const { module } = this
    const values = [module.exports, this.#host.requireOf(module), module, module.filename, module.path]
    return this.#file.instantiate(this, ...values, ...this.#host.globals).apply(self, values)
  }

  #start(): Pending {
    const { syntax } = this.#file
    if (syntax === undefined) {
      this.#call(this.module.exports)
      return this.#finish()
    }
    const waits = this.#hoisted.flatMap((_, index) => this.#load(index) ?? [])
    if (syntax.isAsync)
      return Promise.all(waits)
        .then(() => this.#body!.next())
        .then(() => this.#finish())
    return waits.length === 0 ? this.#run() : Promise.all(waits).then(() => this.#run())
  }

  #run(): Pending {
    for (let step = this.#body!.next(); step.done !== true; step = this.#body!.next()) {
      const pending = this.#condition === 'require' ? this.#load(step.value) : undefined
      if (pending !== undefined) return pending.then(() => this.#run())
    }
    return this.#finish()
  }

  #finish(): undefined {
    this.module.loaded = true
  }

  #find(id: string, request?: ModuleRequest): Dependency {
    try {
      return this.#host.find(id, this.module, this.#condition)
    } catch (error) {
      if (Object(error).code !== 'MODULE_NOT_FOUND') throw error
      const code = this.#condition === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND'
      throw Object.assign(
        request === undefined ? (error as Error) : this.#errorAt(request, `Could not resolve "${id}"`),
        { code },
      )
    }
  }

  #dependencyAt(index: number): Dependency {
    if (index in this.#dependencies) return this.#dependencies[index]!
    const request = this.#file.syntax!.requests[index]!
    const dependency = this.#find(request.id, request)
    this.#dependencies[index] = dependency
    if (typeof dependency === 'function') return dependency
    dependency.#link()
    if (request.exportsAll) dependency.#exporters.push(this)
    this.#bind(index, dependency.module.exports)
    return dependency
  }

  #load(index: number): Pending {
    const dependency = this.#dependencyAt(index)
    if (typeof dependency === 'function') return void this.#bind(index, dependency())
    const pending = dependency.evaluate()
    const { exports, loaded } = dependency.module
    // A file may import, and still assign to `module.exports`.
    if (exports !== this.named[index] || !isNamespace(exports)) this.#bind(index, exports)
    else if (loaded) this.#checkNames(this.#file.syntax!.requests[index]!, exports as object)
    return pending
  }

  /** A misspelt import would otherwise be undefined, with which a check can pass. */
  #checkNames(request: ModuleRequest, exports: object): void {
    if (this.#file.importsTypes || this.#condition === 'require' || isPackageFile(this.module.filename)) return
    const missing = request.names.find((name) => !(name in exports))
    if (missing !== undefined) throw this.#errorAt(request, `"${request.id}" has no export named ${missing}`)
  }

  #bind(index: number, exports: unknown): void {
    const { needsNamespace, exportsAll } = this.#file.syntax!.requests[index]!
    this.named[index] = exports
    this.defaults[index] = this.#hasOwnDefault(exports) ? exports : { default: exports }
    if (needsNamespace)
      this.namespaces[index] = this.#file.dialect === 'no-interop' ? exports : this.#namespaceOf(exports)
    if (!exportsAll) return
    for (const name of Object.keys(exports ?? {}))
      if (name !== 'default') this.#define(name, () => Object(exports)[name])
  }

  #define(name: string, get: () => unknown): void {
    const exports = this.module.exports as object
    if (Object.hasOwn(exports, name)) return
    Object.defineProperty(exports, name, { get, enumerable: true, configurable: true })
    if (name !== 'default') for (const exporter of this.#exporters) exporter.#define(name, get)
  }

  #hasOwnDefault(exports: unknown): boolean {
    return isNamespace(exports) || (this.#file.dialect !== 'node' && Object(exports).__esModule === true)
  }

  #namespaceOf(exports: unknown): unknown {
    if (this.#hasOwnDefault(exports)) return exports
    const holder = typeof exports === 'string' ? {} : Object(exports)
    const namespace = { __proto__: Object.getPrototypeOf(holder), default: exports }
    for (const name of Object.getOwnPropertyNames(holder).filter((each) => each !== 'default')) {
      const enumerable = Object.prototype.propertyIsEnumerable.call(holder, name)
      Object.defineProperty(namespace, name, { get: () => holder[name], enumerable })
    }
    return namespace
  }

  /** An error whose stack trace is the statement of the request. */
  #errorAt({ offset }: ModuleRequest, message: string): Error {
    const lines = this.#file.code!.slice(0, offset).split('\n')
    const stack = `Error: ${message}\n    at ${this.module.filename}:${lines.length}:${lines.at(-1)!.length + 1}`
    return Object.assign(new Error(message), { stack })
  }
}

const IS_NAMESPACE = Symbol('namespace')
const NAMESPACE = {
  __esModule: { value: true },
  [Symbol.toStringTag]: { value: 'Module' },
  [IS_NAMESPACE]: { value: true },
}

export function isNamespace(exports: unknown): boolean {
  return Object.hasOwn(Object(exports), IS_NAMESPACE) || types.isModuleNamespaceObject(exports)
}

/** TypeScript's own output gives undefined for an export that is read too early, and entities that refer to each other rely on that. */
function orUndefined(get: () => unknown): () => unknown {
  return () => unlessFailed(get)
}
