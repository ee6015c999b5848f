/**
 * Where Kafka reads a setting. If `process.roles` has one role, the settings are those of such a node, and Kafka ignores there what
 * only the other role reads. The search does too. It cannot know what the other nodes have, so the setting is not modelled.
 * Source: KIP-631 for the controller's settings, and KIP-966 for `min.insync.replicas`.
 */

import { OF_GROUP } from '../gap.ts'
import type { WhatIfSetup } from '../options.ts'
import type { Given } from './given.ts'
import { anyOf } from './names.ts'
import { isBrokerDefault } from './other-settings.ts'

/** A broker's own default for new topics counts only for those that it creates automatically. */
const OF_CONTROLLERS = anyOf(
  'num.partitions|default.replication.factor|unclean.leader.election.*|auto.leader.rebalance.enable|leader.imbalance.*',
  'broker.session.timeout.ms|controller.quorum.election.*',
)
const OF_EVERY_NODE = anyOf('controller.quorum.(fetch.timeout|request.timeout|retry.backoff).ms')

interface Context {
  readonly role: 'broker' | 'controller'
  /** Whether the search reads a setting. */
  isRead(name: string): boolean
  readonly eligibleLeaders: boolean
}

/** Whether the controllers' value of a setting counts, and not the brokers'. */
export function isOfControllers(name: string, eligibleLeaders: boolean): boolean {
  return OF_CONTROLLERS.has(name) || (name === 'min.insync.replicas' && eligibleLeaders)
}

/** Decides about the settings that a node with this one role does not read. */
export function leaveOutMisplaced(
  given: Given,
  options: WhatIfSetup,
  { role, isRead, eligibleLeaders }: Context,
): void {
  const { onAllNodes = [], replicas, partitions, topicSettings = {} } = options
  const replaced = new Map([
    ['default.replication.factor', replicas],
    ['num.partitions', partitions],
  ])
  const others = role === 'broker' ? 'controllers' : 'brokers'
  for (const name of given.unread) {
    if (!isRead(name) || OF_EVERY_NODE.has(name) || onAllNodes.includes(name)) continue
    if (isOfControllers(name, eligibleLeaders) === (role === 'controller')) continue
    if (isBrokerDefault(name, given.peek(name)!) || replaced.get(name) !== undefined) given.ignore(name)
    else {
      const reason = `with process.roles=${role} it does not count, because the ${others} decide it; if all nodes have these settings, add --set process.roles=`
      // If the topic has its own value, only the log of the group's offsets inherits this one.
      given.leaveOut(name, reason, Object.hasOwn(topicSettings, name) ? OF_GROUP : {})
    }
  }
}
