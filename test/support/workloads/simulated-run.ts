/** Runs a workload from its plan to its last reading, with a broker and its clients on simulated machines. */

import { expect } from 'vitest'
import { Broker } from '../../../src/broker/broker.ts'
import { Client } from '../../../src/client/client.ts'
import { createSimulatedMachines } from '../../../src/sim/devices/simulated-machines.ts'
import { EventKind } from '../../../src/sim/loop/event-kinds.ts'
import { nobody } from '../../../src/sim/loop/event-queue.ts'
import { cleanupOf } from '../../../src/workloads/cleanup/topic-cleanup.ts'
import { History } from '../../../src/workloads/history/history.ts'
import type { Operation } from '../../../src/workloads/history/operation.ts'
import type { ActorSession, PlannedOperation, PlannedTopic, Workload } from '../../../src/workloads/workload.ts'
import { immediateHost } from '../worlds/immediate-host.ts'

export interface PlanOfTest {
  readonly topics: readonly PlannedTopic[]
  readonly operations: readonly PlannedOperation[]
  /** Of the broker, besides those that every test has. */
  readonly settings?: Readonly<Record<string, string>>
}

/** What happens to the broker. Default: nothing. */
export interface Harm {
  /** Ends the broker's life at these times of the run; it is started again half a second later. */
  readonly crashes?: readonly { readonly atMs: number; readonly how: 'kill' | 'powerLoss' }[]
  /** The broker is gone permanently when everything is to be read. */
  readonly isGoneAtTheEnd?: boolean
}

const listen = { host: 'broker', port: 9092 }
/** What expires is deleted, what is replaced is compacted, and who is silent is missed, while the run lasts. */
export const quickSettings = {
  'log.retention.check.interval.ms': '100',
  'log.cleaner.backoff.ms': '100',
  'group.min.session.timeout.ms': '100',
  'group.initial.rebalance.delay.ms': '100',
  'group.consumer.min.session.timeout.ms': '100',
  'group.consumer.session.timeout.ms': '1000',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '100',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.record.lock.duration.ms': '1000',
  'group.share.min.heartbeat.interval.ms': '100',
  'group.share.heartbeat.interval.ms': '300',
  'group.share.min.session.timeout.ms': '1000',
  'group.share.session.timeout.ms': '2000',
  'share.coordinator.state.topic.num.partitions': '1',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
}

/** The history of the run. */
export async function simulate(
  workload: Workload,
  plan: PlanOfTest,
  seed: number,
  harm: Harm = {},
): Promise<readonly Operation[]> {
  const host = immediateHost()
  const options = { listen, settings: { ...quickSettings, ...plan.settings } }
  const errors: unknown[] = []
  const machines = createSimulatedMachines({
    seed,
    onNodeError: (_node, error) => errors.push(error),
    onHalt: (_node, reason) => errors.push(reason),
  })
  const settled = async <T>(promise: Promise<T>): Promise<T> => {
    let isSettled = false
    const settle = () => {
      isSettled = true
    }
    promise.then(settle, settle)
    const outcome = await machines.loop.runUntil(() => isSettled || errors.length > 0, host)
    expect(errors).toEqual([])
    expect(outcome).toBe('stopped')
    return promise
  }
  const node = machines.addNode({ id: 0, hostName: listen.host })
  await settled(Broker.start(node.startProcess(), options))
  const actors = [...new Set(plan.operations.map(({ actor }) => actor))]
  const history = new History({ concurrency: actors.length + 1, nowUs: () => machines.loop.nowUs })
  const session = (name: string, process: number): ActorSession => {
    const world = machines.addNode({ id: 1 + process, hostName: name }).startProcess()
    const connect = () => new Client(world, { bootstrap: [listen], clientId: name, allowAutoCreateTopics: false })
    const client = connect()
    return {
      world,
      client,
      connect,
      history,
      process,
      topics: plan.topics,
      cleanup: cleanupOf(plan),
      startUs: world.clock.monotonicUs(),
    }
  }
  const admin = session('last', actors.length)
  const topics = plan.topics.map(({ name, partitions, settings }) => ({
    name,
    numPartitions: partitions,
    configs: settings,
  }))
  const created = await settled(admin.client.createTopics(topics))
  expect(created.map(({ kind }) => kind)).toEqual(topics.map(() => 'created'))
  const at = (atMs: number, act: () => void) =>
    machines.loop.scheduleAt(machines.loop.nowUs + atMs * 1000, EventKind.harness, nobody, act)
  for (const { atMs, how } of harm.crashes ?? []) {
    at(atMs, () => node[how]())
    at(atMs + 500, () => {
      machines.loop.mark()
      Broker.start(node.startProcess(), options).catch((error: unknown) => errors.push(error))
    })
  }
  const acting = actors.map((actor, process) =>
    workload.act(
      session(actor, process),
      plan.operations.filter((operation) => operation.actor === actor),
    ),
  )
  await settled(Promise.all(acting))
  if (harm.isGoneAtTheEnd === true) node.kill()
  await settled(workload.readAll(admin))
  return history.operations
}
