/** Gives the faults of the librdkafka scripts to a simulation and to a real cluster, with the same effects in both. */

import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { removeMember } from '../../src/cluster/faults/operator.ts'
import { startTappedCluster, type Tap } from '../../src/cluster/start-cluster.ts'
import type { InjectedError } from '../../src/faults/possible-errors.ts'
import { type Api, apis } from '../../src/protocol/apis.ts'
import { canFail, type FailingBroker, failedWith } from '../../src/sim/faults/failed-request.ts'
import { simulations } from '../support/clients/sample-services.ts'

const { faults } = createRequire(import.meta.url)(join(simulations, 'librdkafka/fault-scripts.cjs')) as {
  faults: readonly { readonly api: string; readonly error: InjectedError | 'closed'; readonly clientId: string }[]
}

export const settings = { 'group.initial.rebalance.delay.ms': '0' }

export function simulatedFaults(scripts: readonly string[]) {
  return faults
    .filter(({ clientId }) => scripts.includes(clientId))
    .map(({ api, error, clientId: client }) => {
      const { key } = Object.values<Api>(apis).find(({ name }) => name === api)!
      const strike =
        error === 'closed'
          ? ({ kind: 'closed-connection' } as const)
          : ({ kind: 'error', error, isExecuted: false } as const)
      return { trigger: { on: 'request', api: key, client, nth: 1 }, strike } as const
    })
}

export async function startFaultyCluster(): Promise<Cluster> {
  const waiting = new Map(faults.map((fault) => [fault.clientId, fault]))
  const repeats = new Map<string, Parameters<FailingBroker['interceptLater']>[0]>()
  const operator: FailingBroker['operator'] = {
    removeMember: (groupId, memberId, done) =>
      void removeMember(cluster, { groupId, memberId, instanceId: null, isOfShareGroup: false }).then(done),
    fenceProducer: (id, done) => void cluster.client().fenceProducer(id).then(done),
  }
  const onlooker: Tap = (request, node) => {
    const clientId = request.context.clientId ?? ''
    const repeated = repeats.get(clientId)?.(node, request)
    if (repeated === 'ended') repeats.delete(clientId)
    else if (repeated !== undefined) return repeated
    // Fresh metadata ends the refusal of a topic, which the script must see first.
    if (
      request.api === apis.metadata &&
      clientId.endsWith('Produce.TOPIC_AUTHORIZATION_FAILED') &&
      !waiting.has(clientId)
    )
      return { carriedOut: true, answer: undefined, delayUs: 3_000_000 }
    const { api, error = 'closed' } = waiting.get(clientId) ?? {}
    if (api !== request.api.name || (error !== 'closed' && !canFail(request, error))) return undefined
    waiting.delete(clientId)
    if (error === 'closed') return { carriedOut: false, answer: 'close', delayUs: 0 }
    return failedWith({ error, isExecuted: false }, request, {
      node,
      operator,
      after: (ms) => (performance.now() + ms) * 1000,
      interceptLater: (repeat) => repeats.set(clientId, repeat),
    })
  }
  const cluster = await startTappedCluster({ brokers: 1, settings }, new Map(), undefined, { onlooker })
  return cluster
}
