/**
 * The workload *producer fencing*. Two instances of an application share a transactional id, as they do when one was
 * wrongly presumed dead. Only the one that started last may commit.
 *
 * Operations: `write` (`count` records to consecutive partitions in one transaction, with the pause after the first
 * half), `restart` (starts a new producer), and `send` and `tail` (`../transactional-actor.ts`). An instance that was
 * fenced starts a new producer with its next operation, and so fences the other. Oracle: `zombies.ts`.
 */

import { readCommitted } from '../../actor/read-all.ts'
import { partitionsOf } from '../../choices/topic-choices.ts'
import { positionsLost } from '../../oracles/positions-lost.ts'
import type { ActorSession, PlannedOperation, Workload } from '../../workload.ts'
import { TransactionalActor, transactionalWorkload } from '../transactional-actor.ts'
import { planProducerFencing } from './plan.ts'
import { zombieCommits } from './zombies.ts'

const name = 'producer-fencing'

export const producerFencing: Workload = {
  name,
  summary: 'Two instances share a transactional id; the one that was replaced must not commit.',
  ...transactionalWorkload(['write', 'restart']),
  generate: planProducerFencing,
  act(session, operations) {
    const instance = new TransactionalActor(session)
    return instance.perform(name, operations, {
      write: (operation) => write(session, instance, operation),
      restart({ transaction, compression }) {
        instance.transactor.close()
        return instance.transactor.start(transaction!, compression)
      },
    })
  },
  readAll: readCommitted,
  judge: positionsLost,
  judgeTransactions: zombieCommits,
}

async function write(session: ActorSession, instance: TransactionalActor, operation: PlannedOperation): Promise<void> {
  const { id, actor, partition, count } = operation
  const partitions = partitionsOf(session.topics)
  if (partitions.length === 0) return
  const records = Array.from({ length: count }, (_, index) =>
    instance.record(id, index, partitions[(partition + index) % partitions.length]!, actor),
  )
  const half = (count + 1) >> 1
  await instance.transact(operation, [{ send: records.slice(0, half) }, 'pause', { send: records.slice(half) }])
}
