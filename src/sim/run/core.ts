/**
 * Healing: a core that can make progress is freed of everything that is in its way; the rest stays broken for good.
 *
 * The core is every node but those whose disks are lost and those that the plan leaves broken. What the plan would leave
 * broken although no core could do without it (a majority of the controllers, brokers that hold the only replica of a
 * partition, the last broker) is healed all the same: declined, traced and hashed.
 */

import { NEVER } from '../loop/event-loop.ts'
import type { LeftBroken } from '../plan/plan.ts'
import { fetchTimeoutMs, isCluster, majorityOf } from '../plan/topology.ts'
import type { Run } from './run.ts'
import type { Server } from './server.ts'

/** Ends the safety phase; returns the core of all sites, in the plan's order. Nothing new strikes afterwards. */
export function healCore(run: Run): readonly Server[] {
  const { faults, machines, timeline, plan } = run
  timeline?.add('fault', `${isCluster(plan) ? 'the cluster' : 'everything'} is healed; no more faults are injected`)
  faults.disarm()
  run.operator.close()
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
  }
  return core
}

function canProgress({ sites: [{ plan, servers }], reliesOnRecords }: Run, left: readonly Server[]): boolean {
  const core = servers.filter((server) => left.includes(server))
  const inRole = (of: readonly Server[], role: 'controller' | 'broker') =>
    of.filter(({ planned }) => planned.roles.includes(role)).length
  const brokers = inRole(servers, 'broker')
  const brokersNeeded = reliesOnRecords ? brokers : Math.min(brokers, 1)
  return inRole(core, 'controller') >= majorityOf(plan) && inRole(core, 'broker') >= brokersNeeded
}

/** Clients do not reach it either: what a node outside of the core says is stale for good. */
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

/** How long an operation of a disk that was slowed down before the healing may still take, in microseconds. */
export function slownessUs(run: Run, core: readonly Server[]): number {
  return Math.max(0, ...core.map(({ id }) => run.quietSinceUs(id) - run.machines.loop.nowUs))
}

/**
 * How long what struck before the healing may still have effects, in microseconds: slow disks, and a leader that could
 * not be heard, which is given up when a fetch timeout is over, though it is heard again by then.
 */
export function aftermathUs(run: Run, core: readonly Server[]): number {
  return slownessUs(run, core) + 2 * fetchTimeoutMs(run.plan.settings) * 1000
}
