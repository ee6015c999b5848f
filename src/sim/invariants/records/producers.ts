import { errorCode, errorName } from '../../../protocol/errors.ts'
import {
  type BatchHeader,
  batchProducerId,
  isSequenceRewound,
  nextSequence,
  readBatchHeader,
} from '../../../protocol/record-batch.ts'
import type { AtReplica } from '../../model/facts.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { lastSequenceOf } from '../../model/nodes/producers.ts'
import { checkEach, eachReplica, guarantee, protocolRule } from '../invariant.ts'
import { Waits } from '../progress/waits.ts'

/** The number of batches of each producer that a broker must recognise. */
const REMEMBERED = 5

export const idempotence = guarantee('S10 idempotence', {
  statement:
    "A producer's sequence numbers in a partition have no gap and no repetition. A retry of one of its last five batches is recognised, also after a restart.",
  source: 'KIP-98; KAFKA-5494',
  scope: 'node',
  BatchAppended(_, { replica, batch: { header } }) {
    const { producerId, baseSequence, baseOffset: offset } = header
    // Markers and transactional offset commits have no sequence.
    const last = baseSequence < 0 ? undefined : knownBatches(replica, header).at(-1)
    if (last === undefined) return
    const expected = nextSequence(lastSequenceOf(last), 1)
    if (baseSequence === expected) return true
    // A follower copies gaps that compaction left, and what a leader accepted from a producer that it did not know.
    const isReleased = last.lastOffset < Math.max(replica.log?.startOffset ?? 0, replica.log?.cleanedEnd ?? 0)
    if (replica.role === 'follower' && isReleased) return
    const message = `${replica.name} accepted sequence ${baseSequence} of producer ${producerId}; expected ${expected}`
    return { message, offset }
  },
  Produced(_, { replica, errorCode: code, sent }) {
    if (code !== errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && code !== errorCode.DUPLICATE_SEQUENCE_NUMBER) return
    const retry = readBatchHeader(sent, 0)
    const offset = knownBatches(replica, retry).findLast(
      ({ baseSequence, recordCount }) => baseSequence === retry.baseSequence && recordCount === retry.recordCount,
    )?.baseOffset
    if (offset === undefined) return true
    const message = `a retry of the batch at offset ${offset} of ${replica.name} failed with ${errorName(code)} instead of returning that offset`
    return { message, offset }
  },
})

export const snapshotsCoverDeletions = guarantee('S10 snapshots cover what retention deletes', {
  statement:
    'Whatever a crash has taken, a loaded log has a producer snapshot at the base of each segment that follows batches of a producer. So it remembers the producer when those batches are deleted.',
  source: 'KIP-98; durability contract',
  scope: 'node',
  readsFiles: true,
  LogLoaded(_, { replica: { name, node, producers, mayLackSnapshots } }) {
    if (mayLackSnapshots) return undefined
    const firstOffset = Math.min(...[...producers.values()].map(({ headers, last }) => (headers[0] ?? last).baseOffset))
    const disk = node.disk()
    return checkEach(disk.numbered(name, 'log', firstOffset + 1), ({ offset }) => {
      const message = `${name} is loaded without a producer snapshot at its segment ${offset}`
      return disk.readNumbered(name, offset, 'snapshot') !== undefined || { message, offset }
    })
  },
})

/** The last batches of the producer in this epoch, back to where its sequence last started again. */
export function knownBatches(
  { producers }: Replica,
  { producerId, producerEpoch }: BatchHeader,
): readonly BatchHeader[] {
  const producer = producers.get(producerId)
  if (producer === undefined || producer.mayBeForgotten || producer.last.producerEpoch !== producerEpoch) return []
  const recent = producer.headers.slice(-REMEMBERED).filter(({ lastOffset }) => lastOffset >= producer.expiredEnd)
  const isBeforeRestart = (one: BatchHeader, at: number): boolean =>
    one.producerEpoch !== producerEpoch ||
    (at + 1 < recent.length && isSequenceRewound(lastSequenceOf(one), recent[at + 1]!.baseSequence))
  return recent.slice(recent.findLastIndex(isBeforeRestart) + 1)
}

/** The state has the last acknowledged offset of each connection. */
export const producerOrder = guarantee('S11 per-producer order', {
  statement: 'The batches that one connection sends to a partition are appended in the order in which they were sent.',
  source: 'Kafka documentation, Guarantees',
  scope: 'replica',
  initial: () => new Map<number, number>(),
  LogLoaded: (offsets) => offsets.clear(),
  LogTruncated: (offsets) => offsets.clear(),
  Produced(offsets, { replica, request: { connection }, errorCode: code, baseOffset: offset, sent }) {
    // The retry of an idempotent producer receives an earlier offset. S10 covers its order.
    if (code !== errorCode.NONE || batchProducerId(sent, 0) >= 0) return
    const before = offsets.get(connection) ?? -1
    offsets.set(connection, offset)
    if (offset > before) return true
    const message = `two requests on one connection were appended to ${replica.name} out of order: the later at ${offset}, the earlier at ${before}`
    return { message, offset }
  },
})

export const monotoneEpochs = protocolRule('S8 monotone epochs', {
  statement: "The leader epochs in a log and a producer's epochs never fall.",
  source: 'Raft §5.1; KIP-98; KIP-101',
  scope: 'node',
  BatchAppended(_, { replica, batch }) {
    const { leaderEpoch, producerId, producerEpoch, baseOffset: offset } = batch.header
    const lastEpoch = replica.batches.at(-1)?.header.leaderEpoch ?? -1
    if (leaderEpoch < lastEpoch) return `${replica.name} got leader epoch ${leaderEpoch} after ${lastEpoch}`
    const producer = replica.producers.get(producerId)
    // A follower copies the late marker of a producer that its leader has forgotten.
    const isKnown = producer?.mayBeForgotten === false && !(batch.header.isControl && replica.role === 'follower')
    const before = isKnown ? producer.last.producerEpoch : -1
    if (before <= producerEpoch) return true
    const message = `${replica.name} accepted epoch ${producerEpoch} of producer ${producerId} after ${before}`
    return { message, offset }
  },
})

/** `activeMs` has the wall time at which each replica was last written, loaded or truncated. Its producers may be retrying as of then. */
export const producerExpiry = protocolRule('S10 producers expire on time', {
  statement:
    'A log forgets a producer soon after producer.id.expiration.ms, but not before, and not during its transaction.',
  source: 'KIP-98; KIP-854',
  scope: 'node',
  initial: () => ({ waits: new Waits(), activeMs: new WeakMap<Replica, number>() }),
  BatchAppended: noteActive,
  LogLoaded: noteActive,
  LogTruncated: noteActive,
  ProducerExpired(_, { replica, producerId }) {
    const { last, openTransaction } = replica.producers.get(producerId) ?? {}
    if (last === undefined) return undefined
    const forgets = `${replica.name} forgets producer ${producerId}`
    if (openTransaction !== undefined) return `${forgets}, whose transaction is open`
    const idleMs = replica.node.wallMs - last.maxTimestamp
    if (idleMs >= replica.node.setting('producer.id.expiration.ms')) return true
    return `${forgets} only ${idleMs} ms after its last batch`
  },
  NodeTick: eachReplica(({ waits, activeMs }, replica, model) => {
    const { node, name, log, producers } = replica
    if (producers.size === 0) return undefined
    const expiredBelowMs = node.wallMs - node.setting('producer.id.expiration.ms')
    if ((activeMs.get(replica) ?? Infinity) > expiredBelowMs) return undefined
    const allowedUs =
      Math.min(
        node.setting('log.retention.check.interval.ms'),
        node.setting('producer.id.expiration.check.interval.ms'),
      ) * 1000
    return checkEach(producers, ([producerId, { last, openTransaction, mayBeForgotten }]) => {
      if (mayBeForgotten || openTransaction !== undefined || last.maxTimestamp > expiredBelowMs) return undefined
      if (!waits.isOverdue(model, node, `${log!.key}/${producerId}`, allowedUs)) return undefined
      return { message: `${name} still remembers the expired producer ${producerId}`, about: 'too late' }
    })
  }),
})

function noteActive({ activeMs }: { readonly activeMs: WeakMap<Replica, number> }, { replica }: AtReplica): void {
  activeMs.set(replica, Math.max(activeMs.get(replica) ?? 0, replica.node.wallMs))
}
