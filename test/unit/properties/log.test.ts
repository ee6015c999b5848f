import { property as compaction } from '../../../src/properties/log/log-compaction.property.ts'
import { property as damage } from '../../../src/properties/log/log-damage.property.ts'
import { property as durability } from '../../../src/properties/log/log-durability.property.ts'
import { property as identity } from '../../../src/properties/log/log-identity.property.ts'
import { property as producers } from '../../../src/properties/log/log-producers.property.ts'
import { testProperty, testRound } from './in-vitest.ts'

testProperty(durability, [
  'kafka-3968-directory-not-synced',
  'kafka-10471-marker-outlives-the-start',
  'kafka-10432-epoch-zero-not-recovered',
  'samsa-busy-file-stops-the-broker',
  'kip-101-epochs-outlive-their-records',
  'samsa-two-logs-share-a-directory',
  'samsa-windows-forgets-a-rename',
  'kafka-9835-size-asked-a-second-time',
  'log-jitter-delays-the-roll',
  'log-lost-snapshot-stays-lost',
])
testProperty(compaction, [
  'kafka-14055-markers-compacted-by-key',
  'kip-534-tombstones-gone-at-once',
  'log-replica-misses-the-tombstone',
  'log-swapped-in-no-order',
])
testProperty(producers, [
  'redpanda-3039-retry-not-recognised',
  'redpanda-3077-only-the-last-batch-is-remembered',
  'kafka-14920-second-batch-overtakes-the-first',
  'kafka-19999-repeated-marker-refused',
  'kafka-7692-sequences-do-not-wrap',
  'kafka-9144-marker-does-not-renew-producer',
  'kip-1228-late-marker-ends-next-transaction',
  'kip-32-append-time-told-and-not-given',
  'kip-890-marker-overtakes-verification',
  'kip-890-transaction-starts-at-any-sequence',
  'kip-98-batch-of-an-older-epoch-taken',
  'kip-98-marker-of-a-replaced-coordinator',
  'kip-98-snapshot-keeps-one-batch',
  'log-truncated-marker-still-counts',
])
testProperty(damage, [
  'log-damage-looks-like-the-end',
  'log-truncated-at-damage',
  'log-wrong-length-looks-torn',
  'log-next-marker-decides',
  'log-lost-segment-looks-compacted',
  'log-reads-not-verified',
  'kafka-1112-torn-tail-trusted',
  'kafka-9892-torn-producer-snapshot-believed',
])
testProperty(identity)

testRound('cleaned batches may return if a crash undoes the restart of their log', compaction, 1_116_620_197)
