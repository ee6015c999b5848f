/** Draws how the clients of some actors differ: older versions of the APIs, racks from whose followers they read, and timeouts. */

import { changingTopics } from '../../workloads/changing-topics/changing-topics.ts'
import { expiringEvents } from '../../workloads/expiring-events/expiring-events.ts'
import { transactionProtocol } from '../../workloads/transactions/transaction-protocol/transaction-protocol.ts'
import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import { type OlderClient, olderClients } from '../plan/older-clients.ts'
import type { Plan, PlannedClient } from '../plan/plan.ts'
import { type Draft, shareOperationsOf } from './draft.ts'

export function drawClients(choose: Chooser, draft: Draft): Pick<Plan, 'clients'> {
  const { operations, nodes, settings, workload, clientTimeouts: timeouts = {} } = draft
  // The log start of a follower lags, so it may serve records that the leader has reported as deleted.
  const readsFollowers = 'replica.selector.class' in settings && ![expiringEvents, changingTopics].includes(workload)
  const racks = readsFollowers ? nodes.flatMap(({ rack }) => rack ?? []) : []
  // The oracle of recreated topics needs topic ids, and the actors of the transaction protocol choose their own versions.
  const hasOlder = ![changingTopics, transactionProtocol].includes(workload) && choose.oneIn('has-older', 2)
  const newer = new Set(
    [...operations.filter(needsNewClient), ...shareOperationsOf({ operations })].map(({ actor }) => actor),
  )
  const clients: PlannedClient[] = []
  for (const actor of new Set(operations.map((operation) => operation.actor))) {
    const own = choose.within(actor)
    const isOlder = hasOlder && !newer.has(actor) && own.oneIn('is-older', 2)
    const client = {
      ...(racks.length > 0 ? { rack: own.pick('rack', racks) } : {}),
      ...(isOlder ? { like: own.pick('like', Object.keys(olderClients) as OlderClient[]) } : {}),
      ...(Object.keys(timeouts).length > 0 ? { timeouts } : {}),
    }
    if (Object.keys(client).length > 0) clients.push({ actor, ...client })
  }
  return clients.length === 0 ? {} : { clients }
}

/** Members of groups need topic ids, and version 2 of the transaction protocol needs Produce 12. */
function needsNewClient({ member, transaction }: PlannedOperation): boolean {
  return member !== undefined || (transaction !== undefined && transaction.protocol === undefined)
}
