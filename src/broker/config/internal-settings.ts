/**
 * Limits that tests and simulations lower in order to reach them quickly. Operators do not need them. Part of `brokerSettings`.
 * They have the prefix of Kafka's internal settings, and DescribeConfigs lists them only if they are set.
 */

import type { Setting } from './setting.ts'

function hidden<const Table extends Readonly<Record<string, Omit<Setting, 'name'>>>>(settings: Table): Table {
  const entries = Object.entries(settings).map(([name, setting]) => [name, { ...setting, isHiddenUnlessSet: true }])
  return Object.fromEntries(entries)
}

/** Of these, Kafka has only `internal.metadata.log.segment.bytes`. */
export const internalSettings = hidden({
  'internal.metadata.batch.records': {
    type: 'int',
    default: 500,
    min: 1,
    doc: 'The maximum number of metadata records in a batch. A larger change is a transaction of several batches (KIP-868), and other work runs between them.',
  },
  'internal.metadata.cache.bytes': {
    type: 'int',
    default: 33_554_432,
    min: 0,
    doc: 'How many bytes of uncommitted metadata a node keeps in memory. Beyond that, it reads them from the log when they are committed.',
  },
  'internal.metadata.log.segment.bytes': {
    type: 'int',
    default: 1_073_741_824,
    min: 14,
    doc: 'The size at which the metadata log starts a new segment.',
  },
  'internal.metadata.slice.partitions': {
    type: 'int',
    default: 40,
    min: 1,
    doc: 'How many partitions a broker updates at a time after a metadata change. Other work runs between the slices.',
  },
  'internal.metadata.slice.records': {
    type: 'int',
    default: 500,
    min: 1,
    doc: 'After how many committed metadata records a node that is catching up lets other work run.',
  },
  'internal.controller.quorum.voters.moved': {
    type: 'boolean',
    default: false,
    doc: 'Whether the addresses in controller.quorum.voters override those that a dynamic quorum has stored, so that all voters can move at once.',
  },
  'internal.controller.slice.partitions': {
    type: 'int',
    default: 400,
    min: 1,
    doc: 'How many partitions the controller places or changes at a time, for example when it fences a broker.',
  },
  'internal.producer.id.block.size': {
    type: 'int',
    default: 1000,
    min: 1,
    doc: 'How many producer ids the controller allocates to a broker at a time.',
  },
  'internal.snapshot.batch.records': {
    type: 'int',
    default: 500,
    min: 1,
    doc: 'The maximum number of records in a batch of a metadata snapshot. Other work runs between the batches.',
  },
  'internal.snapshot.replayed.records': {
    type: 'int',
    default: 1000,
    min: 1,
    doc: 'A node that has replayed more metadata records at startup, and more than there are partitions, takes a snapshot. A thousand take about 20 ms.',
  },
  'internal.snapshot.piece.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 1,
    doc: 'The most bytes of a metadata snapshot that the quorum leader sends in one response.',
  },
  'internal.fetch.piece.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 1,
    doc: 'A large fetch response is read in pieces of this size while the earlier pieces are being sent. Less than a quarter of this size is read before the response begins.',
  },
  'internal.produce.background.bytes': {
    type: 'int',
    default: 131_072,
    min: 1,
    doc: 'A Produce request with at least this many bytes of gzip or zstd may be decompressed on another thread. Snappy needs four times as many, and LZ4 eight times. If this is not set, 2 KiB suffice outside the simulator.',
  },
  'internal.replica.side.fetch.wait.ms': {
    type: 'int',
    default: 20,
    min: 1,
    doc: 'How long a leader holds the extra fetch that a follower sends for partitions which its pending fetch does not include.',
  },
  'internal.log.read.bytes': {
    type: 'int',
    default: 65_536,
    min: 256,
    doc: 'How many bytes of a segment are processed at a time by recovery, by a search and by the cleaner, unless a single batch is larger.',
  },
  'internal.log.slice.logs': {
    type: 'int',
    default: 10,
    min: 1,
    doc: 'From how many logs retention deletes segments at a time. Other work runs between the slices.',
  },
  'internal.coordinator.load.bytes': {
    type: 'int',
    default: 262_144,
    min: 1,
    doc: 'The size of one read when a coordinator loads a partition, unless a single batch is larger.',
  },
  'internal.coordinator.slice.records': {
    type: 'int',
    default: 1000,
    min: 1,
    doc: 'How many records a coordinator loads, or checks for expiry, at a time. Other work runs between the slices.',
  },
  'internal.group.pending.members': {
    type: 'int',
    default: 10_000,
    min: 1,
    doc: 'The maximum number of member ids that a classic group has issued and that are not used yet. Beyond it the oldest is dropped.',
  },
  'internal.group.new.member.timeout.ms': {
    type: 'int',
    default: 300_000,
    min: 1,
    doc: 'How long a new member of a classic group may wait for its first generation.',
  },
  'internal.group.small.members': {
    type: 'int',
    default: 100,
    min: 0,
    doc: 'A consumer group of up to this many members gets a new target assignment with every change. A larger one collects changes.',
  },
  'internal.group.regex.interval.ms': {
    type: 'int',
    default: 10_000,
    min: 0,
    doc: 'The minimum time between two matchings of the patterns of a consumer group, so that many new topics cause one rebalance.',
  },
  'internal.offsets.retention.ms': {
    type: 'int',
    default: -1,
    min: -1,
    doc: 'Replaces offsets.retention.minutes, unless it is -1.',
  },
  'internal.offsets.unreplicated.changes': {
    type: 'int',
    default: 100_000,
    min: 1,
    doc: 'How many uncommitted offset changes a coordinator tracks. Beyond that, OffsetFetch waits until they are committed.',
  },
  'internal.transaction.first.epoch': {
    type: 'int',
    default: 0,
    min: 0,
    max: 32_766,
    doc: 'The producer epoch that a new transactional id gets. With a high one, it soon exhausts its epochs and needs another producer id.',
  },
  'internal.request.timeout.ms': {
    type: 'int',
    default: 30_000,
    min: 1,
    doc: 'How long a broker waits for another broker, tries to reach the active controller, and waits for the flush of a write.',
  },
  'internal.controller.attempt.timeout.ms': {
    type: 'int',
    default: 5000,
    min: 1,
    doc: 'How long a node waits for one response of the active controller before it sends the request again.',
  },
  'internal.transaction.commit.timeout.ms': {
    type: 'int',
    default: 15_000,
    min: 1,
    doc: 'How long a request waits for its record in __transaction_state to be committed. The default is below the request timeouts of clients and brokers.',
  },
  'internal.share.state.request.timeout.ms': {
    type: 'int',
    default: 10_000,
    min: 1,
    doc: 'How long a broker waits for one response of a share coordinator. The default is twice that of share.coordinator.write.timeout.ms.',
  },
  'internal.share.state.retry.ms': {
    type: 'int',
    default: 15_000,
    min: 1,
    doc: 'For how long a broker retries a call to a share coordinator. No attempt starts later.',
  },
  'internal.coordinator.load.attempts': {
    type: 'int',
    default: 10,
    min: 1,
    doc: 'How often a coordinator tries a read that fails, before it gives up loading the partition.',
  },
  'internal.disk.reserve.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 4096,
    doc: 'Disk space that is reserved so that a broker with a full disk can still apply retention, delete topics and records, and stop cleanly.',
  },
})
