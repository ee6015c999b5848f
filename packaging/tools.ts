/** What the builders share: the repository, its version, and other programs. */

import { type SpawnSyncOptions, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('..', import.meta.url))
export const version: string = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version
export const isWindows = process.platform === 'win32'

/** Git for Windows puts a tar on the PATH that writes no zip files, and takes a drive letter for a host. */
export const TAR = isWindows ? join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'tar.exe') : 'tar'

/** A failure whose message says what to do. */
export class PackagingError extends Error {}

interface ToolOptions extends Pick<SpawnSyncOptions, 'env' | 'shell'> {
  readonly cwd: string
  /** What to do if it fails. */
  readonly advice: string
}

/** Runs a program, whose output goes to standard error. @throws {PackagingError} if it is missing or fails. */
export function runTool(program: string, args: readonly string[], { advice, ...options }: ToolOptions): void {
  const { error, status, signal } = spawnSync(program, args, { stdio: ['ignore', 2, 2], ...options })
  if (error !== undefined) throw new PackagingError(`cannot run ${program} (${error.message}); ${advice}`)
  if (status !== 0) throw new PackagingError(`${program} ended with ${signal ?? `exit code ${status}`}; ${advice}`)
}
