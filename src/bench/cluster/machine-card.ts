/** Describes the machine that a benchmark ran on, as far as that affects the figures. */

import { availableParallelism, cpus, loadavg, platform, release, totalmem } from 'node:os'
import { machineUsage, type ProcessUsage } from '../targets/process-usage.ts'
import type { DiskProbe, MachineCard } from './cluster-benchmark.ts'

/** The current one-minute load average. */
export function loadAverage(): number {
  return loadavg()[0] ?? 0
}

/** Call this after the last run. `loadBefore` is the load average before the first run. */
export function machineCard(loadBefore: number, disk: DiskProbe): MachineCard {
  const model = cpus()[0]?.model.trim() ?? 'unknown processor'
  return {
    machine: `${model}, ${availableParallelism()} cores, ${platform()} ${release()}`,
    memoryBytes: totalmem(),
    node: process.version,
    disk,
    loadBefore,
    loadAfter: loadAverage(),
  }
}

/**
 * Returns a function that gives the share of the machine's CPU time, in [0, 1], that was used since this call by anything
 * but this process and `own`. It gives undefined if one of them is not visible.
 */
export function watchOtherWork(
  own: readonly ({ usage(): ProcessUsage | undefined } | undefined)[],
): () => number | undefined {
  const look = () => {
    const { user, system } = process.cpuUsage()
    const ownMs = own.reduce((sum, each) => sum + (each === undefined ? 0 : (each.usage()?.cpuMs ?? Number.NaN)), 0)
    const { busyMs = Number.NaN, totalMs = Number.NaN } = machineUsage() ?? {}
    return { otherMs: busyMs - ownMs - (user + system) / 1_000, totalMs }
  }
  const before = look()
  return () => {
    const after = look()
    const share = (after.otherMs - before.otherMs) / (after.totalMs - before.totalMs)
    return Number.isFinite(share) ? Math.min(1, Math.max(0, share)) : undefined
  }
}
