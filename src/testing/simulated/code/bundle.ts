/**
 * Bundles a simulation's file and everything that it imports into one script. Each evaluation of that script has modules of
 * its own, which is how a process loses its memory when it is killed.
 *
 * The script imports nothing. It gets Node's modules, native addons and `samsa/sim` from its parameter `LOAD`.
 */

import { readFile } from 'node:fs/promises'
import { isBuiltin } from 'node:module'
import { dirname, extname, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type BuildFailure, build, type Loader, type Message, type OnLoadArgs, type Plugin } from 'esbuild'
import { messageOf } from '../../../world/message-of.ts'
import { ApplicationError } from '../application-error.ts'
import { withDecoratorMetadata } from './decorator-metadata.ts'

export interface Bundle {
  /** The body of an async function. It passes the file's exports to `EXPORT`. */
  readonly script: string
  /** As JSON. Its sources are relative to the folder of the file. */
  readonly sourceMap: string
  /** About code that the project's own compiler may treat differently. */
  readonly warnings: readonly string[]
}

/** The names of the script's parameters, besides `require`. */
export const EXPORT = '__samsaExport'
export const LOAD = '__samsaLoad'

/** In stack traces, the script has the name of the simulation's file with this ending. */
export const BUNDLE_SUFFIX = '.simulated.js'

/** Packages whose work is done by native threads. `LOAD` refuses them. */
export const nativeClients = /^(node-rdkafka|@confluentinc\/kafka-javascript|kafka-crab-js)(\/|$)/

/**
 * Packages that Node loads once for all processes. They keep their state in the objects of their callers. Loading the client
 * takes longer than a whole run. Each copy of reflect-metadata adds itself to a global list, which would keep all modules of
 * its incarnation in memory for ever.
 */
export const sharedPackages = ['@platformatic/kafka', 'reflect-metadata', 'reflect-metadata/lite']

export const compilerOptions = {
  platform: 'node',
  // One target for all versions of Node, so that they all run the same code.
  target: 'node20.19',
  supported: { 'dynamic-import': false },
  keepNames: true,
  sourcemap: 'external',
  sourcesContent: false,
  define: { 'import.meta': '{}' },
  legalComments: 'none',
  logLevel: 'silent',
} as const

const MESSAGES_MAX = 5

/** `path` is absolute. @throws {ApplicationError} if the code does not compile */
export async function bundle(path: string): Promise<Bundle> {
  try {
    const { outputFiles, warnings } = await build({
      ...compilerOptions,
      stdin: { contents: `import * as all from ${JSON.stringify(path)}; ${EXPORT}(all)`, resolveDir: dirname(path) },
      outfile: path + BUNDLE_SUFFIX,
      write: false,
      bundle: true,
      format: 'esm',
      // By default, a bundler prefers other builds of a package than Node does.
      mainFields: ['main'],
      conditions: [],
      plugins: [loadedAtRunTime, originalLocations],
    })
    const textOf = (extension: string) => outputFiles.find((file) => file.path.endsWith(extension))!.text
    const calls = warnings.filter(({ id }) => id === 'call-import-namespace').slice(0, MESSAGES_MAX)
    const advice = 'samsa compiles as with esModuleInterop, so use a default import or `import … = require(…)`'
    return {
      script: textOf('.js'),
      sourceMap: textOf('.map'),
      warnings: calls.map((call) => `${lineOf(call).trim()}; ${advice}`),
    }
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>
    if (errors === undefined)
      throw new ApplicationError(`cannot run esbuild, which compiles the simulation: ${messageOf(error)}`)
    throw new ApplicationError(
      ['the simulation does not compile:', ...errors.slice(0, MESSAGES_MAX).map(lineOf)].join('\n'),
    )
  }
}

function lineOf({ location, text }: Message): string {
  return location === null ? `  ${text}` : `  ${relative('.', location.file)}:${location.line}: ${text}`
}

/** Leaves to `LOAD` what cannot be bundled. A package's optional dependency fails only if it is used, as in Node. */
const loadedAtRunTime: Plugin = {
  name: 'loaded at run time',
  setup({ onResolve, onLoad, resolve }) {
    const namespace = 'run-time'
    const contentsOf = ({ path, pluginData }: OnLoadArgs) => ({
      contents: `module.exports = ${LOAD}(${JSON.stringify(path)}, ${pluginData?.isShared === true})`,
    })
    onResolve({ filter: /^[^./]/ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (isBuiltin(path)) return { path: `node:${path.replace(/^node:/, '')}`, namespace }
      if (path === 'samsa/sim' || nativeClients.test(path)) return { path, namespace }
      const isShared = sharedPackages.includes(path)
      const mayBeMissing = importer.includes('node_modules') || kind !== 'import-statement'
      if (pluginData === namespace || !(isShared || mayBeMissing)) return undefined
      const resolved = await resolve(path, { kind, importer, resolveDir, pluginData: namespace })
      if (resolved.errors.length > 0) return mayBeMissing ? { path, namespace } : undefined
      return isShared ? { path: resolved.path, namespace, pluginData: { isShared } } : undefined
    })
    onLoad({ filter: /.*/, namespace }, contentsOf)
    onLoad({ filter: /\.node$/ }, contentsOf)
  },
}

/** A module that looks for files beside itself still finds them. Line numbers stay as they are. */
const originalLocations: Plugin = {
  name: 'original locations',
  setup({ onLoad }) {
    onLoad({ filter: /\.[cm]?[jt]s$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8')
      const prepared = preparedSource(path, source)
      return prepared.contents === source ? undefined : prepared
    })
  },
}

/** The text of a file as esbuild gets it. */
export function preparedSource(path: string, source: string): { readonly contents: string; readonly loader: Loader } {
  const compiled = extname(path).endsWith('ts') ? withDecoratorMetadata(path, source) : undefined
  return { contents: withLocation(compiled ?? source, path), loader: compiled === undefined ? 'default' : 'js' }
}

function withLocation(source: string, path: string): string {
  const places = { url: pathToFileURL(path).href, dirname: dirname(path), filename: path }
  const declarations = (['dirname', 'filename'] as const)
    .filter((name) => source.includes(`__${name}`) && !new RegExp(`(const|let|var)\\s+__${name}\\b`).test(source))
    .map((name) => `var __${name} = ${JSON.stringify(places[name])};`)
  return source
    .replace(/^(#!.*\r?\n)?/, (first) => first + declarations.join(''))
    .replace(/(?<!['"`])\bimport\.meta\.(url|dirname|filename)\b/g, (_, name: keyof typeof places) =>
      JSON.stringify(places[name]),
    )
}
