import { expect, it } from 'vitest'
import { Broker } from '../../../src/broker/broker.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { cleanupOf } from '../../../src/workloads/cleanup/topic-cleanup.ts'
import { judgeHistory } from '../../../src/workloads/judge-history.ts'
import { workloads } from '../../../src/workloads/table.ts'
import { chooseBy } from '../../support/workloads/choose.ts'
import { runReal } from '../../support/workloads/real-run.ts'
import { quickSettings } from '../../support/workloads/simulated-run.ts'

/** Operations that change something, each of some workload. */
const CHANGES = new Set(['send', 'create-topic', 'delete-topic', 'set-config'])

/** These workloads record no history. What they change is written to an internal topic. */
const withoutHistory: Readonly<Record<string, string>> = {
  'group-membership': '__consumer_offsets',
  'transaction-protocol': '__transaction_state',
}

it.each(workloads)('the workload $name finds nothing wrong with a broker on real sockets', async (workload) => {
  const internalTopic = withoutHistory[workload.name]
  let coordinatorBatches = 0
  const emit = (event: { type: string; partition?: string }) => {
    if (event.type === 'BatchAppended' && event.partition?.startsWith(internalTopic ?? '-')) coordinatorBatches++
  }
  const worlds = Array.from({ length: 2 }, () =>
    createRealWorld({
      directory: 'memory',
      trace: { listening: true, emit },
      onHalt: (reason) => {
        throw reason
      },
    }),
  )
  const brokerWorld = worlds[0]!
  const world = worlds[1]!
  try {
    const broker = await Broker.start(brokerWorld, { listen: { host: '127.0.0.1', port: 0 }, settings: quickSettings })
    const plan = workload.generate(chooseBy(3), 16)
    // Real time is dear: everything comes sooner, and nobody waits long for records that may not come.
    const operations = plan.operations.map((operation) => ({
      ...operation,
      atMs: Math.floor(operation.atMs / 40),
      ...(operation.transaction && { transaction: { ...operation.transaction, timeoutMs: 500, pauseMs: 0 } }),
      count: operation.kind.startsWith('send') ? operation.count : 1,
    }))
    const history = await runReal(world, broker.address, workload, { ...plan, operations })
    expect(judgeHistory(workload, history.operations, { cleanup: cleanupOf(plan) })).toEqual([])
    const changes = history.operations.filter(({ f, type }) => CHANGES.has(f) && type === 'ok')
    expect(internalTopic === undefined ? changes.length : coordinatorBatches).toBeGreaterThan(3)
  } finally {
    for (const each of worlds) each.close()
  }
})
