/** The log cleaner's part of `brokerSettings`. Some of these are the defaults of topic settings. */

import type { Setting } from './setting.ts'

/** Kafka's names and defaults. */
export const cleanerSettings = {
  'log.cleaner.enable': {
    type: 'boolean',
    default: true,
    doc: 'Whether the cleaner runs; without it, compacted topics keep growing.',
  },
  'log.cleaner.threads': {
    type: 'int',
    default: 1,
    min: 0,
    minAsked: 1,
    doc: 'How many logs are cleaned concurrently. They take turns on the single thread of the broker.',
  },
  'log.cleaner.backoff.ms': {
    type: 'long',
    default: 15_000,
    min: 0,
    doc: 'How long the cleaner sleeps if there is nothing to clean.',
  },
  'log.cleaner.dedupe.buffer.size': {
    type: 'long',
    default: 134_217_728,
    min: 96,
    minAsked: 1_048_577,
    doc: 'The total memory for the offset maps of the cleaner, at 24 bytes per key. A log with more keys takes several rounds.',
  },
  'log.cleaner.io.buffer.load.factor': {
    type: 'double',
    default: 0.9,
    min: 0,
    doc: 'The maximum load factor of an offset map. A fuller map takes more time per key.',
  },
  'log.cleaner.io.buffer.size': {
    type: 'int',
    default: 524_288,
    min: 0,
    doc: 'The I/O memory of the cleaner, half for reading and half for writing. It grows if a batch does not fit.',
  },
  'log.cleaner.io.max.bytes.per.second': {
    type: 'double',
    default: Number.MAX_VALUE,
    min: 1,
    doc: 'The limit on the average bytes per second that the cleaner reads and writes.',
  },
  'log.cleaner.min.cleanable.ratio': {
    type: 'double',
    default: 0.5,
    min: 0,
    max: 1,
    doc: 'Default of min.cleanable.dirty.ratio.',
  },
  'log.cleaner.delete.retention.ms': {
    type: 'long',
    default: 86_400_000,
    min: 0,
    doc: 'Default of delete.retention.ms.',
  },
  'log.cleaner.min.compaction.lag.ms': {
    type: 'long',
    default: 0,
    min: 0,
    doc: 'Default of min.compaction.lag.ms.',
  },
  'log.cleaner.max.compaction.lag.ms': {
    type: 'long',
    default: Number.MAX_SAFE_INTEGER,
    min: 1,
    doc: 'Default of max.compaction.lag.ms.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>

/** The cleaner reads these again in each round, so they can be changed dynamically. So can the topic defaults. */
export const DYNAMIC_CLEANER_SETTINGS: readonly string[] = [
  'log.cleaner.threads',
  'log.cleaner.backoff.ms',
  'log.cleaner.dedupe.buffer.size',
  'log.cleaner.io.buffer.load.factor',
  'log.cleaner.io.buffer.size',
  'log.cleaner.io.max.bytes.per.second',
] satisfies readonly (keyof typeof cleanerSettings)[]
