/**
 * Healing removes all faults from the core, a set of nodes that can make progress. The other nodes stay broken.
 *
 * The core is every node except those that have lost their disks and those that the plan leaves broken. An entry of `leftBroken`
 * is declined if the core needs the node: for a majority of the controllers, for its records, or as the last broker.
 */

import { type EventLoop, NEVER } from '../../loop/event-loop.ts'
import type { LeftBroken } from '../../plan/plan.ts'
import { isCluster, majorityOf } from '../../plan/topology.ts'
import type { Run } from '../run.ts'
import type { Server } from '../server.ts'

/** Ends the safety phase, after which no fault is injected. Returns the core of all sites, in the order of the plan. */
export function healCore(run: Run): readonly Server[] {
  const { faults, machines, timeline, plan } = run
  timeline?.add('fault', `${isCluster(plan) ? 'the cluster' : 'everything'} is healed; no more faults are injected`)
  faults.disarm()
  run.operator.close()
  run.quorumOperator.close()
  for (const { process } of run.servers) process.forgetFailure()
  machines.network.heal({})
  for (const { id } of machines.nodes) if (run.clientNameOf(id) !== undefined) machines.loop.resumeNode(id)
  let core = run.servers.filter(({ process }) => !process.isGone)
  for (const left of plan.leftBroken ?? []) {
    const rest = core.filter(({ id }) => id !== left.node)
    const isDeclined = rest.length === core.length || !canProgress(run, rest)
    run.leftBroken(left, isDeclined)
    if (isDeclined) continue
    core = rest
    leave(run, left)
  }
  for (const { node } of core) {
    node.disk.repair()
    node.disk.capacityBytes = Number.MAX_SAFE_INTEGER
    machines.loop.resumeNode(node.id)
    correctClock(machines.loop, node)
  }
  return core
}

/** Kafka times out transactions by the wall clock, so one that was set back by hours would keep them open for hours. */
function correctClock(loop: EventLoop, { id, clock }: Server['node']): void {
  if (clock.jumpedMs >= 0) return
  clock.jump(-clock.jumpedMs)
  loop.onDisturbance?.({ node: id, resource: 'clock', untilUs: loop.nowUs })
}

function canProgress(
  { sites: [{ plan, servers }], quorumOperator, reliesOnRecords }: Run,
  left: readonly Server[],
): boolean {
  const core = servers.filter((server) => left.includes(server))
  const inRole = (of: readonly Server[], role: 'controller' | 'broker') =>
    of.filter(({ planned }) => planned.roles.includes(role)).length
  const brokers = inRole(servers, 'broker')
  const brokersNeeded = reliesOnRecords ? brokers : Math.min(brokers, 1)
  const voting = core.filter(({ id }) => !quorumOperator.nonVoters.includes(id))
  return inRole(voting, 'controller') >= majorityOf(plan) && inRole(core, 'broker') >= brokersNeeded
}

/** Clients are cut off from the node too, because its responses would be stale forever. */
function leave(run: Run, { node, how }: LeftBroken): void {
  const { network, loop } = run.machines
  const server = run.servers.find(({ id }) => id === node)!
  if (how === 'down') return server.process.keepDown()
  loop.resumeNode(node)
  for (const { id } of run.servers) {
    if (id === node) continue
    if (how !== 'mute') network.partition(id, node, 'aToB', NEVER)
    if (how !== 'deaf') network.partition(node, id, 'aToB', NEVER)
  }
  for (const client of run.programs.machineIds) network.partition(client, node, 'both', NEVER)
}
