/**
 * Compiles TypeScript with `emitDecoratorMetadata`, from which frameworks such as NestJS learn what to inject. That needs a
 * compiler that knows types, so the project's own is used.
 */

import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative } from 'node:path'
import type TypeScript from 'typescript'

const DECORATOR = /^\s*(export\s+)?@[\w.]+/m

/** Returns JavaScript with an inline source map, or undefined if the file needs no metadata. */
export function withDecoratorMetadata(path: string, source: string): string | undefined {
  const config = DECORATOR.test(source) ? nearestConfig(dirname(path)) : undefined
  if (config === undefined) return undefined
  const ts = compilerFor(path)
  if (ts === undefined) {
    if (!/"emitDecoratorMetadata"\s*:\s*true/.test(readFileSync(config, 'utf8'))) return undefined
    throw new Error(
      `${relative('.', path)} needs emitDecoratorMetadata, for which samsa needs the package typescript in version 5 or 6; install it, or import the compiled JavaScript`,
    )
  }
  const { options } = ts.parseJsonConfigFileContent(
    ts.readConfigFile(config, ts.sys.readFile).config,
    { ...ts.sys, readDirectory: () => [] },
    dirname(config),
  )
  if (options.emitDecoratorMetadata !== true) return undefined
  const { target = ts.ScriptTarget.ES2022, useDefineForClassFields = target >= ts.ScriptTarget.ES2022 } = options
  const compilerOptions: TypeScript.CompilerOptions = {
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.ESNext,
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    useDefineForClassFields,
    inlineSourceMap: true,
  }
  return ts.transpileModule(source, { fileName: path, compilerOptions }).outputText
}

/** The path of the tsconfig.json that applies in a folder. */
export function nearestConfig(folder: string): string | undefined {
  const config = join(folder, 'tsconfig.json')
  if (existsSync(config)) return config
  return dirname(folder) === folder ? undefined : nearestConfig(dirname(folder))
}

/** Returns undefined if there is none, or if it has no JavaScript API. */
function compilerFor(path: string): typeof TypeScript | undefined {
  try {
    const compiler: Partial<typeof TypeScript> = createRequire(path)('typescript')
    return compiler.transpileModule === undefined ? undefined : (compiler as typeof TypeScript)
  } catch (error) {
    if (!/^(MODULE_NOT_FOUND|ERR_)/.test(String((error as NodeJS.ErrnoException).code))) throw error
    return undefined
  }
}
