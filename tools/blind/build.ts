/**
 * A private copy of the build in which some modules are replaced. The measurements run on copies, so that the sources
 * can change while they run.
 */

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import ts from 'typescript'

export const ROOT = fileURLToPath(new URL('../..', import.meta.url))

/** The folders of `src` that are measured by default. */
export const FOLDERS = [
  ...['replication', 'controller', 'groups', 'transactions', 'coordinator', 'quorum', 'log'],
  ...['queues', 'share-state', 'authorization'],
].map((name) => `broker/${name}`)

/** Features that few plans have. The larger folders around them would hide their figures. */
const INNER_FOLDERS = ['broker/groups/share', 'broker/quorum/voters']

export interface Source {
  /** Relative to the repository, such as `src/broker/log/segment.ts`. */
  readonly path: string
  readonly text: string
}

/** The sources in these folders of `src`, sorted by path. */
export function measuredSources(folders = FOLDERS): readonly Source[] {
  return folders
    .flatMap((folder) =>
      readdirSync(join(ROOT, 'src', folder), { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts'))
        .map((file) => `src/${folder}/${file.replaceAll('\\', '/')}`),
    )
    .sort()
    .map((path) => ({ path, text: readFileSync(join(ROOT, path), 'utf8') }))
}

/** The module or the part of the broker that a path is in: `client`, `broker/log`. */
export function folderOf(path: string): string {
  return path
    .split('/')
    .slice(1, path.startsWith('src/broker/') ? 3 : 2)
    .join('/')
}

/** As `folderOf`, but share membership and the voters count as folders of their own. */
export function partOf(path: string): string {
  return INNER_FOLDERS.find((folder) => path.startsWith(`src/${folder}/`)) ?? folderOf(path)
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

/** Copies `dist` to `build`, and replaces the modules of these sources. */
export function copyBuild(build: string, replacements: readonly Source[] = []): void {
  rmSync(build, { recursive: true, force: true })
  mkdirSync(build, { recursive: true })
  cpSync(join(ROOT, 'dist'), build, { recursive: true, filter: (path) => !/(\.types|\.d\.ts)$/.test(path) })
  writeFileSync(join(build, 'package.json'), '{ "type": "module" }\n')
  symlinkSync(join(ROOT, 'node_modules'), join(build, 'node_modules'), 'junction')
  for (const source of replacements) writeFileSync(moduleOf(build, source.path), compile(source).code)
}

/** Adds the program that `SeedRunner` starts. */
export function addSeedProcess(build: string): void {
  const pending = new Set(['tools/blind/seed-process.ts'])
  for (const path of pending) {
    const { code } = compile({ path, text: readFileSync(join(ROOT, path), 'utf8') })
    for (const { fileName } of ts.preProcessFile(code).importedFiles)
      if (fileName.startsWith('.') && !fileName.includes('../src/'))
        pending.add(posix.join(path, '..', fileName).replace(/js$/, 'ts'))
    mkdirSync(join(build, path, '..'), { recursive: true })
    writeFileSync(moduleOf(build, path), code.replaceAll('../src/', '../'))
  }
}
