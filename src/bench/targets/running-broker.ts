/**
 * A target that is already running: a broker or cluster of any implementation. The benchmark uses it, but does not stop
 * it.
 */

import type { World } from '../../world/world.ts'
import { clusterLayout } from './cluster-layout.ts'
import { listenerOf, usageMeter } from './process-usage.ts'
import type { Target, TargetAccess } from './target.ts'

const THIS_MACHINE: ReadonlySet<string> = new Set(['127.0.0.1', 'localhost', '::1'])

/**
 * Returns the target for the broker at this address and the rest of its cluster. Their processes are found if they are
 * local and visible. Rejects if the broker does not respond.
 */
export async function runningBroker(
  world: World,
  access: TargetAccess,
  name = `${access.address.host}:${access.address.port}`,
): Promise<Target> {
  const { brokers } = await clusterLayout(world, access)
  const pids = new Set(brokers.map(({ host, port }) => (THIS_MACHINE.has(host) ? listenerOf(port) : undefined)))
  return { name, ...access, brokers: brokers.length, usage: usageMeter(() => [...pids]), close: async () => undefined }
}
