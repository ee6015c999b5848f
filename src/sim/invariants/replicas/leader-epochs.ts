import { errorCode } from '../../../protocol/errors.ts'
import { type Batch, sameBatch } from '../../facts/batch.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Node, PartitionLog } from '../../model/nodes/node.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'

export const leadersAreAsCommitted = protocolRule('S6 partition leaders are as committed', {
  statement:
    "A broker leads a partition only in an epoch that the committed metadata gave it. A replica's epoch never falls.",
  source: 'KIP-101; KIP-320; KIP-631',
  initial: () => ({
    /** The last epoch of each replica, by partition and node. */
    epochs: new Map<string, number>(),
    /** Leaderships that have not been compared with the committed metadata yet. */
    claims: new Set<{ readonly log: PartitionLog; readonly node: Node; readonly epoch: number }>(),
  }),
  ReplicaRoleChanged({ epochs, claims }, { replica: { log, node }, role, leaderEpoch: epoch }) {
    if (log === undefined || role === 'none') return
    const before = epochs.get(`${log.key}/${node.id}`) ?? -1
    epochs.set(`${log.key}/${node.id}`, epoch)
    if (role === 'leader') claims.add({ log, node, epoch })
    return epoch >= before || `${node.name} went back from leader epoch ${before} of ${log.name} to ${epoch}`
  },
  PartitionSettled: ({ claims }, { log, partition }, model) =>
    checkEach(claims, (claim) => {
      const leader = claim.log === log ? partition.leaders.get(claim.epoch) : undefined
      if (leader === undefined) return undefined
      claims.delete(claim)
      if (leader === claim.node.id) return true
      return `${claim.node.name} leads ${log.name} in epoch ${claim.epoch}; the committed leader of that epoch is ${leader < 0 ? 'nobody' : model.node(leader).name}`
    }),
})

/** The state has every batch that was ever in a log, by partition, epoch and base offset. */
export const onlyTheLeaderAppendsRecords = protocolRule<Map<string, Batch>>('S2 only the leader appends records', {
  statement: 'Every batch comes from the leader of its epoch, and all replicas have the same bytes for it.',
  source: 'KIP-101; KIP-320; KIP-279',
  initial: () => new Map(),
  BatchRecovered(known, { replica: { log }, batch }) {
    if (log !== undefined && !known.has(placeOf(log, batch))) known.set(placeOf(log, batch), batch)
  },
  BatchAppended(known, { replica: { log, node, role, leaderEpoch }, batch }) {
    if (log === undefined) return
    const { leaderEpoch: epoch, baseOffset: offset } = batch.header
    const isOwn = role === 'leader' && leaderEpoch === epoch
    const first = known.get(placeOf(log, batch))
    // A single replica reuses the offsets of records that a power loss removed, in the same epoch.
    if (isOwn && (first === undefined || log.replicationFactor === 1)) return void known.set(placeOf(log, batch), batch)
    if (first !== undefined && sameBatch(first.bytes, batch.bytes)) return true
    const problem =
      first === undefined
        ? `no leader ever had that record; this node ${role === 'leader' ? 'leads' : 'follows'} in epoch ${leaderEpoch}`
        : 'the leader of that epoch has a different record there'
    const message = `${node.name} appended offset ${offset} of epoch ${epoch} to ${log.name}, but ${problem}`
    return { message, offset }
  },
})

function placeOf({ key }: PartitionLog, { header }: Batch): string {
  return `${key}/${header.leaderEpoch}/${header.baseOffset}`
}

export const otherEpochsAreRefused = protocolRule('S8 other leader epochs are refused', {
  statement: 'A client that names a leader epoch is served only by a replica in that epoch.',
  source: 'KIP-320',
  Fetched: checkEpoch,
  OffsetListed: checkEpoch,
})

function checkEpoch(_: undefined, fact: FactOf<'Fetched' | 'OffsetListed'>): Outcome {
  const { node, name, log, leaderEpoch, leaderEpochSinceUs } = fact.replica
  if (log === undefined || fact.errorCode !== errorCode.NONE || fact.requestedEpoch < 0) return undefined
  // If the epoch has changed since the request was sent, the broker may have handled it in either one.
  if (leaderEpoch === fact.requestedEpoch || leaderEpochSinceUs >= fact.request.atUs) return true
  return `${node.name}, in leader epoch ${leaderEpoch} of ${name}, served a request for epoch ${fact.requestedEpoch}`
}
