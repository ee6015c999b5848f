/**
 * The workload *transaction protocol*. Its actors send the requests of both protocols directly, and repeat, reorder and forge them.
 *
 * It has no oracle of its own, because what a broker must answer depends on the order in which it saw the requests. The simulator's
 * invariants of transactions know that order.
 */

import { getOrInsert } from '../../../world/maps.ts'
import { Actor } from '../../actor/actor.ts'
import type { ActorSession, PlannedOperation, Workload } from '../../workload.ts'
import { transactionalWorkload } from '../transactional-actor.ts'
import { behaviours } from './behaviours.ts'
import { ClusterView } from './cluster-view.ts'
import { planTransactionProtocol } from './plan.ts'
import { RawProducer } from './raw-producer.ts'

/** An operation that is this late is skipped, so that an outage does not prolong the run. */
const OVERDUE_MS = 4000

export const transactionProtocol: Workload = {
  name: 'transaction-protocol',
  summary: 'Transactional producers of both protocols repeat, reorder and forge their requests, and repeat markers.',
  ...transactionalWorkload(Object.keys(behaviours)),
  operationKinds: Object.keys(behaviours),
  generate: planTransactionProtocol,
  act,
  readAll: () => Promise.resolve(),
  judge: () => [],
}

async function act(session: ActorSession, operations: readonly PlannedOperation[]): Promise<void> {
  const actor = new Actor(session)
  const cluster = new ClusterView(session)
  const producers = new Map<string, RawProducer>()
  for (const { atMs, kind, topic, partition, count, transaction } of operations) {
    await actor.until(atMs)
    const lateMs = (session.world.clock.monotonicUs() - session.startUs) / 1000 - atMs
    if (transaction === undefined || lateMs > OVERDUE_MS) continue
    const { transactionalId } = transaction
    const producer = getOrInsert(producers, transactionalId, () => new RawProducer(cluster, transactionalId))
    if (!producer.isReady) await producer.init(transaction, false)
    if (!producer.isReady) continue
    const partitions = session.topics.find(({ name }) => name === topic)?.partitions ?? 1
    const others = Array.from({ length: Math.min(count, partitions) - 1 }, (_, at) => ({
      topic,
      partition: (partition + at + 1) % partitions,
    }))
    await behaviours[kind]!({ producer, transaction, targets: [{ topic, partition }, ...others] })
  }
  await cluster.close()
}
