/**
 * Files. A process may read them, for its configuration or its schemas. It may not change them, because the next run would
 * then start from another state. Loggers that write to the descriptors 1 and 2 are captured.
 */

import fs from 'node:fs'
import { type AnyFunction, beforeUse, replace } from './replace.ts'
import { later, type Sandbox } from './sandbox.ts'
import { complete, runAtOnce, synchronous } from './thread-pool.ts'

const reads = ['readFile', 'readdir', 'readlink', 'realpath', 'stat', 'lstat', 'fstat', 'statfs', 'access']
const changes = [
  ...['writeFile', 'appendFile', 'copyFile', 'cp', 'rename', 'truncate', 'unlink', 'rm', 'rmdir', 'mkdir', 'mkdtemp'],
  ...['link', 'symlink', 'chmod', 'chown', 'utimes', 'createWriteStream', 'mkdtempDisposable'],
  ...['lchmod', 'lchown', 'lutimes', 'fchmod', 'fchown', 'futimes', 'ftruncate'],
]
const streams = [
  'open',
  'read',
  'readv',
  'exists',
  'glob',
  'openAsBlob',
  'opendir',
  'createReadStream',
  'watch',
  'watchFile',
]

const KEEP_OUTSIDE = 'keep what must survive a crash in `outside`, and change it with `effect`'

export function installFiles(): void {
  for (const name of reads) {
    runAtOnce(fs, name)
    replace(fs.promises, name, ({ sandbox }, ...args: unknown[]) => {
      return new Promise((resolve, reject) => complete(sandbox, () => synchronous(fs, name)(...args), resolve, reject))
    })
  }
  for (const owner of [fs, fs.promises]) {
    for (const name of changes.flatMap((each) => [each, `${each}Sync`])) {
      replace(owner, name, ({ sandbox }, path: unknown) => sandbox.refuse(`fs.${name} (of ${path})`, KEEP_OUTSIDE))
    }
    for (const name of streams) {
      replace(owner, name, ({ sandbox }, path: unknown) => sandbox.refuse(`fs.${name} (of ${path})`, 'use fs.readFile'))
    }
  }
  // Loggers flush their descriptor.
  replace(fs, 'fsync', ({ sandbox }, _descriptor: number, done: AnyFunction) => later(sandbox, 1, () => done(null)))
  replace(fs.realpath, 'native', (_, ...args: unknown[]) => (fs.realpath as AnyFunction)(...args))
  beforeUse(fs, 'openSync', checkFlags)
  beforeUse(fs, 'readFileSync', (sandbox, path, options) => checkFlags(sandbox, path, Object(options).flag))
  replace(fs, 'writevSync', ({ sandbox }, descriptor: number, parts: Uint8Array[]) =>
    print(sandbox, descriptor, Buffer.concat(parts)),
  )
  runAtOnce(fs, 'writev')
  replace(fs, 'writeSync', ({ sandbox }, descriptor: number, data: string | Uint8Array) =>
    print(sandbox, descriptor, data),
  )
  replace(fs, 'write', ({ sandbox }, descriptor: number, data: string | Uint8Array, ...rest: unknown[]) => {
    const bytes = print(sandbox, descriptor, data)
    later(sandbox, 1, () => (rest.at(-1) as AnyFunction)(null, bytes, data))
  })
}

function checkFlags(sandbox: Sandbox, path: unknown, flags: unknown): void {
  if ((flags ?? 'r') !== 'r' && flags !== fs.constants.O_RDONLY) sandbox.refuse(`writing to ${path}`, KEEP_OUTSIDE)
}

function print(sandbox: Sandbox, descriptor: number, data: string | Uint8Array): number {
  if (descriptor !== 1 && descriptor !== 2) sandbox.refuse('writing to a file', KEEP_OUTSIDE)
  const bytes = Buffer.from(data)
  sandbox.print(bytes.toString())
  return bytes.length
}
