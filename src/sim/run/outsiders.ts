/** The machines outside a run's clusters that faults use. What they observe becomes facts of the cluster concerned. */

import { CONTROLLER_PORT } from '../devices/ports.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import { LogRestorer } from '../faults/backup/log-restorer.ts'
import { MetadataRestorer } from '../faults/backup/metadata-restorer.ts'
import { SpareMachine } from '../faults/backup/spare-machine.ts'
import type { LedPartition, Observer } from '../faults/stranger/invalid-request.ts'
import { Stranger } from '../faults/stranger/stranger.ts'
import type { FaultEnvironment } from '../faults/target.ts'
import type { Rules } from '../mutants/rules.ts'
import type { Plan } from '../plan/plan.ts'
import { NODE_USER, securityOf } from '../plan/security.ts'
import { hostNameOf, isCluster, nodesIn } from '../plan/topology.ts'
import type { Site } from './site.ts'

export function outsidersOf(
  machines: SimulatedMachines,
  { security }: Plan,
  rules: Rules,
  siteOf: (node: number) => Site,
): Pick<FaultEnvironment, 'metadataRestorer' | 'logRestorer' | 'stranger'> {
  const spare = new SpareMachine(machines)
  return {
    metadataRestorer: new MetadataRestorer(spare, (fact) =>
      siteOf(fact.node).model.apply({ type: 'BackupRestored', ...fact }),
    ),
    logRestorer: new LogRestorer(spare, rules.log, (fact) =>
      siteOf(fact.node).model.apply({ type: 'LogRestored', ...fact }),
    ),
    stranger: new Stranger({
      machines,
      security: securityOf(NODE_USER, security?.controllers),
      addressOf: (node) => {
        const { plan } = siteOf(node)
        const isListening = isCluster(plan) && nodesIn(plan, 'controller').includes(node)
        return isListening ? { host: hostNameOf(plan, node), port: CONTROLLER_PORT } : undefined
      },
      partitionsAt: (node) => ledPartitions(siteOf(node)),
      observerAt: (node) => observerIn(siteOf(node)),
      onResponse: (fact) => siteOf(fact.node).model.apply({ type: 'InvalidRequestAnswered', ...fact }),
    }),
  }
}

/** The partitions whose leaders are not recovering. */
export function ledPartitions({ model: { metadata } }: Pick<Site, 'model'>): readonly LedPartition[] {
  return [...metadata.partitions.values()].flatMap((partition) => {
    const broker = metadata.brokers.get(partition.leader)
    if (broker === undefined || partition.isRecovering) return []
    const [brokerId, registration] = [...metadata.brokers].find(([id]) => id !== partition.leader) ?? []
    const other = registration && { brokerId: brokerId!, brokerEpoch: registration.brokerEpoch }
    return [{ ...partition, other, topic: metadata.topics.get(partition.topicId)!, brokerEpoch: broker.brokerEpoch }]
  })
}

function observerIn({ model: { nodes, voterSets } }: Site): Observer | undefined {
  const node = nodes.find(({ id, isServing }) => isServing && !voterSets.committed.ids.includes(id))
  const voterDirectoryId = node && voterSets.directoryOf(node.id)
  return node && voterDirectoryId && { voterId: node.id, voterDirectoryId }
}
