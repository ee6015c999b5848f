/**
 * The folder that the archive and the wheel contain: the npm package, its dependencies in their locked versions, `node/` with this
 * Node and its license, and a launcher in `bin/`. `src/real/samsa-command.ts` recognises this layout.
 */

import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isWindows, PackagingError, root, runTool, TAR, version } from './tools.ts'

const OFFICIAL_NODE = 'run it with a Node from https://nodejs.org'

/** Creates the folder in `scratch`, and returns its path. @throws {PackagingError} */
export function stageRuntime(scratch: string, nodeLicense: string | undefined): string {
  checkSelfContained()
  const license = findLicense(nodeLicense)
  const folder = join(scratch, `samsa-${version}-${process.platform}-${process.arch}`)
  mkdirSync(join(folder, 'node'), { recursive: true })
  installPackage(scratch, folder)
  copyFileSync(license, join(folder, 'node/LICENSE'))
  copyProgram(process.execPath, join(folder, 'node', isWindows ? 'node.exe' : 'node'))
  const launcher = isWindows ? 'samsa.cmd' : 'samsa'
  copyProgram(join(root, 'packaging/launchers', launcher), join(folder, 'bin', launcher))
  return folder
}

/** The Node of Homebrew or of a Linux distribution needs libraries that other machines lack. */
function checkSelfContained(): void {
  const shared = Object.entries(process.config.variables).filter(
    ([name, value]) => /^node_shared(_|$)/.test(name) && String(value) === 'true',
  )
  if (shared.length === 0) return
  throw new PackagingError(
    `${process.execPath} needs shared libraries (${shared.map(([name]) => name).join(', ')}), so a copy would not run elsewhere; ${OFFICIAL_NODE}`,
  )
}

function findLicense(given: string | undefined): string {
  // The places of the downloads for Windows and for other systems, of NodeSource's packages, and of the npm package `node`.
  const usual = [
    'LICENSE',
    '../LICENSE',
    '../share/doc/nodejs/LICENSE',
    `../node_modules/node-${process.platform}-${process.arch}/LICENSE`,
  ].map((path) => join(dirname(process.execPath), path))
  const found = (given === undefined ? usual : [given]).find(
    (path) => existsSync(path) && readFileSync(path, 'utf8').startsWith('Node.js is licensed'),
  )
  if (found !== undefined) return found
  throw new PackagingError(
    given === undefined
      ? `Node's license must ship with it, and is not beside ${process.execPath}; pass --node-license FILE, or ${OFFICIAL_NODE}`
      : `${given} is not Node's license; pass the file LICENSE of Node ${process.version}`,
  )
}

function installPackage(scratch: string, folder: string): void {
  npm(root, 'pack', '--pack-destination', scratch)
  const tarball = join(scratch, `samsa-${version}.tgz`)
  runTool(TAR, ['-xzf', tarball, '--strip-components=1'], { cwd: folder, advice: 'the package needs tar' })
  const lock = join(folder, 'package-lock.json')
  copyFileSync(join(root, 'package-lock.json'), lock)
  // A wheel cannot hold links. Native code comes prebuilt, in optional packages, so no script has to run.
  npm(folder, 'ci', '--omit=dev', '--include=optional', '--no-bin-links', '--prefer-offline', '--no-audit', '--no-fund')
  rmSync(lock)
}

/** Runs npm's script with this Node, because on Windows the command `npm` needs a shell. */
function npm(cwd: string, ...args: readonly string[]): void {
  const script = process.env['npm_execpath']
  if (script === undefined) throw new PackagingError('the path of npm is unknown; start this script with npm run dist')
  const options = ['--prefix', cwd, '--ignore-scripts', '--loglevel=error']
  runTool(process.execPath, [script, ...args, ...options], { cwd, advice: `see the output of npm ${args[0]} above` })
}

function copyProgram(from: string, to: string): void {
  copyFileSync(from, to)
  chmodSync(to, 0o755)
}
