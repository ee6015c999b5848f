/**
 * The result of a broker benchmark as plain values: its settings, its machine, and the figures of every run. The JSON
 * file holds it, and the page is rendered from it. Rates are per second, and bytes are those of batches on the wire.
 */

import type { Percentile } from '../figures/histogram.ts'
import type { Difference, Interval, Summary } from '../figures/statistics.ts'
import type { BatchShape, LoadCodec } from '../load/load-jobs.ts'

/** One point of a sweep. */
export interface SweepPoint {
  readonly shape: BatchShape
  readonly acks: '1' | 'all'
  readonly partitions: number
  /** The number of producing connections. */
  readonly producers: number
}

/** The dimensions and durations of the sweep. `settings.ts` has the defaults, and `sweep-points.ts` combines the lists. */
export interface BenchSettings {
  /** Batch sizes in bytes before compression. 0 means a batch of one record. */
  readonly batchBytes: readonly number[]
  /** The batch sizes at which tailing readers are measured. They add no points to the throughput sweep. */
  readonly tailBatchBytes: readonly number[]
  readonly acks: readonly ('1' | 'all')[]
  readonly codecs: readonly LoadCodec[]
  /** Bytes of a record's value. */
  readonly recordBytes: readonly number[]
  readonly partitions: readonly number[]
  /** The number of producing connections. A cluster gets at least one for each leader. */
  readonly producers: readonly number[]
  /**
   * Replicas of each partition. If it is above 1, that many samsa brokers are started, and the minimal path is not
   * measured.
   */
  readonly replicas: number
  /** Requests in flight on each connection. */
  readonly inFlight: number
  readonly repeats: number
  /** Whether everything runs once before it is measured, so that the JIT compiler has warmed up. */
  readonly rehearses: boolean
  readonly warmUpMs: number
  readonly measureMs: number
  /** A run ends early when it has sent this many bytes. */
  readonly bytesMax: number
  /** The offered loads, in percent of the highest rate that any target reached. An empty list skips the latency sweep. */
  readonly loadPercents: readonly number[]
  readonly loadMs: number
  /** Whether the minimal path is measured too. */
  readonly floor: boolean
}

/** The properties of the machine that affect the figures. */
export interface MachineCard {
  readonly machine: string
  readonly memoryBytes: number
  readonly node: string
  /** The one-minute load average before the first run and after the last. */
  readonly loadBefore: number
  readonly loadAfter: number
  readonly disk: DiskProbe
}

/** The duration of an fsync after an append of 4 KiB. A few microseconds mean that a cache acknowledges it. */
export interface DiskProbe {
  readonly syncs: number
  readonly medianUs: number
  readonly p95Us: number
}

/** One point of the sweep at one target. */
export interface ThroughputResult extends SweepPoint {
  readonly target: string
  readonly recordsPerBatch: number
  /** Uncompressed bytes divided by bytes on the wire. It is 1 without compression. */
  readonly compressionRatio: number
  readonly produceRecords: Summary
  readonly produceBytes: Summary
  /** The catch-up read. Undefined for the minimal path, which cannot be read. */
  readonly consumeRecords: Summary | undefined
  readonly consumeBytes: Summary | undefined
  /** The target's CPU time while producing, per gigabyte of records. Undefined if its processes are not visible. */
  readonly cpuSecondsPerGigabyte: Summary | undefined
  readonly cpuMicrosecondsPerBatch: Summary | undefined
  readonly consumeCpuSecondsPerGigabyte: Summary | undefined
  /** The largest resident memory after a run. */
  readonly residentBytes: number | undefined
}

/** Tailing reads while a closed loop produces as fast as it can, over all repeats. */
export interface TailResult extends SweepPoint {
  readonly target: string
  /** The rate at which records reached the readers. */
  readonly records: Summary
  readonly bytes: Summary
}

/** The latency at one offered load, over all repeats. */
export interface LatencyResult {
  readonly target: string
  readonly shape: BatchShape
  readonly acks: '1' | 'all'
  readonly percent: number
  readonly offeredPerSecond: number
  readonly answeredPerSecond: Summary
  /** False if the responses did not keep up with the load. Latencies then grow with the length of the run. */
  readonly keptUp: boolean
  readonly publish: LatencyFigures
  readonly endToEnd: LatencyFigures
  /** How late the generator itself was. */
  readonly delay: LatencyFigures
}

/** A distribution, without the percentiles for which there are too few samples. */
export interface LatencyFigures {
  readonly samples: number
  readonly meanUs: number
  readonly maxUs: number
  readonly percentiles: readonly Percentile[]
}

/** The first target's rate divided by the second's, run by run. */
export interface RatioResult extends SweepPoint {
  readonly what: 'produce' | 'consume'
  readonly ratio: Interval
  readonly difference: Difference
}

/** The whole result of a benchmark. */
export interface ClusterBenchmark {
  readonly version: 1
  readonly command: string
  /** Wall time in ms since the epoch. */
  readonly startedMs: number
  readonly tookMs: number
  readonly wasInterrupted: boolean
  readonly machine: MachineCard
  readonly settings: BenchSettings
  /** The report's conclusion is about the first target. */
  readonly targets: readonly string[]
  readonly throughput: readonly ThroughputResult[]
  readonly tail: readonly TailResult[]
  readonly latency: readonly LatencyResult[]
  readonly ratios: readonly RatioResult[]
  /** The runs that produced no figure, with the reasons. */
  readonly failures: readonly string[]
}
