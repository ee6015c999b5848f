/**
 * Notices the logs that a restart does not find. If a power loss takes a partition's whole directory, no recovery reports it: the
 * broker just creates an empty log.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { getOrInsert } from '../../world/maps.ts'

export class MissingLogs {
  /** By node: the partitions that it has written to, and whether its current process has their logs. */
  readonly #logs = new Map<number, Map<string, boolean>>()

  /** The partition whose log this event shows to be gone, if any. Each loss is returned once. */
  shownBy(node: number, event: BrokerEvent): string | undefined {
    const logs = getOrInsert(this.#logs, node, () => new Map<string, boolean>())
    if (event.type === 'BrokerStarting') for (const partition of logs.keys()) logs.set(partition, false)
    if (event.type === 'LogLoaded' || event.type === 'BatchAppended') logs.set(event.partition, true)
    if (event.type !== 'ReplicaRoleChanged') return undefined
    if (event.role === 'none') logs.delete(event.partition)
    // A broker loads a log before it gives it a role.
    if (logs.get(event.partition) !== false) return undefined
    logs.delete(event.partition)
    return event.partition
  }
}
