/**
 * A private copy of the build in which some modules are replaced. The measurements run on copies, so that the sources
 * can change while they run.
 */

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import ts from 'typescript'

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url))

/** The folders of `src/broker` that are measured. */
export const FOLDERS = ['replication', 'controller', 'groups', 'transactions', 'coordinator', 'quorum', 'log'] as const

export interface Source {
  /** Relative to the repository, such as `src/broker/log/segment.ts`. */
  readonly path: string
  readonly text: string
}

/** The sources of the measured folders, sorted by path. */
export function measuredSources(): readonly Source[] {
  return FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, 'src/broker', folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => `src/broker/${folder}/${file.replaceAll('\\', '/')}`),
  )
    .sort()
    .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }))
}

/** The measured folder that a path is in. */
export function folderOf(path: string): string {
  return path.split('/')[2]!
}

/** Where the module of a source is in a build. */
export function moduleOf(build: string, path: string): string {
  return join(build, path.replace(/^src\//, '').replace(/\.ts$/, '.js'))
}

/** Compiles one source without checking its types. The map is a source map in JSON. */
export function compile({ path, text }: Source): { readonly code: string; readonly map: string } {
  const { outputText, sourceMapText } = ts.transpileModule(text, {
    fileName: path,
    compilerOptions: {
      target: ts.ScriptTarget.ES2023,
      module: ts.ModuleKind.ESNext,
      verbatimModuleSyntax: true,
      rewriteRelativeImportExtensions: true,
      removeComments: true,
      sourceMap: true,
    },
  })
  return { code: outputText.replace(/\/\/# sourceMappingURL=.*$/, ''), map: sourceMapText! }
}

/** Copies `dist` to `build`, adds the program that runs seeds, and replaces the modules of these sources. */
export function copyBuild(build: string, replacements: readonly Source[] = []): void {
  rmSync(build, { recursive: true, force: true })
  mkdirSync(build, { recursive: true })
  cpSync(join(ROOT, 'dist'), build, { recursive: true, filter: (path) => !/(\.types|\.d\.ts)$/.test(path) })
  writeFileSync(join(build, 'package.json'), '{ "type": "module" }\n')
  symlinkSync(join(ROOT, 'node_modules'), join(build, 'node_modules'), 'junction')
  const programs = ['seed-process.ts', 'switches.ts'].map((path) => ({
    path,
    text: readFileSync(new URL(path, import.meta.url), 'utf8').replaceAll("'../../../src/", "'./"),
  }))
  for (const source of [...programs, ...replacements]) writeFileSync(moduleOf(build, source.path), compile(source).code)
}
