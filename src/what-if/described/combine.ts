/** Puts the descriptions of one cluster together. A later value replaces an earlier one. */

import { WhatIfError } from '../options.ts'
import { isBefore } from '../settings/versions.ts'
import {
  type ClusterDescription,
  filtered,
  merged,
  NOTHING_DESCRIBED,
  type NodeDescription,
  type TopicDescription,
} from './description.ts'

/** @throws {WhatIfError} if they cannot be of one cluster */
export function combined(descriptions: readonly ClusterDescription[]): ClusterDescription {
  return descriptions.reduce(pairOf, NOTHING_DESCRIBED)
}

function pairOf(earlier: ClusterDescription, later: ClusterDescription): ClusterDescription {
  const [a, b] = [earlier, later].map(({ version }) => version)
  if (a !== undefined && b !== undefined && (isBefore(a.value, b.value) || isBefore(b.value, a.value)))
    throw new WhatIfError(`${a.at} has Kafka ${a.value}, and ${b.at} has ${b.value}; give the files of one cluster`)
  if (earlier.hasAllNodes && later.hasAllNodes)
    throw new WhatIfError(`${earlier.nodes[0]!.at} and ${later.nodes[0]!.at} each describe a cluster; give one of them`)
  // A node's file replaces what a whole cluster has, so that a change can be tried.
  const files = earlier.hasAllNodes ? later.nodes.filter(({ id }) => id === undefined) : []
  const replaced = merged(later.settings, ...files.map(({ settings }) => settings))
  const isKept = (name: string) => !Object.hasOwn(replaced, name)
  const topics = new Map(
    earlier.topics.map((each) => [each.name, { ...each, inherited: filtered(each.inherited, isKept) }]),
  )
  for (const topic of later.topics) topics.set(topic.name, topicOf(topics.get(topic.name), topic))
  return {
    version: b ?? a,
    nodes: later.hasAllNodes ? nodesOf(later, earlier.nodes, false) : nodesOf(earlier, later.nodes, true),
    hasAllNodes: earlier.hasAllNodes || later.hasAllNodes,
    settings: merged(filtered(earlier.settings, isKept), later.settings),
    topics: [...topics.values()],
    caveats: [...earlier.caveats, ...later.caveats],
    unknowns: [...earlier.unknowns, ...later.unknowns],
  }
}

/** In a whole cluster, a node without a known id stands for all that share a role with it. */
function nodesOf({ nodes, hasAllNodes }: ClusterDescription, others: readonly NodeDescription[], othersWin: boolean) {
  const isListed = ({ id }: NodeDescription) => id !== undefined && nodes.some((node) => node.id === id)
  const standsFor = (other: NodeDescription, node: NodeDescription) =>
    isListed(other)
      ? other.id === node.id
      : hasAllNodes &&
        (other.settings?.['process.roles'] === undefined || other.roles.some((role) => node.roles.includes(role)))
  const completed = nodes.map((node): NodeDescription => {
    const alike = others.filter((other) => standsFor(other, node))
    const all = othersWin ? [node, ...alike] : [...alike, node]
    const withSettings = all.filter(({ settings }) => settings !== undefined)
    const ofFile = alike.findLast(({ id, settings }) => id === node.id && settings !== undefined)
    return {
      ...node,
      ...(!hasAllNodes && ofFile !== undefined && { roles: ofFile.roles, rack: ofFile.rack }),
      settings: withSettings.length === 0 ? undefined : merged(...withSettings.map(({ settings }) => settings)),
      dynamic: merged(...all.map(({ dynamic }) => dynamic)),
    }
  })
  return hasAllNodes ? completed : [...completed, ...others.filter((other) => !isListed(other))]
}

function topicOf(earlier: TopicDescription | undefined, later: TopicDescription) {
  const keepsPlacement = (later.replicas?.value ?? earlier?.replicas?.value) === earlier?.replicas?.value
  return {
    name: later.name,
    at: later.isResource ? later.at : (earlier?.at ?? later.at),
    partitions: later.partitions ?? earlier?.partitions,
    replicas: later.replicas ?? earlier?.replicas,
    hasOnlySettings: later.hasOnlySettings === true && (earlier === undefined || earlier.hasOnlySettings === true),
    isResource: later.isResource ?? earlier?.isResource,
    assignment: later.assignment ?? (keepsPlacement ? earlier?.assignment : undefined),
    settings: merged(earlier?.settings, later.settings),
    inherited: merged(earlier?.inherited, later.inherited),
    caveats: [...(earlier?.caveats ?? []), ...(later.caveats ?? [])],
    unknowns: [...(earlier?.unknowns ?? []), ...(later.unknowns ?? [])],
  }
}
