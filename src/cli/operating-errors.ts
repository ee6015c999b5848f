/** Separates failures of the machine from bugs, for errors that no command has explained. */

import { DirectoryError } from '../broker/log/directory/meta-properties.ts'
import { ClusterError } from '../cluster/cluster-error.ts'
import { systemCodeOf } from '../real/system-errors.ts'
import { DiskError } from '../world/disk.ts'
import { NetworkError } from '../world/network.ts'

const FEWER_JOBS = 'free some memory, or use fewer --jobs'
const MORE_FILES = 'raise the limit of open files: ulimit -n 65536'
const SMALLER_FILE = 'the input is too large'

/** What to do, by Node's error code. */
const ADVICE: ReadonlyMap<string, string> = new Map([
  ['ENOSPC', 'free some disk space'],
  ['EDQUOT', 'free some disk space'],
  ['EACCES', 'check the permissions'],
  ['EPERM', 'check the permissions'],
  ['EROFS', 'use a directory that can be written'],
  ['EMFILE', MORE_FILES],
  ['ENFILE', MORE_FILES],
  ['ENOMEM', 'free some memory'],
  ['ERR_WORKER_OUT_OF_MEMORY', FEWER_JOBS],
  ['ERR_WORKER_INIT_FAILED', FEWER_JOBS],
  ['ERR_FS_FILE_TOO_LARGE', SMALLER_FILE],
  ['ERR_STRING_TOO_LONG', SMALLER_FILE],
])

/** Returns the message for an error of the disk, the network or the operating system, and undefined for any other error. */
export function operatingMessage(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined
  if ('syscall' in error && error.syscall === 'uv_cwd')
    return 'the current directory no longer exists; change to another one'
  const isTyped = [DiskError, NetworkError, DirectoryError, ClusterError].some((type) => error instanceof type)
  const advice = ADVICE.get(systemCodeOf(isTyped ? error.cause : error))
  if (advice !== undefined) return `${error.message}; ${advice}`
  return isTyped || 'syscall' in error ? error.message : undefined
}
