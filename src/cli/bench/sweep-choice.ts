/** The settings and the payload of `samsa bench`, from its options. */

import { type Payload, sizesFilledBy } from '../../bench/cluster/payload.ts'
import { type FullSettings, quickSettings, settingsWith, usualSettings } from '../../bench/cluster/settings.ts'
import { sizeName } from '../../reporters/bench/words.ts'
import { grouped } from '../../reporters/figures.ts'
import { wrongUsage } from '../command-error.ts'
import type { BenchOptions } from './options.ts'
import { readPayload } from './payload-file.ts'

/** @throws {CommandError} if the payload cannot be read, or is too small */
export function sweepChoice(options: BenchOptions): { settings: FullSettings; payload: Payload | undefined } {
  const settings = settingsOf(options)
  if (options.payload === undefined) return { settings, payload: undefined }
  const payload = readPayload(options.payload)
  const batchBytes = sizesFilledBy(payload, settings.batchBytes)
  if (batchBytes.length === settings.batchBytes.length) return { settings, payload }
  const largest = sizeName(Math.max(...settings.batchBytes))
  const problem = `${options.payload} has ${grouped(payload.totalBytes)} bytes, and a batch of ${largest} would repeat its records and compress too well`
  if (options.batchBytes !== undefined || batchBytes.length === 0) {
    throw wrongUsage(`${problem}; give a larger file, or smaller --batch-bytes`)
  }
  process.stderr.write(`${problem}; measuring only ${batchBytes.map(sizeName).join(', ')}\n`)
  return { settings: { ...settings, batchBytes }, payload }
}

function settingsOf(options: BenchOptions): FullSettings {
  const base = options.quick === true ? quickSettings : usualSettings
  const { acks, seconds, minutes, partitions, latency } = options
  const distinct = <T>(list: readonly T[] | undefined) => list && [...new Set(list)]
  const ascending = (list: readonly number[] | undefined) => distinct(list)?.sort((a, b) => a - b)
  return settingsWith(base, {
    batchBytes: ascending(options.batchBytes),
    tailBatchBytes: ascending(options.tailBatchBytes),
    acks: acks && [acks],
    codecs: distinct(options.codecs),
    recordBytes: options.recordBytes,
    partitions,
    // By default there is one connection per partition.
    producers: options.producers ?? partitions?.slice(0, 1),
    replicas: options.replicas,
    inFlight: options.inFlight,
    repeats: options.repeats,
    precisionPercent: options.precision,
    budgetMs: minutes && Math.ceil(minutes * 60_000),
    measureMs: seconds && Math.ceil(seconds * 1_000),
    loadMs: seconds && Math.ceil(seconds * 2_000),
    loadPercents: latency ? ascending(options.loads) : [],
    lingerMs: latency ? ascending(options.lingerMs) : [],
    recordsPerSecond: options.rate,
    transactionRecords: options.transactions ? ascending(options.transactionRecords) : [],
    replication: options.replication ? undefined : false,
    networkMegabits: options.networkMbit,
    floor: options.floor,
  })
}
