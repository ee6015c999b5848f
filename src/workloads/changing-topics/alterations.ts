/** The settings that the workload *changing topics* alters, with values that have an effect within a few seconds. */

import type { Choose } from '../workload.ts'

interface Alterable {
  readonly name: string
  /** The broker setting that is its default, if that can be given such values dynamically. */
  readonly synonym?: string
  readonly values: readonly string[]
}

/** These decide which records a log keeps. */
const cleanup: readonly Alterable[] = [
  { name: 'retention.ms', synonym: 'log.retention.ms', values: ['1', '300', '1500', '5000', '-1'] },
  { name: 'retention.bytes', synonym: 'log.retention.bytes', values: ['0', '2000', '6000', '-1'] },
  {
    name: 'cleanup.policy',
    synonym: 'log.cleanup.policy',
    values: ['compact', 'compact', 'delete', 'compact,delete', ''],
  },
]

/** These decide which records are accepted, and when they are acknowledged. */
const admission: readonly Alterable[] = [
  { name: 'min.insync.replicas', synonym: 'min.insync.replicas', values: ['1', '2', '3'] },
  { name: 'flush.messages', synonym: 'log.flush.interval.messages', values: ['1', '7', '1000'] },
  { name: 'max.message.bytes', synonym: 'message.max.bytes', values: ['300', '2400', '100000'] },
  { name: 'message.timestamp.type', synonym: 'log.message.timestamp.type', values: ['LogAppendTime', 'CreateTime'] },
]

/** The largest record fits into the smallest segment. */
const segmentBytes: Alterable = { name: 'internal.segment.bytes', values: ['2200', '2500', '4000', '9000'] }

const storage: readonly Alterable[] = [
  segmentBytes,
  { name: 'segment.ms', synonym: 'log.roll.ms', values: ['200', '1500'] },
  { name: 'segment.jitter.ms', synonym: 'log.roll.jitter.ms', values: ['0', '150', '2000'] },
  { name: 'segment.index.bytes', synonym: 'log.index.size.max.bytes', values: ['24', '96'] },
  { name: 'index.interval.bytes', synonym: 'log.index.interval.bytes', values: ['0', '300', '4096'] },
  { name: 'flush.ms', synonym: 'log.flush.interval.ms', values: ['0', '200', '3000'] },
  { name: 'file.delete.delay.ms', synonym: 'log.segment.delete.delay.ms', values: ['0', '100', '2000'] },
  {
    name: 'compression.type',
    synonym: 'compression.type',
    values: ['producer', 'uncompressed', 'gzip', 'lz4', 'snappy', 'zstd'],
  },
  { name: 'compression.gzip.level', synonym: 'compression.gzip.level', values: ['1', '9'] },
  { name: 'compression.lz4.level', synonym: 'compression.lz4.level', values: ['1', '17'] },
  { name: 'compression.zstd.level', synonym: 'compression.zstd.level', values: ['-5', '9'] },
  { name: 'delete.retention.ms', synonym: 'log.cleaner.delete.retention.ms', values: ['0', '150', '2000'] },
  { name: 'min.cleanable.dirty.ratio', synonym: 'log.cleaner.min.cleanable.ratio', values: ['0', '0.1', '0.9'] },
  { name: 'min.compaction.lag.ms', synonym: 'log.cleaner.min.compaction.lag.ms', values: ['0', '100', '1000'] },
  { name: 'max.compaction.lag.ms', synonym: 'log.cleaner.max.compaction.lag.ms', values: ['1500', '3000'] },
]

const groups = [cleanup, cleanup, admission, storage]

/** The settings of a new topic: small segments and up to four more. The others follow the brokers' defaults. */
export function chooseInitialSettings(choose: Choose, ordinal: number): Record<string, string> {
  const settings = { [segmentBytes.name]: chooseValue(choose, 'segment', ordinal, segmentBytes) }
  for (let count = choose('initial-count', ordinal, 5); count > 0; count--) {
    const setting = chooseSetting(choose, `initial-${count}`, ordinal)
    settings[setting.name] = chooseValue(choose, `initial-${count}`, ordinal, setting)
  }
  return settings
}

/** Changes of one or two settings, by their names for topics or for brokers. One change in five restores a default. */
export function chooseAlteration(
  choose: Choose,
  ordinal: number,
  of: 'topic' | 'broker',
): Record<string, string | null> {
  const settings: Record<string, string | null> = {}
  for (let count = 1 + choose('altered-count', ordinal, 2); count > 0; count--) {
    const purpose = `altered-${count}`
    const setting = chooseSetting(choose, purpose, ordinal, of)
    const isRestored = setting !== segmentBytes && choose(`${purpose}-restored`, ordinal, 5) === 0
    const name = of === 'topic' ? setting.name : setting.synonym!
    settings[name] = isRestored ? null : chooseValue(choose, purpose, ordinal, setting)
  }
  return settings
}

function chooseSetting(choose: Choose, purpose: string, ordinal: number, of: 'topic' | 'broker' = 'topic'): Alterable {
  const group = groups[choose(`${purpose}-group`, ordinal, groups.length)]!
  const candidates = group.filter(({ synonym }) => of === 'topic' || synonym !== undefined)
  return candidates[choose(`${purpose}-setting`, ordinal, candidates.length)]!
}

function chooseValue(choose: Choose, purpose: string, ordinal: number, { values }: Alterable): string {
  return values[choose(`${purpose}-value`, ordinal, values.length)]!
}
