/** A replica that is known to be damaged. `S2` and `S5` say that its damage reaches no other replica and no reader. */

import type { AtNode } from '../../facts/facts.ts'
import { identityOf, intactBatchesOn } from '../../facts/log-files.ts'
import { hasOtherCandidate, isWithdrawn } from '../../model/metadata/cluster-state.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

/** The state has the replicas whose load has found damage, for as long as they must stay out. */
export const damagedReplicasStayOut = guarantee<Set<Replica>>('S3 damaged replicas stay out of the ISR', {
  statement:
    'A replica whose load finds damage neither leads nor joins the ISR before its repair has begun, unless no other replica may lead.',
  source: 'KIP-966; durability contract',
  initial: () => new Set(),
  LogDamaged(damaged, { replica, offset }) {
    const isDeleted = (replica.batchAt(offset)?.header.lastOffset ?? offset) < replica.startOffset
    if (replica.role === 'none' && !isDeleted && isReplaceable(replica)) damaged.add(replica)
  },
  LogTruncated: (damaged, { replica }) => void damaged.delete(replica),
  LogBegunAnew: (damaged, { replica }) => void damaged.delete(replica),
  LogStartMoved: (damaged, { replica }) => void damaged.delete(replica),
  ProcessEnded(damaged, { node }) {
    for (const replica of damaged) if (replica.node.id === node) damaged.delete(replica)
  },
  MetadataBatchCommitted(damaged) {
    for (const replica of damaged) if (!isReplaceable(replica)) damaged.delete(replica)
    return checkEach(damaged, ({ name: partition, node, log }) => {
      const { isr, leader } = log!.partition!
      const what = leader === node.id ? 'is elected' : 'joins the ISR'
      const message = `${node.name} has found ${partition} damaged, but ${what} in place of an intact replica`
      return !isr.includes(node.id) || { message, partition }
    })
  },
})

/** The state has, for each replica under repair, the offsets of the flushed batches that it had intact, by their identities. */
export const repairsKeepCopies = guarantee<Map<Replica, Map<string, number>>>('S2 a repair keeps intact copies', {
  statement:
    'A repair never lowers the number of intact copies of a record: a replica keeps its own until it has flushed the replacement.',
  source: 'durability contract',
  initial: () => new Map(),
  LogTruncated(owed, { replica, endOffset }) {
    if (!isBeingRepaired(replica)) return
    const intact = intactBatchesOn(replica.node.disk(), replica.name, 'log')
    const batches = owed.get(replica) ?? new Map<string, number>()
    for (const batch of replica.batchesBetween(endOffset, replica.flushedEnd)) {
      const isOwed = intact.has(identityOf(batch)) && replica.log!.fateOf(batch) === 'committed'
      if (isOwed) batches.set(identityOf(batch), batch.header.baseOffset)
    }
    owed.set(replica, batches)
  },
  BatchAppended: (owed, { replica }) => (replica.isTruncated ? checkCopies(owed, replica) : undefined),
  LogLoaded: (owed, { replica }) => checkCopies(owed, replica),
  NodeTick: (owed, { node }) =>
    checkEach(owed.keys(), (replica) => (replica.node.id === node ? checkCopies(owed, replica) : undefined)),
  FileCorrupted: forgetNode,
  DiskReplaced: forgetNode,
})

function checkCopies(owed: Map<Replica, Map<string, number>>, replica: Replica): Outcome {
  const { node, name: partition, flushedEnd, log } = replica
  const batches = owed.get(replica)
  if (batches === undefined) return undefined
  const isHere = log?.partition !== undefined && !replica.wasMovedAway && log.isAssignedTo(node.id)
  for (const [identity, offset] of batches) if (!isHere || offset < flushedEnd) batches.delete(identity)
  if (batches.size === 0) return void owed.delete(replica)
  const intact = intactBatchesOn(node.disk(), partition, 'log', 'kept')
  const [, offset] = [...batches].find(([identity, at]) => !intact.has(identity) && at >= replica.startOffset) ?? []
  if (offset === undefined) return true
  const message = `${node.name} had an intact copy of offset ${offset} of ${partition}, and has removed it for a repair that has not replaced it yet`
  return { message, partition, offset }
}

function forgetNode(owed: Map<Replica, unknown>, { node }: AtNode): undefined {
  for (const replica of owed.keys()) if (replica.node.id === node) owed.delete(replica)
}

/** A damaged replica is repaired by a truncation, once it cannot be elected. Its node may not know yet that it is no longer assigned. */
export function isBeingRepaired({ node, name, log }: Replica): boolean {
  if (log === undefined || !node.rot.mayHaveDamaged(name)) return false
  return !log.isAssignedTo(node.id) || isWithdrawn(log.partition!, node.id)
}

function isReplaceable({ node, log }: Replica): boolean {
  return log?.partition?.replicas.includes(node.id) === true && hasOtherCandidate(log.partition, node.id)
}
