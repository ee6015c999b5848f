/**
 * The workload *bank transfers*. Tellers move money between accounts whose ledgers are in different partitions. No money
 * may be created or destroyed.
 *
 * Operations: `transfer` (`count` transfers in one transaction: first all debits, then the pause, then all credits),
 * and `send` and `tail` (`../transactional-actor.ts`). Oracle: `balances.ts`.
 */

import { scramble } from '../../../world/scramble.ts'
import { readCommitted } from '../../actor/read-all.ts'
import { partitionsOf } from '../../choices/topic-choices.ts'
import { positionsLost } from '../../oracles/positions-lost.ts'
import type { ActorSession, PlannedOperation, Workload } from '../../workload.ts'
import { TransactionalActor, transactionalWorkload } from '../transactional-actor.ts'
import { FIRST_ENTRY_INDEX, unbalancedTransfers } from './balances.ts'
import { planBankTransfers } from './plan.ts'

const name = 'bank-transfers'

export const bankTransfers: Workload = {
  name,
  summary: 'Transactions move money between accounts in several partitions; the total must not change.',
  ...transactionalWorkload(['transfer']),
  generate: planBankTransfers,
  act(session, operations) {
    const teller = new TransactionalActor(session)
    return teller.perform(name, operations, { transfer: (operation) => transfer(session, teller, operation) })
  },
  readAll: readCommitted,
  judge: positionsLost,
  judgeTransactions: unbalancedTransfers,
}

/** The two accounts of a transfer are in different partitions, if there are several. */
async function transfer(session: ActorSession, teller: TransactionalActor, operation: PlannedOperation): Promise<void> {
  const { id, count } = operation
  const ledgers = partitionsOf(session.topics)
  if (ledgers.length === 0) return
  const entries = (side: 0 | 1) =>
    Array.from({ length: count }, (_, ordinal) => {
      const drawn = scramble(scramble(id) ^ ordinal)
      const distance = side * (1 + ((drawn >>> 16) % Math.max(1, ledgers.length - 1)))
      const account = ((drawn & 0xffff) + distance) % ledgers.length
      return teller.record(id, FIRST_ENTRY_INDEX + 2 * ordinal + side, ledgers[account]!, `account-${account}`)
    })
  await teller.transact(operation, [{ send: entries(0) }, 'pause', { send: entries(1) }])
}
