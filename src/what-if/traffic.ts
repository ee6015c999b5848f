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
  /** The sizes of the volumes of each kind of broker, in bytes. Empty if they are unknown. */
  readonly disks: readonly (readonly number[])[]
  /** The brokers of each partition, if the topic exists. */
  readonly assignment: readonly (readonly number[])[] | undefined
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

function diskUseOf(rate: number, retention: Retention, { disks, assignment, segment }: Traffic, setup: Setup): string {
  const ofBroker = assignment === undefined ? replicasOfFullestBroker(setup) : mostOnOneBroker(assignment)
  // A replica is on one volume, and Kafka chooses that with the fewest, whatever its size.
  const [volume] = disks
    .map((sizes) => ({
      replicas: Math.ceil(ofBroker / sizes.length),
      bytes: Math.min(...sizes),
      isOnly: sizes.length === 1,
    }))
    .sort((a, b) => a.bytes / a.replicas - b.bytes / b.replicas)
  const { replicas = ofBroker, bytes: diskBytes, isOnly = true } = volume ?? {}
  const fullest = isOnly ? 'the fullest broker' : "the fullest of a broker's volumes"
  const retained = Math.min(retention.bytes, (rate * retention.ms) / 1000)
  const segmentBytes = Math.min(segment.bytes, (rate * segment.ms) / 1000)
  const most = replicas * (retained + segmentBytes)
  const growth = `${counted(replicas, 'replica')} × ${size(rate)}/s`
  const use =
    most === Infinity
      ? `${fullest} grows without a limit, by ${growth} = ${size(replicas * rate * 86_400)} a day.`
      : `${fullest} keeps up to ${counted(replicas, 'replica')} × (${size(retained)} retained + a segment of ${size(segmentBytes)}) = ${size(most)}.`
  if (diskBytes === undefined) return use
  if (most <= diskBytes) return `${use} That is ${Math.ceil((100 * most) / diskBytes)}% of its ${size(diskBytes)}.`
  return `${use} Its disk is FULL after ${size(diskBytes)} ÷ (${growth}) = ${long((1000 * diskBytes) / (replicas * rate))}.`
}

/** Kafka gives each rack one replica of a partition before any gets another, so a broker in a small rack has more than its share. */
function replicasOfFullestBroker({ shape, given }: Setup): number {
  const { brokers, partitions, replicas, racks } = shape
  const rackOfEach: readonly unknown[] =
    given.brokerRacks ?? Array.from({ length: brokers }, (_, at) => at % (racks ?? 1))
  let open = [...Map.groupBy(rackOfEach, (rack) => rack).values()].map(({ length }) => length)
  let ofRack = 0
  let most = 0
  for (let round = 1, left = replicas; left > 0; round++) {
    ofRack += Math.ceil((partitions * Math.min(left, open.length)) / open.length)
    most = Math.max(most, Math.ceil(ofRack / Math.min(...open)))
    left -= open.length
    open = open.filter((count) => count > round)
  }
  return most
}

function mostOnOneBroker(assignment: readonly (readonly number[])[]): number {
  return Math.max(...[...Map.groupBy(assignment.flat(), (id) => id).values()].map(({ length }) => length))
}

/** With three digits, in powers of 1000. */
function size(bytes: number): string {
  const rounded = Number(bytes.toPrecision(3))
  const power = Math.max(0, Math.min(UNITS.length - 1, Math.floor(Math.log10(rounded) / 3)))
  const amount = Number((rounded / 1000 ** power).toPrecision(3))
  return `${amount >= 1000 ? grouped(amount) : amount} ${UNITS[power]}`
}
