/**
 * The names of copied topics, and the topics that are never copied. Under the default policy a name lists the clusters
 * that its records came through (`b.a.orders`), and no topic is copied to a cluster in that list. Source: KIP-382.
 */

import type { MirrorSettings } from './settings.ts'

type Naming = Pick<MirrorSettings, 'sourceAlias' | 'targetAlias' | 'policy'>

export const HEARTBEATS = 'heartbeats'

/** The checkpoint topic, which is at the target. */
export function checkpointsTopic(sourceAlias: string): string {
  return `${sourceAlias}.checkpoints.internal`
}

/** The offset sync topic, which is also at the target, as with MirrorMaker's `offset-syncs.topic.location=target`. */
export function offsetSyncsTopic(sourceAlias: string): string {
  return `mm2-offset-syncs.${sourceAlias}.internal`
}

/** Heartbeats get the prefix under either policy: their names show which clusters are upstream. */
export function remoteTopic({ policy, sourceAlias }: Naming, topic: string, isHeartbeats = false): string {
  return policy === 'identity' && !isHeartbeats ? topic : `${sourceAlias}.${topic}`
}

/** If the name marks a topic of the source as a copy from the target, returns the name of the original. */
export function originalTopic({ policy, targetAlias }: Naming, topic: string): string | undefined {
  if (policy === 'identity') return topic
  return topic.startsWith(`${targetAlias}.`) ? topic.slice(targetAlias.length + 1) : undefined
}

/** Whether the name of a topic shows that its records have been at the target. */
export function cameFromTarget(naming: Naming, topic: string, isHeartbeats: boolean): boolean {
  return (
    remoteTopic(naming, topic, isHeartbeats) !== topic && topic.split('.').slice(0, -1).includes(naming.targetAlias)
  )
}

/** Whether MirrorMaker 2 regards the name as internal. Such topics are never copied. */
export function hasInternalName(topic: string): boolean {
  return /^(__|\.)/.test(topic) || isMirrorState(topic)
}

/** Whether a mirror stores its progress in the topic. */
export function isMirrorState(topic: string): boolean {
  return /^mm2.*\.internal$|\.checkpoints\.internal$/.test(topic)
}
