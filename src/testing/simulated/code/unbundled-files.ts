/** Finds and compiles the files that a bundle lacks, because their names are computed. Each is compiled once per thread. */

import { readFileSync } from 'node:fs'
import { createRequire, SourceMap } from 'node:module'
import { dirname, extname, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compileFunction } from 'node:vm'
import { buildSync } from 'esbuild'
import { withoutSandbox } from '../sandbox/sandbox.ts'
import { BUNDLE_SUFFIX, compilerOptions, preparedSource } from './bundle.ts'
import { nearestConfig } from './decorator-metadata.ts'

/** The global names that stand for a sandbox's own objects. */
export const ownNames = ['process', 'console', 'globalThis', 'global']

/** Takes the values of `ownNames`, and returns the function of a CommonJS module. */
type Compiled = (...own: unknown[]) => (...ofModule: unknown[]) => void

export class UnbundledFiles {
  /** By path. A file that runs as it is has no map. */
  readonly sourceMaps = new Map<string, SourceMap | undefined>()
  readonly #paths = new Map<string, string>()
  readonly #compiled = new Map<string, Compiled>()

  /** Returns the path that `id` means in the file `from`. @throws Node's error if there is none */
  resolve(id: string, from: string): string {
    const key = `${from}\0${id}`
    const path = this.#paths.get(key) ?? withoutSandbox(() => find(id, from))
    this.#paths.set(key, path)
    return path
  }

  compiled(path: string): Compiled {
    const compiled = this.#compiled.get(path) ?? withoutSandbox(() => this.#compile(path))
    this.#compiled.set(path, compiled)
    return compiled
  }

  #compile(path: string): Compiled {
    const source = readFileSync(path, 'utf8').replace(/^\ufeff?(#!.*)?/, '')
    if (extname(path) === '.json') return wrapped(`module.exports = JSON.parse(${JSON.stringify(source)})`, path)
    this.sourceMaps.set(path, undefined)
    let isStrict = /\.(mjs|[cm]?ts)$/.test(path)
    try {
      const asItIs = isStrict ? undefined : wrapped(source, path)
      if (asItIs !== undefined && !/\bimport\s*\(/.test(source)) return asItIs
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      // Node recognizes an ES module in the same way.
      isStrict = true
    }
    const loader = path.endsWith('ts') ? 'ts' : 'js'
    const tsconfig = loader === 'ts' ? nearestConfig(dirname(path)) : undefined
    const [map, code] = buildSync({
      ...compilerOptions,
      ...(tsconfig !== undefined && { tsconfig }),
      stdin: { contents: preparedSource(path, source).contents, loader, sourcefile: path },
      outfile: path + BUNDLE_SUFFIX,
      write: false,
      format: 'cjs',
      banner: { js: isStrict ? "'use strict';" : '' },
    }).outputFiles
    this.sourceMaps.set(path, new SourceMap(JSON.parse(map!.text)))
    return wrapped(code!.text, path)
  }
}

/** The code gets a function of its own, because it may declare one of `ownNames`. */
function wrapped(code: string, filename: string): Compiled {
  const body = `return function (exports, require, module, __filename, __dirname) {\n${code}\n}`
  return compileFunction(body, ownNames, { filename, lineOffset: -1 }) as Compiled
}

function find(id: string, from: string): string {
  try {
    return createRequire(from).resolve(id.startsWith('file:') ? fileURLToPath(id) : id)
  } catch (error) {
    const isUnexported = (error as NodeJS.ErrnoException).code === 'ERR_PACKAGE_PATH_NOT_EXPORTED'
    const path = isUnexported ? findImport(id, dirname(from)) : undefined
    if (path === undefined) throw error
    return path
  }
}

/** Some packages export their files only to `import`, whose resolution Node does not offer for another folder. */
function findImport(id: string, folder: string): string | undefined {
  try {
    const options = { entryPoints: [id], absWorkingDir: folder, write: false, metafile: true }
    const { metafile } = buildSync({ ...options, platform: 'node', conditions: ['import'], logLevel: 'silent' })
    return resolve(folder, Object.keys(metafile!.inputs)[0]!)
  } catch {
    return undefined
  }
}
