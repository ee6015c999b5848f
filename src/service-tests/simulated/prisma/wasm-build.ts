/**
 * The WebAssembly build of the query engine in the project's `@prisma/client`. It is compiled once in a thread. Each incarnation
 * has its own instance and memory, and its own copy of the JavaScript through which the instance reads time and random numbers.
 */

import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Sandbox, withoutSandbox } from '../sandbox/sandbox.ts'

/** Requests and responses are JSON. Further arguments differ between versions, and are passed on. */
type Call = (request: string, ...others: unknown[]) => Promise<string>

export interface WasmEngine
  extends Record<'connect' | 'disconnect' | 'query' | `${'start' | 'commit' | 'rollback'}Transaction`, Call> {
  readonly trace?: Call
}

export interface WasmBuild {
  readonly QueryEngine: new (options: object, log: (line: string) => void, adapter: object) => WasmEngine
  /** Older engines take JSON columns as values, and need this for JSON's null. Newer ones take text. */
  readonly jsonNull: string | undefined
}

interface Bindings extends Pick<WasmBuild, 'QueryEngine'> {
  __wbg_set_wasm(exports: object): void
}

interface Compiled extends Pick<WasmBuild, 'jsonNull'> {
  readonly module: object
}

const wasm: {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object, imports: object) => { readonly exports: { __wbindgen_start?(): void } }
} = Reflect.get(globalThis, 'WebAssembly')

const FILE = 'query_engine_bg.postgresql'
const JSON_NULL = '$__prisma_null'

const compiled = new Map<string, Compiled>()
const started = new WeakSet<Bindings>()

/** `require` is that of Prisma's runtime, and `version` that of the generated client. */
export function loadWasmBuild(sandbox: Sandbox, require: NodeJS.Require, version: string): WasmBuild {
  const path = join(runtimeFolder(sandbox, require, version), FILE)
  const { module, jsonNull } = compiled.getOrInsertComputed(path, () => withoutSandbox(() => compile(path)))
  const bindings: Bindings = require(`${path}.js`)
  if (!started.has(bindings)) {
    started.add(bindings)
    const { exports } = new wasm.Instance(module, { './query_engine_bg.js': bindings })
    bindings.__wbg_set_wasm(exports)
    exports.__wbindgen_start?.()
  }
  return { QueryEngine: bindings.QueryEngine, jsonNull }
}

export function isAtLeast(version: string, major: number, minor: number): boolean {
  const [ownMajor = 0, ownMinor = 0] = version.split('.').map(Number)
  return ownMajor > major || (ownMajor === major && ownMinor >= minor)
}

/** A client that is generated into a folder of the project has a copy of the runtime, without this build. */
function runtimeFolder(sandbox: Sandbox, require: NodeJS.Require, version: string): string {
  for (const id of ['../package.json', '@prisma/client/package.json']) {
    try {
      const manifest = require(id)
      if (manifest.name === '@prisma/client' && manifest.version === version)
        return join(dirname(require.resolve(id)), 'runtime')
    } catch (error) {
      if (Object(error).code !== 'MODULE_NOT_FOUND') throw error
    }
  }
  return sandbox.refuse(
    `a client of Prisma ${version} without @prisma/client ${version}`,
    'install that version, whose WebAssembly engine samsa needs, or run `prisma generate` again',
  )
}

function compile(path: string): Compiled {
  const bytes = existsSync(`${path}.wasm`)
    ? readFileSync(`${path}.wasm`)
    : Buffer.from(/[\w+/]{1000}[^'"`]*/.exec(readFileSync(`${path}.wasm-base64.js`, 'latin1'))![0], 'base64')
  return { module: new wasm.Module(bytes), jsonNull: bytes.includes(JSON_NULL) ? JSON_NULL : undefined }
}
