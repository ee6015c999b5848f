/**
 * Finds where the user's compilers and runtimes are installed, so that a sandbox can show them. Only known programs count: other folders
 * of the PATH, and the folders above them, may hold anything.
 */

import { existsSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, delimiter, dirname, isAbsolute, join } from 'node:path'
import { isInside } from './view.ts'

const PROGRAMS =
  'node deno bun python3 python go java javac kotlinc scala mvn gradle rustc cargo cc gcc clang make cmake dotnet ruby ghc zig swift'
/** These have a `bin` too, but also credentials or other data of the user. */
const MIXED_FOLDERS = ['.local', '.cargo']
/** They choose a toolchain or a language, and have no secrets. */
const VARIABLES = /^(PATH|LANG|LC_\w+|JAVA_HOME|GOROOT|DOTNET_ROOT|PYENV_VERSION|RUSTUP_TOOLCHAIN)$/

export function toolchains(): { readonly paths: readonly string[]; readonly env: NodeJS.ProcessEnv } {
  const { JAVA_HOME, GOROOT, RUSTUP_HOME = join(homedir(), '.rustup') } = process.env
  const programs = PROGRAMS.split(' ').flatMap((name) => programPath(name) ?? [])
  const homes = [JAVA_HOME, GOROOT, RUSTUP_HOME].flatMap((path) => (path && isAbsolute(path) ? path : []))
  const variables = Object.entries(process.env).filter(([name]) => VARIABLES.test(name))
  return {
    paths: [
      ...programs.flatMap((path) => [dirname(path), ...installationOf(path)]).filter(isOnlyForPrograms),
      ...homes,
    ],
    env: { RUSTUP_HOME, ...Object.fromEntries(variables) },
  }
}

/** The program's real file, with the folder above its `bin`, where it has its libraries. */
export function installationOf(program: string): readonly string[] {
  const file = realpathSync(program)
  const root = dirname(dirname(file))
  return ['bin', 'shims'].includes(basename(dirname(file))) && isOnlyForPrograms(root) ? [root] : [file]
}

/** Returns undefined if the program is not on the PATH. */
export function programPath(name: string): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter(isAbsolute)
  return folders.map((folder) => join(folder, name)).find(existsSync)
}

function isOnlyForPrograms(path: string): boolean {
  const home = homedir()
  return !['/', home, process.cwd()].includes(path) && !isInside(home, path) && !MIXED_FOLDERS.includes(basename(path))
}
