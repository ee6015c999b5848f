/** A timeout in a healthy cluster shows a lost wake-up, a dropped message or a wrong deadline, which the next election would hide. */

import { LOCAL } from '../../model/clock.ts'
import type { Model } from '../../model/model.ts'
import { innerCheck } from '../invariant.ts'

/** How long a quorum leader holds a fetch, and how long a broker waits for one response of the controller. */
const FETCH_WAIT_US = 500_000
const CONTROLLER_REQUEST_US = 5_000_000

export const noNeedlessFailover = innerCheck('L3 no failover without a disturbance', {
  statement: 'While nothing disturbs the cluster, no quorum leader is given up and no running broker is fenced.',
  source: 'KIP-595; KIP-631',
  on: {
    QuorumRoleChanged: (_, { node: id, role }, model) => {
      const [node, before] = [model.node(id), model.quorum.partOf(id)]
      const timesOut =
        before?.role === 'leader' ? role === 'resigned' : before?.role === 'follower' && role === 'prospective'
      if (before === undefined || !timesOut) return undefined
      const timeoutUs = node.setting('controller.quorum.fetch.timeout.ms') * 1000
      const requestUs = node.setting('controller.quorum.request.timeout.ms') * 1000
      if (!model.quorum.leads(before.leaderId, before.epoch)) return true
      if (Math.min(timeoutUs, requestUs) < FETCH_WAIT_US + roundTripsUs(model)) return undefined
      const what = role === 'resigned' ? 'resigns' : `gives up on its leader, node ${before.leaderId},`
      return (
        !isCalmFor(model, 3 * timeoutUs + requestUs) ||
        `node ${id} ${what} in epoch ${before.epoch}, although nothing has been disturbed`
      )
    },
    ControllerDecided: (_, { node, term, before, after }, model) => {
      const id = [...before.brokers.keys()].find(
        (each) => before.isActive(each) && after.brokers.get(each)?.isFenced && term.mayHaveExpired(each),
      )
      if (id === undefined) return undefined
      // The broker's partitions are moved first, in slices, so its session may have expired long before this record.
      const expiredUs = term.sessions.get(id)?.fencingUs ?? model.nowUs
      if (term.sessionUs < term.node.setting('broker.heartbeat.interval.ms') * 1000 + 2 * roundTripsUs(model))
        return undefined
      const calmUs = 2 * term.sessionUs + CONTROLLER_REQUEST_US + (model.nowUs - expiredUs)
      const isNeedless = term.node.hasWaited(term.startedUs, calmUs) && isCalmFor(model, calmUs)
      return (
        !isNeedless || `controller ${node} fences broker ${id} for its silence, although nothing has been disturbed`
      )
    },
  },
})

/** How long a few exchanges and syncs can take without any fault. */
function roundTripsUs({ nodes, latencyUs }: Model): number {
  return 40 * latencyUs + Math.max(...nodes.map(({ momentUs, options }) => momentUs + 20 * options.syncUs))
}

function isCalmFor({ nodes }: Model, durationUs: number): boolean {
  return nodes.every((node) => node.isServing && node.hasWaited(node.quietSinceUs([...LOCAL, 'network']), durationUs))
}
