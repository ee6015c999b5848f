/** Takes the traffic of `samsa what-if` from its options, and the disks and segments from what was read. */

import { topicSetting } from '../../broker/config/topic-settings.ts'
import type { ClusterDescription, Sourced } from '../../what-if/described/description.ts'
import { trafficLines } from '../../what-if/traffic.ts'
import { wrongUsage } from '../command-error.ts'
import { refusal } from './files/refusal.ts'
import type { TopicSetup } from './topic-setup.ts'

export interface TrafficFlags {
  readonly rate?: number
  readonly recordSize?: number
  readonly diskSize?: number
}

const HOUR_MS = 3_600_000

/** Empty without `--rate`. @throws {CommandError} */
export function trafficNotes(flags: TrafficFlags, { nodes }: ClusterDescription, read: TopicSetup): readonly string[] {
  const { rate, recordSize, diskSize } = flags
  if ((rate ?? recordSize ?? diskSize) === undefined) return []
  if (rate === undefined || recordSize === undefined)
    throw wrongUsage('the sums about traffic need both --rate and --record-size')
  const { settings, topicSettings } = read.settings
  const disks = nodes.filter(({ roles }) => roles.includes('broker')).map(({ disk }) => disk?.volumes ?? [])
  const hours = numberIn(settings['log.roll.hours'])
  const segment = {
    bytes:
      numberIn(topicSettings['segment.bytes'] ?? settings['log.segment.bytes']) ??
      Number(topicSetting('segment.bytes')!.default),
    ms:
      numberIn(topicSettings['segment.ms'] ?? settings['log.roll.ms']) ??
      (hours === undefined ? Number(topicSetting('segment.ms')!.default) : hours * HOUR_MS),
  }
  const known = disks.every(({ length }) => length > 0) ? disks : []
  const isAsPlaced = [read.shape.partitions, read.shape.replicas].every((each) => !each?.at.startsWith('--'))
  const traffic = {
    recordsPerSecond: rate,
    recordBytes: recordSize,
    disks: diskSize === undefined ? known : [[diskSize]],
    assignment: isAsPlaced ? read.topic?.assignment : undefined,
    segment,
  }
  return trafficLines(traffic, read.setup)
}

/** The search does not read these settings, so nothing has checked them. */
function numberIn(setting: Sourced | undefined): number | undefined {
  if (setting === undefined || setting.value.trim() === '') return undefined
  if (/^[1-9]\d*$/.test(setting.value.trim())) return Number(setting.value)
  throw refusal(setting.at, 'the size or the age of a segment must be a whole number above 0')
}
