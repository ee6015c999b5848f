import type { Diagnosis } from '../../../broker/observe/events.ts'
import type { Node } from '../../model/nodes/node.ts'
import { innerCheck } from '../invariant.ts'

/** A broker that halts, retries or repairs a file can hide a bug, because the cluster tolerates all of that. */
export const problemsHaveACause = innerCheck<Map<number, number>>('S20 problems have a cause', {
  statement:
    'A broker halts only after a disk error, a metadata record that it cannot apply, or its registration timeout. It reports a disk problem, the remains of a crash or corrupt data only if there are any.',
  source: 'durability contract; Kafka documentation, initial.broker.registration.timeout.ms',
  // When each node that is not ready yet began to start.
  initial: () => new Map(),
  on: {
    BrokerStarting: (startedUs, { node }, { nowUs }) => void startedUs.set(node, nowUs),
    ProcessReady: (startedUs, { node }) => void startedUs.delete(node),
    ProcessHalted(startedUs, { node: id, message, isDiskError }, model) {
      const node = model.node(id)
      if (isDiskError) return node.hasDiskFailed || `${node.name} halts, although its disk works: ${message}`
      const timeoutUs = node.setting('initial.broker.registration.timeout.ms') * 1000
      const hasTimedOut = node.mayHaveWaited(startedUs.get(id) ?? Infinity, timeoutUs)
      return hasTimedOut || `${node.name} halts without a cause: ${message}`
    },
    ProblemLogged(_, { node: id, cause, partition, message: line }, model) {
      const node = model.node(id)
      if (isConfirmed(node, cause)) return true
      const message = `${node.name} reports a problem that nothing has caused: ${line}`
      return partition === undefined ? message : { message, partition }
    },
  },
})

/** Corruption is damage, which the model excuses for the partition that it affects. */
function isConfirmed(node: Node, cause: Diagnosis['cause']): boolean {
  if (cause === 'disk') return node.hasDiskFailed
  // A stop on a full disk leaves the same files as a crash.
  return cause === 'crash' && (node.hadFullDisk || (node.lastEnd !== 'clean' && node.lastEnd !== 'none'))
}
