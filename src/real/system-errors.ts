/**
 * Converts system errors to the world's error types.
 *
 * Programs check only the code. The system's message is kept, and the original error becomes the `cause`. Unlisted
 * codes become `IO` or `OTHER`.
 */

import { DiskError, type DiskErrorCode } from '../world/disk.ts'
import { NetworkError, type NetworkErrorCode } from '../world/network.ts'

const diskCodes: Readonly<Record<string, DiskErrorCode>> = {
  ENOENT: 'NOT_FOUND',
  EEXIST: 'EXISTS',
  EISDIR: 'EXISTS',
  ENOTEMPTY: 'EXISTS',
  ERR_FS_EISDIR: 'EXISTS',
  ENOTDIR: 'NOT_A_DIRECTORY',
  ENOSPC: 'FULL',
  EDQUOT: 'FULL',
  EFBIG: 'FULL',
  EACCES: 'DENIED',
  EPERM: 'DENIED',
  EROFS: 'READ_ONLY',
}

const networkCodes: Readonly<Record<string, NetworkErrorCode>> = {
  ECONNREFUSED: 'REFUSED',
  ECONNRESET: 'RESET',
  ECONNABORTED: 'RESET',
  EPIPE: 'RESET',
  ETIMEDOUT: 'TIMED_OUT',
  EHOSTUNREACH: 'UNREACHABLE',
  ENETUNREACH: 'UNREACHABLE',
  EHOSTDOWN: 'UNREACHABLE',
  ENETDOWN: 'UNREACHABLE',
  ENOTFOUND: 'HOST_NOT_FOUND',
  EAI_AGAIN: 'HOST_NOT_FOUND',
  EAI_NONAME: 'HOST_NOT_FOUND',
  EADDRINUSE: 'ADDRESS_IN_USE',
  EADDRNOTAVAIL: 'ADDRESS_UNAVAILABLE',
  EACCES: 'ADDRESS_UNAVAILABLE',
}

/** Converts a file system error to a `DiskError`. `path` is relative to the disk's root. */
export function diskError(cause: Error, path: string): DiskError {
  if (cause instanceof DiskError) return cause
  const message = path === '' ? cause.message : `${path}: ${cause.message}`
  return new DiskError(diskCodes[systemCodeOf(cause)] ?? 'IO', path, message, { cause })
}

/** Converts a socket error to a `NetworkError`. */
export function networkError(cause: Error): NetworkError {
  return new NetworkError(networkCodes[systemCodeOf(cause)] ?? 'OTHER', cause.message, { cause })
}

/** Runs a system call on `path`, and rethrows its error as a `DiskError`. */
export function orDiskError<T>(path: string, call: () => T): T {
  try {
    return call()
  } catch (error) {
    throw diskError(asError(error), path)
  }
}

/** The `code` of whatever was thrown, such as ENOENT, or ''. Under jest, Node's errors are not instances of `Error`. */
export function systemCodeOf(thrown: unknown): string {
  return typeof thrown === 'object' && thrown !== null && 'code' in thrown ? String(thrown.code) : ''
}

/** Wraps a thrown value in an `Error`, unless it is one. */
export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown))
}
