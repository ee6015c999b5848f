/** Checks that a service fences its predecessors when it writes, so that no late request is needed to show the bug. */

import { errorCode } from '../../protocol/errors.ts'
import { batchProducerId } from '../../protocol/record-batch.ts'
import { getOrInsert } from '../../world/maps.ts'
import { checkEach, type Invariant, innerCheck } from '../invariants/invariant.ts'
import type { FactOf } from '../model/facts.ts'

/** The state has the producer id of each writer. */
type Check = Invariant<Map<string, number>>

/** `writersOf` names the writers that an acknowledged batch is from. `S8 monotone epochs` checks that the broker fences by their epochs. */
export function oneProducerId(
  name: string,
  statement: string,
  writersOf: (fact: FactOf<'Produced'>) => readonly string[],
): Check {
  return innerCheck<Map<string, number>>(name, {
    statement,
    source: 'KIP-98, KIP-360',
    initial: () => new Map(),
    Produced(ids, fact) {
      const { replica, errorCode: code, sent } = fact
      if (code !== errorCode.NONE) return undefined
      const id = batchProducerId(sent, 0)
      return checkEach(writersOf(fact), (writer) => {
        const first = getOrInsert(ids, writer, () => id)
        return (
          first === id ||
          `${writer} writes to ${replica.name} as producer ${id}, which does not fence producer ${first}`
        )
      })
    },
  })
}

/** The same check, which also collects the partitions that have forgotten a producer, and so may accept its late requests. */
export function notingExpiries(check: Check, partitions: Set<string>): Check {
  return { ...check, on: { ...check.on, ProducerExpired: (_, { replica }) => void partitions.add(replica.name) } }
}
