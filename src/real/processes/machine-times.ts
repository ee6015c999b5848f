/** Reads how the cores of this machine have spent their time. */

import { cpus } from 'node:os'
import { procText, TICK_MS } from './proc-files.ts'

/** Totals of all cores so far, in ms. */
export interface MachineTimes {
  /** It includes the time that a hypervisor gave to other guests. */
  readonly busyMs: number
  readonly idleMs: number
  /** The time without work while a disk was awaited. Only Linux counts it apart from `idleMs`. */
  readonly diskWaitMs: number
}

export function machineTimes(): MachineTimes {
  const ofLinux = linuxMachineTimes()
  if (ofLinux !== undefined) return ofLinux
  const times = cpus().map((core) => core.times)
  // On Windows, the system time includes that of interrupts.
  const busyMs = times.reduce((sum, { user, nice, sys }) => sum + user + nice + sys, 0)
  return { busyMs, idleMs: times.reduce((sum, { idle }) => sum + idle, 0), diskWaitMs: 0 }
}

/** This is cheap. Returns undefined on other systems. */
export function linuxMachineTimes(): MachineTimes | undefined {
  const ticks = procText('stat')?.split(/\s+/, 9).slice(1).map(Number)
  if (ticks === undefined) return undefined
  const [, , , idle = 0, diskWait = 0] = ticks
  const busy = ticks.reduce((sum, each) => sum + each, 0) - idle - diskWait
  return { busyMs: busy * TICK_MS, idleMs: idle * TICK_MS, diskWaitMs: diskWait * TICK_MS }
}
