/** The settings and the payload of `samsa bench`, from its options. */

import { fitToPayload, type Payload } from '../../bench/cluster/payload.ts'
import { type FullSettings, quickSettings, settingsWith, usualSettings } from '../../bench/cluster/settings.ts'
import { counted, grouped } from '../../render/figures.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import type { BenchOptions } from './options.ts'
import { readPayload } from './payload-file.ts'

/** Says how it has read the payload, before minutes are spent on it. @throws {CommandError} if the payload cannot be read, or is too small */
export function sweepChoice(
  options: BenchOptions,
  base = options.quick === true ? quickSettings : usualSettings,
): { settings: FullSettings; payload: Payload | undefined } {
  const settings = settingsOf(options, base)
  if (options.payload === undefined && options.payloadFormat !== undefined)
    throw wrongUsage('--payload-format needs records; give --payload FILE')
  if (options.payload === undefined) return { settings, payload: undefined }
  const choice = fitToPayload(settings, readPayload(options.payload, options.payloadFormat))
  if ('problem' in choice)
    throw wrongUsage(`${choice.problem}; give more records, smaller --batch-bytes, or --codecs none`)
  const { name, values, meanBytes, warnings } = choice.payload
  const summary = `${name}: ${counted(values.length, 'record')} of ${grouped(meanBytes)} B on average.`
  for (const line of [summary, ...warnings]) process.stderr.write(`${printable(line)}\n`)
  return choice
}

function settingsOf(options: BenchOptions, base: FullSettings): FullSettings {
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
