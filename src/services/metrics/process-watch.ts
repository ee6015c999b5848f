/** Measures this process and its event loop. Delays and idleness cover the time since the previous reading. */

import { readdir, readFile } from 'node:fs/promises'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { packageVersion } from '../../real/package-version.ts'
import { openFilesMax } from '../../real/process-limits.ts'

export interface ProcessReading {
  readonly version: string
  readonly cpu: NodeJS.CpuUsage
  readonly memory: NodeJS.MemoryUsage
  /** The share of the time in which the event loop waited for events, from 0 to 1. */
  readonly idle: number
  /** By how much a timer was late, in seconds. Undefined if it has not fired since the previous reading. */
  readonly delay: Readonly<Record<'min' | 'mean' | 'p50' | 'p90' | 'p99' | 'max', number>> | undefined
  /** Only Linux reports these. */
  readonly openFiles: number | undefined
  readonly openFilesMax: number | undefined
  readonly diskReadBytes: number | undefined
  readonly diskWriteBytes: number | undefined
}

/** The interval of the timer whose delay is measured. */
const INTERVAL_MS = 10

export class ProcessWatch {
  readonly #intervals = monitorEventLoopDelay({ resolution: INTERVAL_MS })
  readonly #version = packageVersion()
  #utilization = performance.eventLoopUtilization()

  constructor() {
    this.#intervals.enable()
  }

  async read(): Promise<ProcessReading> {
    const [files, io] = await Promise.all([
      readdir('/proc/self/fd').catch(() => undefined),
      readFile('/proc/self/io', 'utf8').catch(() => ''),
    ])
    const ioBytes = (name: string): number | undefined => {
      const digits = new RegExp(`^${name}: (\\d+)$`, 'm').exec(io)?.[1]
      return digits === undefined ? undefined : Number(digits)
    }
    const before = this.#utilization
    this.#utilization = performance.eventLoopUtilization()
    return {
      version: this.#version,
      cpu: process.cpuUsage(),
      memory: process.memoryUsage(),
      idle: 1 - performance.eventLoopUtilization(this.#utilization, before).utilization,
      delay: this.#takeDelay(),
      openFiles: files?.length,
      openFilesMax: openFilesMax(),
      diskReadBytes: ioBytes('read_bytes'),
      diskWriteBytes: ioBytes('write_bytes'),
    }
  }

  close(): void {
    this.#intervals.disable()
  }

  #takeDelay(): ProcessReading['delay'] {
    const intervals = this.#intervals
    if (intervals.count === 0) return undefined
    const late = (intervalNs: number): number => Math.max(Math.round(intervalNs / 1000) - INTERVAL_MS * 1000, 0) / 1e6
    const delay = {
      min: late(intervals.min),
      mean: late(intervals.mean),
      p50: late(intervals.percentile(50)),
      p90: late(intervals.percentile(90)),
      p99: late(intervals.percentile(99)),
      max: late(intervals.max),
    }
    intervals.reset()
    return delay
  }
}
