/**
 * How a user starts this copy of samsa, for the commands that samsa prints. The result works in the given folder, and never
 * downloads a package: without `--no-install`, npx would fetch whatever the registry has under the name. A copy that
 * `npm run dist` has packed with its own Node names neither npx nor `node`, which its user may not have.
 */

import { existsSync, realpathSync } from 'node:fs'
import { delimiter, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { SAMSA_IN_PROJECT } from '../world/shell.ts'
import { asTyped } from './shell.ts'

const SCRIPT = 'bin/samsa.js'
const ownScript = (): string => fileURLToPath(new URL(`../../${SCRIPT}`, import.meta.url))

/** The words that come before samsa's arguments. */
export function samsaCommand(folder = process.cwd(), searchPath = process.env['PATH'] ?? ''): string {
  if (hasOwnNode()) return launcherCommand(searchPath)
  if (isFoundByNpx(resolve(folder))) return SAMSA_IN_PROJECT
  return isOnPath(searchPath) ? 'samsa' : `node ${samsaScript(folder)}`
}

/** The command that starts the Node of this copy. */
export function nodeCommand(): string {
  return hasOwnNode() ? asTyped(process.execPath) : 'node'
}

/** The file that Node runs, as an argument of a command in the folder. */
export function samsaScript(folder = process.cwd()): string {
  const linked = join(folder, 'node_modules/samsa', SCRIPT)
  const script = isOwnScript(linked) ? linked : ownScript()
  const below = relative(folder, script)
  const path = below.startsWith('..') || isAbsolute(below) ? script : below
  // Every shell on Windows takes slashes.
  return asTyped(path.replaceAll(sep, '/'))
}

function hasOwnNode(): boolean {
  return isSameFile(dirname(process.execPath), join(ownScript(), '../../node'))
}

/** The script that pip installs is outside this copy, so it passes its path in a variable. */
function launcherCommand(searchPath: string): string {
  const isWindows = process.platform === 'win32'
  const launcher = process.env['SAMSA_LAUNCHER'] || join(dirname(ownScript()), isWindows ? 'samsa.cmd' : 'samsa')
  const names = isWindows ? ['samsa.exe', 'samsa.cmd'] : ['samsa']
  const first = searchedFolders(searchPath)
    .flatMap((each) => names.map((name) => join(each, name)))
    .find((path) => existsSync(path))
  return first !== undefined && isSameFile(first, launcher) ? 'samsa' : asTyped(launcher)
}

/** npx looks at the commands of the nearest package, and then at those that are installed there or further up. */
function isFoundByNpx(folder: string): boolean {
  const folders = [folder]
  for (let each = folder; dirname(each) !== each; each = dirname(each)) folders.push(dirname(each))
  const nearest = folders.find((each) => ['package.json', 'node_modules'].some((name) => existsSync(join(each, name))))
  if (nearest !== undefined && isOwnScript(join(nearest, SCRIPT))) return true
  const project = folders.find((each) => existsSync(join(each, 'node_modules/.bin/samsa')))
  return project !== undefined && isOwnScript(join(project, 'node_modules/samsa', SCRIPT))
}

/** A global command is a link to the script, or on Windows a file beside the global `node_modules`. */
function isOnPath(searchPath: string): boolean {
  const first = searchedFolders(searchPath).find((each) => existsSync(join(each, 'samsa')))
  return first !== undefined && ['samsa', `node_modules/samsa/${SCRIPT}`].some((name) => isOwnScript(join(first, name)))
}

/** npm and npx add folders in `node_modules`, which the user's shell does not search. */
function searchedFolders(searchPath: string): readonly string[] {
  return searchPath.split(delimiter).filter((each) => isAbsolute(each) && !each.includes('node_modules'))
}

function isOwnScript(path: string): boolean {
  return isSameFile(path, ownScript())
}

function isSameFile(a: string, b: string): boolean {
  return existsSync(a) && existsSync(b) && realpathSync(a) === realpathSync(b)
}
