/**
 * Creates directories, with readable error messages.
 *
 * It creates one level at a time, from the top. Node's `recursive` option hangs below a directory that allows no
 * subdirectories, such as `/proc`, and does not say which parent is the obstacle.
 */

import { existsSync, lstatSync, mkdirSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { DiskError } from '../world/disk.ts'
import { asError, diskError } from './system-errors.ts'

/** Creates a directory and its missing parents. `name` is used in errors. @throws {DiskError} */
export function makeDirectories(path: string, name = path): void {
  const whole = resolve(path)
  try {
    makeFromTop(whole)
  } catch (thrown) {
    const error: NodeJS.ErrnoException = asError(thrown)
    const isAbove = error.code === 'EEXIST' && error.path !== whole
    const code = isAbove ? 'NOT_A_DIRECTORY' : diskError(error, name).code
    const reason = reasonFor(error, whole)
    throw new DiskError(code, name, name === '' ? reason : `${name}: ${reason}`, { cause: error })
  }
}

function makeFromTop(path: string): void {
  if (isDirectory(path)) return
  const parent = dirname(path)
  if (parent !== path) makeFromTop(parent)
  try {
    mkdirSync(path)
  } catch (error) {
    // Another process may have created it first.
    if (!isDirectory(path)) throw error
  }
}

function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory()
}

/** The reason, worded to follow "cannot use the directory". */
function reasonFor(error: NodeJS.ErrnoException, wanted: string): string {
  const { code, path = wanted } = error
  switch (code) {
    case 'EEXIST': {
      const inTheWay = lstatSync(path).isSymbolicLink() ? 'a dangling link' : 'a file'
      return path === wanted ? `there is ${inTheWay} in its place` : `${path} is ${inTheWay}`
    }
    case 'ENOENT':
      return `no directory can be created in ${dirname(path)} (${error.message})`
    case 'EACCES':
    case 'EPERM':
      return `this user may not create ${path} (${error.message})`
    case 'EROFS':
      return `its file system is mounted read-only (${error.message})`
    case 'ENOSPC':
    case 'EDQUOT':
      return `the disk is full (${error.message})`
    default:
      return `it cannot be created (${error.message})`
  }
}
