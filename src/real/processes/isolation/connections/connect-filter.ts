/**
 * A seccomp filter that suspends each `connect` until a listener has decided on it. It needs neither root nor namespaces. A thread's
 * later children inherit it. The optional package koffi makes the system calls. Source: seccomp(2) and seccomp_unotify(2).
 *
 *     instruction   [code u16][jump if true u8][jump if false u8][constant u32]
 *     notification  [id u64][thread u32][flags u32][call i32][architecture u32][instruction pointer u64][6 arguments u64]
 *     response      [id u64][value i64][negated errno i32][flags u32]
 */

import { closeSync, existsSync, openSync, readSync } from 'node:fs'
import { constants, release } from 'node:os'
import type { Address } from '../../../../world/network.ts'
import { systemCodeOf } from '../../../system-errors.ts'
import { hostOf, procLink } from '../../proc-files.ts'

export interface ConnectCall {
  readonly id: bigint
  readonly thread: number
  /** The place of the address in the memory of that thread. */
  readonly pointer: bigint
  /** Whether the socket is for UDP. Resolvers connect such sockets only to learn a route. */
  readonly isDatagram: () => boolean
}

const ARCHITECTURES: Partial<Record<string, { audit: number; seccomp: number; connect: number }>> = {
  x64: { audit: 0xc000003e, seccomp: 317, connect: 42 },
  arm64: { audit: 0xc00000b7, seccomp: 277, connect: 203 },
}
/** The first that tells a listener when its filter is unused. */
const KERNEL_MIN = '5.9'
const IO_URING_SETUP = 425
const BPF = { load: 0x20, jumpIfEqual: 0x15, return: 0x06 } as const
const ACTION = { allow: 0x7fff0000, notify: 0x7fc00000, fail: 0x50000 } as const
const SET_MODE_FILTER = 1
/** SPEC_ALLOW, without which older kernels slow the process down, and NEW_LISTENER. */
const FILTER_FLAGS = 4 | 8
const PR_SET_NO_NEW_PRIVS = 38
const IOCTL = { receive: 0xc0502100, send: 0xc0182101 } as const
const FLAG_CONTINUE = 1
const POLL = { in: 1, hangUp: 16 } as const
const FAMILY = { inet: 2, inet6: 10 } as const

/** Returns the listener's file descriptor, or why there is none. Without root, setuid programs no longer gain privileges. */
export async function installFilter(): Promise<number | { readonly why: string }> {
  const numbers = ARCHITECTURES[process.arch]
  const isRecent = release().localeCompare(KERNEL_MIN, 'en', { numeric: true }) >= 0
  if (process.platform !== 'linux' || numbers === undefined || !isRecent)
    return { why: `blocking needs Linux ${KERNEL_MIN} on x86-64 or ARM64` }
  if (procLink('self') !== String(process.pid)) return { why: '/proc does not show its processes' }
  const system = await loadSystem().catch(() => undefined)
  if (system === undefined) return { why: 'the optional package koffi is not installed' }
  const instructions = [
    [BPF.load, 0, 0, 4],
    [BPF.jumpIfEqual, 0, 5, numbers.audit],
    [BPF.load, 0, 0, 0],
    [BPF.jumpIfEqual, 0, 1, numbers.connect],
    [BPF.return, 0, 0, ACTION.notify],
    // A ring connects without a system call. Programs do without one, as they must in Docker.
    [BPF.jumpIfEqual, 0, 1, IO_URING_SETUP],
    [BPF.return, 0, 0, ACTION.fail | constants.errno.ENOSYS],
    [BPF.return, 0, 0, ACTION.allow],
  ] as const
  const words = instructions.flatMap(([code, ifTrue, ifFalse, constant]) => [
    code | (ifTrue << 16) | (ifFalse << 24),
    constant,
  ])
  const program = { length: instructions.length, instructions: Uint32Array.from(words) }
  const install = (): number => system.seccomp(numbers.seccomp, SET_MODE_FILTER, FILTER_FLAGS, program)
  let listener = install()
  if (listener < 0 && system.errno() === constants.errno.EACCES) {
    system.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    listener = install()
  }
  return listener < 0 ? { why: `the kernel refuses a seccomp filter (errno ${system.errno()})` } : listener
}

export class FilterListener {
  readonly #fd: number
  readonly #system: System

  private constructor(fd: number, system: System) {
    this.#fd = fd
    this.#system = system
  }

  static async open(fd: number): Promise<FilterListener> {
    return new FilterListener(fd, await loadSystem())
  }

  /** Blocks this thread. Returns undefined if no call has come, and `unused` if no process has the filter any more. */
  receive(withinMs: number): ConnectCall | 'unused' | undefined {
    const { poll, ioctl, getxattr } = this.#system
    const polled = Int32Array.of(this.#fd, POLL.in)
    poll(polled, 1, withinMs)
    const events = polled[1]! >>> 16
    if (events & POLL.hangUp) return 'unused'
    const bytes = Buffer.alloc(80)
    // The caller may have been killed in between.
    if (!(events & POLL.in) || ioctl(this.#fd, IOCTL.receive, bytes) < 0) return undefined
    const thread = bytes.readUInt32LE(8)
    const socket = bytes.readInt32LE(32)
    const isDatagram = (): boolean => {
      const name = Buffer.alloc(32)
      getxattr(`/proc/${thread}/fd/${socket}`, 'system.sockprotoname', name, name.length)
      return name.toString('latin1').startsWith('UDP')
    }
    return { id: bytes.readBigUInt64LE(0), thread, pointer: bytes.readBigUInt64LE(40), isDatagram }
  }

  /** A call that may not go on fails with EPERM. */
  respond({ id }: ConnectCall, mayGoOn: boolean): void {
    const bytes = Buffer.alloc(24)
    bytes.writeBigUInt64LE(id, 0)
    if (mayGoOn) bytes.writeUInt32LE(FLAG_CONTINUE, 20)
    else bytes.writeInt32LE(-constants.errno.EPERM, 16)
    this.#system.ioctl(this.#fd, IOCTL.send, bytes)
  }
}

/** Returns undefined unless another process opens a TCP connection, and `hidden` if its memory may not be read. */
export function targetOf({ thread, pointer, isDatagram }: ConnectCall): Address | 'hidden' | undefined {
  if (existsSync(`/proc/self/task/${thread}`) || isDatagram()) return undefined
  const bytes = Buffer.alloc(24)
  let memory: number | undefined
  try {
    memory = openSync(`/proc/${thread}/mem`, 'r')
    readSync(memory, bytes, 0, bytes.length, pointer)
  } catch (error) {
    // With any other error, the caller is gone, or its call will fail.
    return ['EACCES', 'EPERM'].includes(systemCodeOf(error)) ? 'hidden' : undefined
  } finally {
    if (memory !== undefined) closeSync(memory)
  }
  const family = bytes.readUInt16LE(0)
  if (family !== FAMILY.inet && family !== FAMILY.inet6) return undefined
  return {
    host: hostOf(family === FAMILY.inet ? bytes.subarray(4, 8) : bytes.subarray(8)),
    port: bytes.readUInt16BE(2),
  }
}

type System = Awaited<ReturnType<typeof loadSystem>>

async function loadSystem() {
  const { default: koffi } = await import('koffi')
  const library = koffi.load(null)
  const program = koffi.struct({ length: 'uint16_t', instructions: 'uint32_t *' })
  return {
    errno: () => koffi.errno(),
    seccomp: library.func('syscall', 'int', ['long', 'long', 'long', koffi.pointer(program)]),
    prctl: library.func('int prctl(int, long, long, long, long)'),
    poll: library.func('int poll(void *, long, int)'),
    ioctl: library.func('int ioctl(int, unsigned long, void *)'),
    getxattr: library.func('long getxattr(const char *, const char *, void *, size_t)'),
  }
}
