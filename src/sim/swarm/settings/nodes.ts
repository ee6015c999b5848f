/**
 * Draws settings that differ between the nodes of a cluster, so that it matters on which node a setting is read. A node with one role
 * also gets values that only the other role may use. None of them changes what the workload or the faults rely on.
 */

import type { Chooser } from '../../draws/chooser.ts'
import type { Plan, PlannedNode } from '../../plan/plan.ts'
import { nodesIn } from '../../plan/topology.ts'
import { replicationFactorOf, type Settings } from '../draft.ts'
import { sometimes } from './values.ts'

const ofAnyNode = {
  'num.partitions': [1, 2, 3],
  'auto.create.topics.enable': ['true', 'true', 'false'],
  'controlled.shutdown.enable': ['true', 'true', 'true', 'false'],
  'log.index.interval.bytes': [0, 100, 700],
  'max.incremental.fetch.session.cache.slots': [0, 1, 1000],
}

const readByControllers = {
  'delete.topic.enable': ['true', 'false'],
  'auto.leader.rebalance.enable': ['true', 'false'],
  'unclean.leader.election.enable': ['true'],
}

const readByBrokers = {
  'message.max.bytes': [100],
  'log.retention.ms': [1],
  'transaction.max.timeout.ms': [1],
  'offsets.topic.replication.factor': [9],
  'transaction.state.log.replication.factor': [9],
}

/** The plan's nodes, in half of the plans with settings of their own. */
export function drawNodeSettings(choose: Chooser, plan: Plan): readonly PlannedNode[] {
  if (plan.nodes.length === 1 || choose.oneIn('alike', 2)) return plan.nodes
  return plan.nodes.map((node) => {
    const settings = drawOwn(choose.within(node.id), plan, node)
    return Object.keys(settings).length === 0 ? node : { ...node, settings }
  })
}

function drawOwn(choose: Chooser, plan: Plan, { roles }: PlannedNode): Settings {
  // The workload's topics get the controllers' factor. No topic may have a lower one, because the faults are drawn for it.
  const factors = replicationFactorOf(plan) > 1 && { 'default.replication.factor': [nodesIn(plan, 'broker').length] }
  return sometimes(choose, 2, {
    ...ofAnyNode,
    ...(!roles.includes('controller') && { ...readByControllers, ...factors }),
    ...(!roles.includes('broker') && readByBrokers),
  })
}
