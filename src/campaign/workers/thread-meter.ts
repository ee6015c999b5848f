/**
 * Measures how long a worker thread has worked and how long it has waited, so that neither grows when other programs keep the
 * machine busy.
 *
 * Work is CPU time. Linux reports it for each thread, and so does Node from 22.19 and 24.6. Otherwise the threads that have a task
 * share the CPU time of the process. The rest of the time is waiting, which counts in full only while a core is idle: on a busy
 * machine, the thread may be waiting for a core, or for a compiler or a database that has none.
 */

import { machineTimes } from '../../real/processes/machine-times.ts'
import { procLink, statOf } from '../../real/processes/proc-files.ts'

/** Waiting counts at least this much, so that a blocked thread is also found on a machine that is never idle. */
const WAITING_SHARE_MIN = 1 / 20

/** Totals since any origin. */
export interface Reading {
  readonly cpuMs: number
  /** Of all cores together. */
  readonly idleMs: number
  /** Whether the thread is known to be running or waiting for a core. */
  readonly isRunnable: boolean
}

export interface Spent {
  readonly workMs: number
  readonly waitMs: number
}

/** What a thread has spent between two readings that are at least `intervalMs` apart. */
export function spentBetween(before: Reading, now: Reading, intervalMs: number): Spent {
  const workMs = Math.max(now.cpuMs - before.cpuMs, 0)
  const restMs = now.isRunnable ? 0 : Math.max(intervalMs - workMs, 0)
  return { workMs, waitMs: Math.min(restMs, Math.max(now.idleMs - before.idleMs, restMs * WAITING_SHARE_MIN)) }
}

/** The id by which Linux knows the calling thread, or 0 on other systems. */
export function systemThreadId(): number {
  return Number(procLink('thread-self')?.split('/').at(-1) ?? 0)
}

export interface MeteredThread {
  /** From `systemThreadId`. */
  readonly systemId: number
  readonly worker: { readonly threadId: number; cpuUsage?(): Promise<NodeJS.CpuUsage> } | undefined
  /** How many threads of this process have a task. */
  readonly busyThreads: () => number
}

/** Returns the function that reads a thread. It is called at regular intervals. */
export function threadMeter({ systemId, worker, busyThreads }: MeteredThread): () => Reading {
  const ofWorker = worker?.cpuUsage?.bind(worker)
  const estimate = ofWorker === undefined ? shareOfProcess(busyThreads) : lastReport(ofWorker)
  return () => {
    const { idleMs } = machineTimes()
    return { idleMs, ...(systemId === 0 ? { cpuMs: estimate(), isRunnable: false } : fromLinux(systemId)) }
  }
}

function fromLinux(systemId: number): Omit<Reading, 'idleMs'> {
  // If the thread has ended, its task is about to fail.
  const { cpuMs = 0, isRunnable = true } = statOf(`self/task/${systemId}`) ?? {}
  return { cpuMs, isRunnable }
}

/** A worker reports when it is interrupted, so a call that blocks it delays the report. The time is counted from the first report. */
function lastReport(cpuUsage: () => Promise<NodeJS.CpuUsage>): () => number {
  let firstMs: number | undefined
  let totalMs = 0
  let isAsked = false
  const reported = (usage: NodeJS.CpuUsage): void => {
    firstMs ??= msOf(usage)
    totalMs = msOf(usage) - firstMs
    isAsked = false
  }
  return () => {
    // A worker that has ended reports nothing more.
    if (!isAsked) cpuUsage().then(reported, () => undefined)
    isAsked = true
    return totalMs
  }
}

/** The engine's own threads work too, so a share is limited to the time that has passed. */
function shareOfProcess(busyThreads: () => number): () => number {
  let processMs = msOf(process.cpuUsage())
  let atMs = performance.now()
  let totalMs = 0
  return () => {
    const usedMs = msOf(process.cpuUsage()) - processMs
    const passedMs = performance.now() - atMs
    processMs += usedMs
    atMs += passedMs
    totalMs += Math.min(usedMs / busyThreads(), passedMs)
    return totalMs
  }
}

function msOf({ user, system }: NodeJS.CpuUsage): number {
  return (user + system) / 1000
}
