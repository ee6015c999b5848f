/**
 * Checks the registry's fencing when a broker appends a write. A writer's first batch is its claim. It sends the second after it
 * has fenced all earlier claims. Fences use the earlier writer's producer id with a higher epoch.
 */

import { innerCheck } from '../../invariants/invariant.ts'

export const SCHEMA_TOPIC = '_schemas'

export const writersAreFenced = innerCheck('replaced writers are fenced', {
  statement: 'After a registry instance has taken over as the writer, no write of an earlier writer is appended.',
  source: 'docs/internals/decisions/0020-registry-fencing.md',
  BatchAppended(_, { replica, batch: { header } }) {
    const { producerId, producerEpoch, baseOffset: offset } = header
    if (replica.role !== 'leader' || replica.name !== `${SCHEMA_TOPIC}-0` || producerEpoch !== 0) return undefined
    const writes = replica.batches.map((each) => each.header).filter((each) => each.producerEpoch === 0)
    const claim = writes.findIndex((each) => each.producerId === producerId && each.baseSequence === 0)
    // A broker forgets the fence together with the producer.
    if (claim < 0 || replica.log?.expiredEnds.has(producerId)) return undefined
    const later = writes.slice(claim + 1).filter((each) => each.producerId !== producerId)
    const claimants = new Set(later.filter(({ baseSequence }) => baseSequence === 0).map((each) => each.producerId))
    const takeover = later.find((each) => each.baseSequence > 0 && claimants.has(each.producerId))
    if (takeover === undefined) return true
    const successor = `producer ${takeover.producerId} took over at offset ${takeover.baseOffset}`
    return {
      message: `a write of producer ${producerId} is appended at offset ${offset}, although ${successor}`,
      offset,
    }
  },
})
