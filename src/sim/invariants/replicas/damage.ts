/** A replica that is known to be damaged. `S2` and `S5` say that its damage reaches no other replica and no reader. */

import { isWithdrawn } from '../../model/metadata/cluster-state.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { checkEach, guarantee } from '../invariant.ts'

/** The state has the replicas whose load has found damage, for as long as they must stay out. */
export const damagedReplicasStayOut = guarantee<Set<Replica>>('S3 damaged replicas stay out of the ISR', {
  statement:
    'A replica whose load finds damage neither leads nor joins the ISR before its repair has begun, unless no other replica may lead.',
  source: 'KIP-966; durability contract',
  initial: () => new Set(),
  LogDamaged(damaged, { replica, offset }) {
    const isDeleted = (replica.batchAt(offset)?.header.lastOffset ?? offset) < replica.startOffset
    if (replica.role === 'none' && !isDeleted && hasOtherCandidate(replica)) damaged.add(replica)
  },
  LogTruncated: (damaged, { replica }) => void damaged.delete(replica),
  LogBegunAnew: (damaged, { replica }) => void damaged.delete(replica),
  LogStartMoved: (damaged, { replica }) => void damaged.delete(replica),
  ProcessEnded(damaged, { node }) {
    for (const replica of damaged) if (replica.node.id === node) damaged.delete(replica)
  },
  MetadataBatchCommitted(damaged) {
    for (const replica of damaged) if (!hasOtherCandidate(replica)) damaged.delete(replica)
    return checkEach(damaged, ({ name: partition, node, log }) => {
      const { isr, leader } = log!.partition!
      const what = leader === node.id ? 'is elected' : 'joins the ISR'
      const message = `${node.name} has found ${partition} damaged, but ${what} in place of an intact replica`
      return !isr.includes(node.id) || { message, partition }
    })
  },
})

/** A damaged replica is repaired by a truncation, once it cannot be elected. */
export function isBeingRepaired({ node, name, log }: Replica): boolean {
  return node.rot.reaches(name) && log?.partition !== undefined && isWithdrawn(log.partition, node.id)
}

function hasOtherCandidate({ node, log }: Replica): boolean {
  const { isr = [], elr = [], replicas = [] } = log?.partition ?? {}
  return replicas.includes(node.id) && [...isr, ...elr].some((id) => id !== node.id)
}
