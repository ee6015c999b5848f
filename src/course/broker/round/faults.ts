/** The faults of the rounds. Each begins with all brokers in sync, so any may be elected, and ends with all running and connected. */

import type { Chooser } from '../../../sim/draws/chooser.ts'
import { tear, tears } from '../checks/log-files.ts'
import type { Cluster } from '../cluster/cluster.ts'

interface Fault {
  readonly stages: readonly number[]
  /** `flow` lets the clients send for a moment. */
  inject(cluster: Cluster, choose: Chooser, flow: () => Promise<void>): Promise<void>
}

/** In stage 5 it leads nothing. */
const FOLLOWER = 3

export const faults: readonly Fault[] = [
  { stages: [2, 3, 4], inject: (cluster) => cluster.publish() },
  { stages: [3, 4], inject: (cluster) => cluster.restart() },
  { stages: [3, 4], inject: tornWrites },
  { stages: [5, 6], inject: async (cluster) => cluster.disconnectAll() },
  { stages: [5], inject: heldBytes },
  { stages: [5], inject: smallerIsr },
  { stages: [5], inject: (cluster) => cluster.restart(FOLLOWER) },
  { stages: [6], inject: (cluster, choose) => cluster.restart(choose.pick('victim', cluster.partitions).leader) },
  { stages: [6], inject: deadLeader },
  { stages: [6], inject: unawareLeader },
  { stages: [6], inject: fastElections },
]

async function tornWrites(cluster: Cluster, choose: Chooser): Promise<void> {
  await cluster.kill(1)
  for (const partition of cluster.partitions) {
    const { bytes, what } = choose.pick(partition.name, tears)
    tear(cluster, partition, bytes(partition), what)
  }
  await cluster.start(1)
}

async function heldBytes(cluster: Cluster, choose: Chooser, flow: () => Promise<void>): Promise<void> {
  cluster.hold(
    FOLLOWER,
    choose.pick('victim', cluster.partitions).leader,
    choose.pick('hold', ['responses', 'everything']),
  )
  await flow()
  cluster.releaseAll()
}

async function smallerIsr(cluster: Cluster, choose: Chooser, flow: () => Promise<void>): Promise<void> {
  const partition = choose.pick('victim', cluster.partitions)
  cluster.hold(FOLLOWER, partition.leader)
  for (const isr of [[1, 2], cluster.ids]) {
    await cluster.changeIsr(partition, isr)
    await flow()
  }
  cluster.releaseAll()
}

async function deadLeader(cluster: Cluster, choose: Chooser, flow: () => Promise<void>): Promise<void> {
  const { leader: victim } = choose.pick('victim', cluster.partitions)
  const others = cluster.ids.filter((id) => id !== victim)
  const successor = choose.pick('successor', others)
  cluster.hold(successor, victim)
  await flow()
  await cluster.kill(victim)
  for (const partition of cluster.partitions)
    await (partition.leader === victim
      ? cluster.elect(partition, successor, others)
      : cluster.changeIsr(partition, others))
  await flow()
  cluster.releaseAll()
  await cluster.start(victim)
}

async function unawareLeader(cluster: Cluster, choose: Chooser, flow: () => Promise<void>): Promise<void> {
  const partition = choose.pick('victim', cluster.partitions)
  const others = choose.shuffled(
    'others',
    cluster.ids.filter((id) => id !== partition.leader),
  )
  cluster.hold(others[0]!, partition.leader, 'responses')
  await flow()
  await cluster.elect(partition, choose.pick('successor', others), others, others)
  cluster.releaseAll()
  await flow()
  await cluster.publish()
}

async function fastElections(cluster: Cluster, choose: Chooser, flow: () => Promise<void>): Promise<void> {
  cluster.holdAll()
  for (const leader of choose.shuffled('leaders', cluster.ids)) {
    await flow()
    for (const partition of cluster.partitions) await cluster.elect(partition, leader, cluster.ids)
  }
  cluster.releaseAll()
}
