/**
 * A directory lock that is released when its process dies, however it dies.
 *
 * On Windows, macOS and the BSDs, it is the file `.lock` in the directory, opened exclusively. If the system or the file
 * system cannot do that, it is an address on which only one process can listen, derived from that file. On Linux that is
 * an abstract socket and on Windows a named pipe; both disappear with the process. Elsewhere it is a socket file, which is
 * stale if nothing accepts connections on it. On Linux, a Java process's POSIX lock on `.lock` is respected too.
 *
 * Limits of the addresses:
 * - A Java process does not see our lock, and we miss one that locks at the same moment.
 * - Containers with separate network namespaces do not see each other's abstract sockets, nor the locks of processes
 *   outside their PID namespace.
 * - Java's locks are not found on file systems whose device numbers differ from those in /proc/locks (btrfs).
 * - With socket files, two processes that find the same stale file at the same moment may both get the lock.
 */

import { createHash } from 'node:crypto'
import { type BigIntStats, closeSync, constants, fstatSync, openSync, realpathSync, rmSync } from 'node:fs'
import { connect, createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { DiskError, type DiskLock } from '../world/disk.ts'
import { isHeldByPosixLock } from './java-lock.ts'
import type { Life } from './life.ts'
import { nativeSetTimeout } from './native-timers.ts'
import { asError, diskError, systemCodeOf } from './system-errors.ts'

type Done = (error: DiskError | undefined, lock: DiskLock | undefined) => void

/** On Windows, a virus scanner that has the file open for a moment looks like a holder of the lock. */
const BUSY_RETRIES = 10
const BUSY_RETRY_MS = 50

/** Locks `directory`, a system path. `name` is its path on the disk, for errors. */
export function takeDirectoryLock(life: Life, directory: string, name: string, done: Done): void {
  tryLock(life, { directory, name, retries: BUSY_RETRIES }, done)
}

interface Attempt {
  readonly directory: string
  readonly name: string
  readonly retries: number
}

function tryLock(life: Life, { directory, name, retries }: Attempt, done: Done): void {
  if (life.isOver) return
  const fail = (error: DiskError) => done(error, undefined)
  let lockFile: LockFile
  try {
    lockFile = openLockFile(directory)
  } catch (error) {
    const cause = asError(error)
    if (systemCodeOf(cause) === 'EBUSY' && retries > 0) {
      nativeSetTimeout(() => tryLock(life, { directory, name, retries: retries - 1 }, done), BUSY_RETRY_MS)
    } else life.later(() => fail(isHeld(cause) ? locked(name) : diskError(cause, name)))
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
  if (lockFile.address === undefined) {
    life.later(() => done(undefined, { release }))
    return
  }
  listenExclusively(life, lockFile.address, (error, server) => {
    listener = server
    if (server !== undefined && !isHeldByPosixLock(lockFile.stats)) return done(undefined, { release })
    release()
    fail(server !== undefined || systemCodeOf(error) === 'EADDRINUSE' ? locked(name) : diskError(error, name))
  })
}

interface LockFile {
  /** It stays open while the lock is held. If the directory is deleted meanwhile, no other lock file can get its inode. */
  readonly fd: number
  readonly stats: BigIntStats
  /** The address on which the lock holder listens. Undefined if the descriptor itself holds the lock. */
  readonly address: string | undefined
}

/** Creates the file `.lock` if there is none. It is never removed: another process may be about to lock it. */
function openLockFile(directory: string): LockFile {
  const path = join(directory, '.lock')
  const lockedFd = openLocked(path)
  const fd = lockedFd ?? openSync(path, 'a')
  try {
    const stats = fstatSync(fd, { bigint: true })
    return { fd, stats, address: lockedFd === undefined ? addressOf(path, stats) : undefined }
  } catch (error) {
    closeSync(fd)
    throw error
  }
}

/** The flag for an exclusive open, from <fcntl.h> or from libuv. Node passes it on, but has no name for it. */
const EXLOCK_FLAGS: Partial<Record<NodeJS.Platform, number>> = {
  darwin: 0x20,
  freebsd: 0x20,
  netbsd: 0x20,
  openbsd: 0x20,
  win32: 0x1000_0000,
}

function isHeld(error: Error): boolean {
  return systemCodeOf(error) === 'EAGAIN' || systemCodeOf(error) === 'EBUSY'
}

/** Opens and locks a file. Returns undefined if the file system refuses or ignores locks. @throws if it is locked. */
function openLocked(path: string): number | undefined {
  const exclusive = EXLOCK_FLAGS[process.platform]
  if (exclusive === undefined) return undefined
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_NONBLOCK | exclusive
  let fd: number | undefined
  try {
    fd = openSync(path, flags)
    // A lock that works refuses a second attempt.
    closeSync(openSync(path, flags))
  } catch (error) {
    if (fd !== undefined) return fd
    if (isHeld(asError(error))) throw error
    return undefined
  }
  closeSync(fd)
  return undefined
}

function addressOf(path: string, stats: BigIntStats): string {
  if (process.platform === 'linux') return `\0samsa-lock-${stats.dev}-${stats.ino}`
  // TMPDIR may differ between processes, and the directory's own path may exceed the 104 bytes of a socket's name.
  if (process.platform !== 'win32') return `/tmp/samsa-lock-${stats.dev}-${stats.ino}`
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
    if (systemCodeOf(error) === 'EADDRINUSE' && isSocketFile) removeStaleSocket(life, address, error, done)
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
    if (systemCodeOf(error) !== 'ECONNREFUSED' && systemCodeOf(error) !== 'ENOENT') done(inUse, undefined)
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
