/**
 * What follows from a topic's traffic by arithmetic alone: how long a consumer may be down, and when a disk is full. Each sentence shows
 * its sum. Kafka deletes whole segments, so a partition keeps at least its retention, and up to one segment more.
 */

import { counted, grouped } from '../render/figures.ts'
import { long } from './notes.ts'
import type { Setup } from './setup.ts'

export interface Traffic {
  /** Of the whole topic. */
  readonly recordsPerSecond: number
  /** As it is stored, so after compression. */
  readonly recordBytes: number
  /** Of each broker. */
  readonly diskBytes: number | undefined
  /** A segment is closed at whichever comes first. */
  readonly segment: { readonly bytes: number; readonly ms: number }
}

/** Infinity stands for no limit. */
interface Retention {
  readonly ms: number
  readonly bytes: number
}

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB', 'PB']

export function trafficLines(traffic: Traffic, setup: Setup): readonly string[] {
  const { shape, cluster } = setup
  const { recordsPerSecond, recordBytes } = traffic
  const policy = cluster.ofTopic('cleanup.policy')
  const limitOf = (name: string): number => {
    const value = Number(cluster.ofTopic(name))
    return value >= 0 && policy.includes('delete') ? value : Infinity
  }
  const retention = { ms: limitOf('retention.ms'), bytes: limitOf('retention.bytes') }
  const total = recordsPerSecond * recordBytes
  const rate = total / shape.partitions
  const compaction = policy.includes('compact') ? ' They leave out what compaction removes.' : ''
  return [
    `Traffic: these are sums, not runs. They assume a steady rate, even partitions, and a disk with this topic alone.${compaction}`,
    `  Rate: ${recordsPerSecond} records/s × ${size(recordBytes)} = ${size(total)}/s, or ${size(rate)}/s in each of ${counted(shape.partitions, 'partition')}.`,
    `  Consumers: ${downTimeOf(rate, retention, setup)}`,
    `  Disk: ${diskUseOf(rate, retention, traffic, setup)}`,
  ]
}

/** `rate` is the bytes of one partition in a second. */
function downTimeOf(rate: number, retention: Retention, { cluster }: Setup): string {
  const bySizeMs = (1000 * retention.bytes) / rate
  const ms = Math.min(retention.ms, bySizeMs)
  const sum = bySizeMs < retention.ms ? `retention.bytes of ${size(retention.bytes)} ÷ ${size(rate)}/s` : 'retention.ms'
  const offsetsMs = 60_000 * cluster.broker.value('offsets.retention.minutes')
  const offsets = offsetsMs < ms ? ` If all of its group are down for ${long(offsetsMs)}, their offsets expire.` : ''
  if (ms === Infinity) return `retention never overtakes one.${offsets}`
  return `one that was up to date may be down for ${long(ms)} before retention can overtake it (${sum}).${offsets}`
}

function diskUseOf(rate: number, retention: Retention, { diskBytes, segment }: Traffic, { shape }: Setup): string {
  const replicas = Math.ceil((shape.partitions * shape.replicas) / shape.brokers)
  const retained = Math.min(retention.bytes, (rate * retention.ms) / 1000)
  const segmentBytes = Math.min(segment.bytes, (rate * segment.ms) / 1000)
  const most = replicas * (retained + segmentBytes)
  const growth = `${counted(replicas, 'replica')} × ${size(rate)}/s`
  const use =
    most === Infinity
      ? `the fullest broker grows without a limit, by ${growth} = ${size(replicas * rate * 86_400)} a day.`
      : `the fullest broker keeps up to ${counted(replicas, 'replica')} × (${size(retained)} retained + a segment of ${size(segmentBytes)}) = ${size(most)}.`
  if (diskBytes === undefined) return use
  if (most <= diskBytes) return `${use} That is ${Math.ceil((100 * most) / diskBytes)}% of its ${size(diskBytes)}.`
  return `${use} Its disk is FULL after ${size(diskBytes)} ÷ (${growth}) = ${long((1000 * diskBytes) / (replicas * rate))}.`
}

/** With three digits, in powers of 1000. */
function size(bytes: number): string {
  const rounded = Number(bytes.toPrecision(3))
  const power = Math.max(0, Math.min(UNITS.length - 1, Math.floor(Math.log10(rounded) / 3)))
  const amount = Number((rounded / 1000 ** power).toPrecision(3))
  return `${amount >= 1000 ? grouped(amount) : amount} ${UNITS[power]}`
}
