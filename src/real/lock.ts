/**
 * A directory lock that is released when its process dies, however it dies.
 *
 * The lock is an address on which only one process can listen, derived from the file `.lock` in the directory. On Linux
 * it is an abstract socket and on Windows a named pipe; both disappear with the process. Elsewhere it is a socket file,
 * which is considered stale if nothing accepts connections on it. On Linux, a Java process's POSIX lock on `.lock` is
 * respected too.
 *
 * Limits:
 * - A Java process does not see our lock, and we miss one that locks at the same moment.
 * - Containers with separate network namespaces do not see each other's abstract sockets, nor the locks of processes
 *   outside their PID namespace.
 * - Java's locks are not found on file systems whose device numbers differ from those in /proc/locks (btrfs).
 * - With socket files, two processes that find the same stale file at the same moment may both get the lock.
 */

import { createHash } from 'node:crypto'
import { type BigIntStats, closeSync, fstatSync, openSync, realpathSync, rmSync } from 'node:fs'
import { connect, createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DiskError, type DiskLock } from '../world/disk.ts'
import { isHeldByPosixLock } from './java-lock.ts'
import type { Life } from './life.ts'
import { asError, diskError } from './system-errors.ts'

type Done = (error: DiskError | undefined, lock: DiskLock | undefined) => void

/** Locks `directory`, a system path. `name` is its path on the disk, for errors. */
export function takeDirectoryLock(life: Life, directory: string, name: string, done: Done): void {
  const fail = (error: DiskError) => done(error, undefined)
  let lockFile: LockFile
  try {
    lockFile = openLockFile(directory)
  } catch (error) {
    life.later(() => fail(diskError(asError(error), name)))
    return
  }
  let listener: Server | undefined
  let isReleased = false
  const release = (): void => {
    if (isReleased) return
    isReleased = true
    forget()
    listener?.close()
    closeSync(lockFile.fd)
  }
  const forget = life.whenOver(release)
  listenExclusively(life, lockFile.address, (error, server) => {
    listener = server
    if (server !== undefined && !isHeldByPosixLock(lockFile.stats)) return done(undefined, { release })
    release()
    fail(server !== undefined || codeOf(error) === 'EADDRINUSE' ? locked(name) : diskError(error, name))
  })
}

interface LockFile {
  /** It stays open while the lock is held. If the directory is deleted meanwhile, no other lock file can get its inode. */
  readonly fd: number
  readonly stats: BigIntStats
  /** The address on which the lock holder listens. */
  readonly address: string
}

/** Creates the file `.lock` if there is none. It is never removed: another process may be about to lock it. */
function openLockFile(directory: string): LockFile {
  const path = join(directory, '.lock')
  const fd = openSync(path, 'a')
  try {
    const stats = fstatSync(fd, { bigint: true })
    return { fd, stats, address: addressOf(path, stats) }
  } catch (error) {
    closeSync(fd)
    throw error
  }
}

function addressOf(path: string, stats: BigIntStats): string {
  if (process.platform === 'linux') return `\0samsa-lock-${stats.dev}-${stats.ino}`
  if (process.platform !== 'win32') return join(tmpdir(), `samsa-lock-${stats.dev}-${stats.ino}`)
  const name = createHash('sha256').update(realpathSync.native(path).toLowerCase()).digest('hex')
  return `\\\\.\\pipe\\samsa-lock-${name}`
}

/** Listens on the address if it is free. If the node stops in the meantime, it closes again without calling `done`. */
function listenExclusively(
  life: Life,
  address: string,
  done: (error: Error, server: Server | undefined) => void,
): void {
  const server = createServer((visitor) => visitor.destroy())
  server.once('error', (error) => {
    if (life.isOver) return
    if (codeOf(error) === 'EADDRINUSE' && isSocketFile) removeStaleSocket(life, address, error, done)
    else done(error, undefined)
  })
  server.listen({ path: address, exclusive: true }, () => {
    // The lock must not keep the process alive.
    server.unref()
    if (life.isOver) server.close()
    else done(noError, server)
  })
}

const isSocketFile = process.platform !== 'linux' && process.platform !== 'win32'
const noError = new Error('no error')

/** Probes a socket file. If nothing is listening, removes it and tries to listen again. */
function removeStaleSocket(
  life: Life,
  address: string,
  inUse: Error,
  done: (error: Error, server: Server | undefined) => void,
): void {
  const probe = connect(address)
  probe.once('connect', () => {
    probe.destroy()
    if (!life.isOver) done(inUse, undefined)
  })
  probe.once('error', (error) => {
    if (life.isOver) return
    if (codeOf(error) !== 'ECONNREFUSED' && codeOf(error) !== 'ENOENT') done(inUse, undefined)
    else {
      rmSync(address, { force: true })
      listenExclusively(life, address, done)
    }
  })
}

function locked(name: string): DiskError {
  const where = name === '' ? 'it' : name
  return new DiskError('LOCKED', name, `${where} is in use by another process`)
}

function codeOf(error: Error): string {
  return 'code' in error && typeof error.code === 'string' ? error.code : ''
}
