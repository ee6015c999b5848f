/**
 * Reads the resource usage of the machine and of processes. Those of processes come from /proc, so only Linux has them. CPU time covers
 * all threads, including the garbage collector's.
 */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { cpus } from 'node:os'

/** What a process has used so far. */
export interface ProcessUsage {
  /** User and system time, in ms. */
  readonly cpuMs: number
  /** The current resident memory, in bytes. */
  readonly residentBytes: number
}

/** The length of a tick, which is fixed in Linux's user-space interface. */
const TICK_MS = 10
const NS_PER_MS = 1_000_000
const PAGE_BYTES = 4_096
/** Field indexes in `stat`, counted after the program's name, which may contain any character. */
const USER_FIELD = 11
const SYSTEM_FIELD = 12
const RESIDENT_FIELD = 21
const LISTENING = '0A'
const FORWARDERS = /^(docker-proxy|rootlesskit|rootlessport|slirp4netns|pasta|conmon|kubectl|socat)/

/** CPU time has ticks of 10 ms. Returns undefined if the usage cannot be read. */
export function processUsage(pid: number): ProcessUsage | undefined {
  const text = readProcFile(`/proc/${pid}/stat`)
  if (text === undefined) return undefined
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  const cpuMs = (Number(fields[USER_FIELD]) + Number(fields[SYSTEM_FIELD])) * TICK_MS
  return { cpuMs, residentBytes: Number(fields[RESIDENT_FIELD]) * PAGE_BYTES }
}

/**
 * Returns a function that gives the total usage of the processes that `pids` lists, or undefined if one of them is unknown or
 * cannot be read. Only differences between its CPU times are meaningful.
 *
 * Ticks are too coarse for short runs, so it adds up the scheduler's nanoseconds for each thread, if the kernel has them. It
 * remembers the threads that have exited.
 */
export function usageMeter(pids: () => readonly (number | undefined)[]): () => ProcessUsage | undefined {
  const threadMs = new Map<string, number>()
  return () => {
    const sum = { cpuMs: 0, residentBytes: 0 }
    for (const pid of pids()) {
      const usage = pid === undefined ? undefined : processUsage(pid)
      if (pid === undefined || usage === undefined) return undefined
      const threads = threadTimesOf(pid)
      for (const [thread, ms] of threads) threadMs.set(thread, ms)
      if (threads.length === 0) sum.cpuMs += usage.cpuMs
      sum.residentBytes += usage.residentBytes
    }
    for (const ms of threadMs.values()) sum.cpuMs += ms
    return sum
  }
}

function threadTimesOf(pid: number): readonly (readonly [thread: string, ms: number])[] {
  return namesIn(`/proc/${pid}/task`).flatMap((thread) => {
    const ns = Number.parseInt(readProcFile(`/proc/${pid}/task/${thread}/schedstat`) ?? '', 10)
    return ns > 0 ? [[thread, ns / NS_PER_MS] as const] : []
  })
}

/** The CPU time of the whole machine so far, in ms. `busyMs` includes the time that a hypervisor gave to other guests. */
export function machineUsage(): { readonly busyMs: number; readonly totalMs: number } {
  const fields = readProcFile('/proc/stat')?.split('\n', 1)[0]?.split(/ +/).slice(1, 9).map(Number)
  if (fields === undefined) {
    // On Windows, the system time includes that of interrupts.
    const times = cpus().map((cpu) => cpu.times)
    const busyMs = times.reduce((sum, { user, nice, sys }) => sum + user + nice + sys, 0)
    return { busyMs, totalMs: times.reduce((sum, { idle }) => sum + idle, busyMs) }
  }
  const [, , , idle = 0, waiting = 0] = fields
  const total = fields.reduce((sum, ticks) => sum + ticks, 0)
  return { busyMs: (total - idle - waiting) * TICK_MS, totalMs: total * TICK_MS }
}

/** The bytes in the page cache that are not on the disk yet. */
export function dirtyBytes(): number | undefined {
  const sizes = [...(readProcFile('/proc/meminfo') ?? '').matchAll(/^(?:Dirty|Writeback): +(\d+) kB$/gm)]
  return sizes.length === 0 ? undefined : sizes.reduce((sum, [, kibibytes]) => sum + Number(kibibytes) * 1_024, 0)
}

/** The children of a process, and all their descendants. */
export function descendantsOf(pid: number): readonly number[] {
  const children = (readProcFile(`/proc/${pid}/task/${pid}/children`) ?? '').split(' ').filter((id) => id.trim() !== '')
  return children.map(Number).flatMap((child) => [child, ...descendantsOf(child)])
}

/** The local process that listens on a TCP port. Returns undefined if none is visible, or if it only forwards to a container. */
export function listenerOf(port: number): number | undefined {
  const sockets = new Set(['/proc/net/tcp', '/proc/net/tcp6'].flatMap((table) => listeningSockets(table, port)))
  if (sockets.size === 0) return undefined
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name))
  const listener = pids.map(Number).find((pid) => handlesOf(pid).some((handle) => sockets.has(handle)))
  return FORWARDERS.test(readProcFile(`/proc/${listener}/comm`) ?? '') ? undefined : listener
}

function listeningSockets(table: string, port: number): readonly string[] {
  const end = `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  const rows = (readProcFile(table) ?? '').split('\n').map((row) => row.trim().split(/\s+/))
  return rows.filter((row) => row[3] === LISTENING && row[1]?.endsWith(end)).map((row) => `socket:[${row[9]}]`)
}

function handlesOf(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`
  return namesIn(folder).map((name) => linkOf(`${folder}/${name}`))
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
  } catch {
    // The process belongs to another user, or has just exited.
    return []
  }
}

function linkOf(path: string): string {
  try {
    return readlinkSync(path)
  } catch {
    // The descriptor was closed after it was listed.
    return ''
  }
}

function readProcFile(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    // The process has exited, or this system has no /proc.
    return undefined
  }
}
