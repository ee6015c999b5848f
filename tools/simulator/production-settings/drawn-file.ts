/** Draws a `server.properties` as operators write them: Kafka's defaults, with some of the changes that tuning guides suggest. */

import { Chooser } from '../../../src/sim/draws/chooser.ts'
import { KeyedDraws } from '../../../src/sim/draws/keyed-draws.ts'

const MIB = 2 ** 20
const MINUTE = 60_000
const DAY = 86_400_000

/** The values of each setting, with Kafka's default first. Any combination is a valid configuration. */
const USUAL: Readonly<Record<string, readonly (number | boolean | string)[]>> = {
  'auto.create.topics.enable': [true, false],
  'auto.leader.rebalance.enable': [true, false],
  'broker.heartbeat.interval.ms': [2000, 1000, 500],
  'broker.session.timeout.ms': [9000, 6000, 18_000],
  'compression.type': ['producer', 'lz4', 'zstd', 'gzip', 'snappy', 'uncompressed'],
  'connections.max.idle.ms': [10 * MINUTE, 3 * MINUTE, 30 * MINUTE],
  'controlled.shutdown.enable': [true, false],
  'controller.quorum.election.timeout.ms': [1000, 2000, 5000],
  'controller.quorum.fetch.timeout.ms': [2000, 4000, 10_000],
  'controller.quorum.request.timeout.ms': [2000, 5000],
  'default.replication.factor': [1, 2, 3],
  'delete.topic.enable': [true, false],
  'group.initial.rebalance.delay.ms': [3000, 0, 6000],
  'leader.imbalance.check.interval.seconds': [300, 30, 60],
  'log.cleaner.backoff.ms': [15_000, 1000, 5000],
  'log.cleaner.delete.retention.ms': [DAY, 60 * MINUTE, 7 * DAY],
  'log.cleaner.min.cleanable.ratio': [0.5, 0.1, 0.01],
  'log.cleaner.threads': [1, 2, 4],
  'log.flush.interval.messages': ['9223372036854775807', 1, 10_000],
  'log.flush.interval.ms': ['9223372036854775807', 1000, 10_000],
  'log.index.interval.bytes': [4096, 1024, 16_384],
  'log.message.timestamp.type': ['CreateTime', 'LogAppendTime'],
  'log.retention.bytes': [-1, 1024 * MIB],
  'log.retention.check.interval.ms': [5 * MINUTE, MINUTE, 10_000],
  'log.retention.hours': [168, 1, 24, 720],
  'log.roll.hours': [168, 1, 24],
  'log.segment.bytes': [1024 * MIB, MIB, 100 * MIB],
  'log.segment.delete.delay.ms': [MINUTE, 1000],
  'max.incremental.fetch.session.cache.slots': [1000, 0, 10_000],
  'message.max.bytes': [1_048_588, 2 * MIB, 10 * MIB],
  'min.insync.replicas': [1, 2],
  'num.partitions': [1, 3, 6, 12],
  'offsets.retention.minutes': [10_080, 1440, 43_200],
  'offsets.topic.num.partitions': [50, 5, 25],
  'producer.id.expiration.ms': [DAY, 60 * MINUTE],
  'queued.max.request.bytes': [-1, 500 * MIB],
  'replica.fetch.backoff.ms': [1000, 200, 5000],
  'replica.fetch.max.bytes': [MIB, 4 * MIB, 10 * MIB],
  'replica.fetch.min.bytes': [1, 1024, 16_384],
  'replica.fetch.wait.max.ms': [500, 100, 1000],
  'replica.high.watermark.checkpoint.interval.ms': [5000, 1000, 30_000],
  'replica.lag.time.max.ms': [30_000, 10_000, 60_000],
  'replica.socket.timeout.ms': [30_000, 10_000, 60_000],
  'transaction.max.timeout.ms': [15 * MINUTE, 60 * MINUTE],
  'transaction.partition.verification.enable': [true, false],
  'transaction.state.log.min.isr': [2, 1],
  'unclean.leader.election.enable': [false, true],
}

/**
 * A campaign draws a setting that the file leaves out, often as a small value. A file that states the defaults keeps them, so the
 * files differ in how many they state.
 */
export function drawnFile(seed: number): string {
  const draws = new KeyedDraws(seed)
  const choose = new Chooser((purpose, ordinal, below) => draws.of(purpose, 0, 0).below(below, ordinal))
  const statesOneIn = choose.pick('defaults', [1, 2, 10])
  return Object.entries(USUAL)
    .flatMap(([name, [byDefault, ...others]]) => {
      if (choose.oneIn(`${name}.changed`, 5)) return `${name}=${choose.pick(name, others)}\n`
      return choose.oneIn(`${name}.stated`, statesOneIn) ? `${name}=${byDefault}\n` : []
    })
    .join('')
}
