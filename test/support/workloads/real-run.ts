/** Runs a workload's plan against a cluster on real sockets. */

import { Client } from '../../../src/client/client.ts'
import { cleanupOf } from '../../../src/workloads/cleanup/topic-cleanup.ts'
import { History } from '../../../src/workloads/history/history.ts'
import type { ActorSession, Workload } from '../../../src/workloads/workload.ts'
import type { Address } from '../../../src/world/network.ts'
import type { World } from '../../../src/world/world.ts'
import type { PlanOfTest } from './simulated-run.ts'

/** Closing the world closes the clients. */
export async function runReal(world: World, address: Address, workload: Workload, plan: PlanOfTest): Promise<History> {
  const { operations } = plan
  const actors = [...new Set(operations.map(({ actor }) => actor))]
  const startUs = world.clock.monotonicUs()
  const nowUs = () => world.clock.monotonicUs() - startUs
  const history = new History({ concurrency: actors.length + 1, nowUs })
  const session = (clientId: string, process: number): ActorSession => {
    const connect = () => new Client(world, { bootstrap: [address], clientId })
    return {
      world,
      client: connect(),
      connect,
      history,
      process,
      topics: plan.topics,
      cleanup: cleanupOf(plan),
      startUs,
    }
  }
  const last = session('last', actors.length)
  const topics = plan.topics.map(({ name, partitions, settings }) => ({
    name,
    numPartitions: partitions,
    configs: settings,
  }))
  await last.client.createTopics(topics)
  await Promise.all(
    actors.map((actor, process) =>
      workload.act(
        session(actor, process),
        operations.filter((operation) => operation.actor === actor),
      ),
    ),
  )
  await workload.readAll(last)
  return history
}
