/** The part of a described cluster that the search of one topic takes, with the user's own options on top. */

import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import { abridged } from '../../render/figures.ts'
import { type Gap, gap, OF_GROUP } from '../gap.ts'
import { WhatIfError } from '../options.ts'
import {
  type ClusterDescription,
  filtered,
  merged,
  type Settings,
  type Sourced,
  type TopicDescription,
  type Unknown,
} from './description.ts'
import { nodeSettingsOf } from './node-settings.ts'
import { gapsOfRacks } from './rack-gaps.ts'
import { racksOf, type SourcedShape, shapeOf } from './shape.ts'
import { unknownControllers } from './unknowns.ts'

/** What the user's options say. */
export interface Typed {
  readonly shape: SourcedShape
  readonly settings: Settings
  readonly topicSettings: Settings
  readonly usesTransactions: boolean
}

export interface TopicPart {
  readonly shape: SourcedShape
  readonly settings: Settings
  readonly topicSettings: Settings
  /** The names among `settings` that are not from one node's file. */
  readonly onAllNodes: readonly string[]
  /** They include the reasons of the gaps. */
  readonly caveats: readonly string[]
  readonly gaps: readonly Gap[]
}

/** The simulated log of a group's offsets takes these from the brokers. They have these defaults. */
const OF_OFFSETS = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'false' }
const NAMES_SHOWN = 5
const USUAL_CONTROLLERS = 3

/** Without a topic, it is a new one with the brokers' defaults. @throws {WhatIfError} if the topic's replicas are unknown */
export function topicPartOf(cluster: ClusterDescription, topic: TopicDescription | undefined, typed: Typed): TopicPart {
  if (topic?.hasOnlySettings && typed.shape.replicas === undefined)
    throw new WhatIfError(
      `only its settings are known; add the output of kafka-topics --describe with --config, or give --replicas`,
    )
  const shape = shapeOf(cluster, topic, typed)
  const ofNodes = nodeSettingsOf(cluster, {
    topic,
    kafkaVersion: shape.kafkaVersion?.value,
    typed: typed.settings,
    isKnown: { partitions: shape.partitions !== undefined, replicas: shape.replicas !== undefined },
  })
  const internal = internalTopicsOf(cluster, ofNodes.settings)
  const settings = merged(withoutDescribed(ofNodes.settings, cluster), internal.settings, typed.settings)
  const unknowns = [
    ...cluster.unknowns,
    ...(topic?.unknowns ?? []),
    ...unknownsOfInternalTopics(cluster, topic),
    ...unknownsOfQuorum(settings),
  ]
  const open = unknowns.filter((each) => isOpen(each, cluster, { ...typed, shape, settings }))
  const all = [
    ...open,
    ...ofNodes.gaps,
    ...gapsOfNodes(cluster, typed),
    ...gapsOfRacks(cluster, topic, { shape, typed: typed.shape, settings }),
  ]
  const gaps = [...new Map(all.map(({ about: _, ...each }: Unknown) => [each.reason, each])).values()]
  const caveats = [...cluster.caveats, ...(topic?.caveats ?? []), ...ofNodes.caveats]
  return {
    shape,
    settings,
    topicSettings: merged(internal.pinned, topic?.settings, typed.topicSettings),
    onAllNodes: Object.keys(
      merged(cluster.settings, internal.settings, Object.hasOwn(typed.settings, 'process.roles') ? {} : typed.settings),
    ),
    caveats: [...new Set([...caveats, ...gaps.map(({ reason }) => reason)])],
    gaps,
  }
}

/** Leaves out the settings for which the nodes' descriptions are more exact. */
function withoutDescribed(settings: Settings, cluster: ClusterDescription): Settings {
  const { nodes, hasAllNodes } = cluster
  const names = [
    ...(racksOf(cluster) > 0 ? ['broker.rack'] : []),
    ...(hasAllNodes && nodes.some(({ roles }) => roles.includes('controller')) ? ['controller.quorum.voters'] : []),
    ...(nodes.length > 0 && nodes.every(({ disk }) => disk) ? ['log.dir', 'log.dirs', 'metadata.log.dir'] : []),
  ]
  return filtered(settings, (name) => !names.includes(name))
}

/**
 * An internal topic that exists keeps its replicas and settings, whatever the brokers' say now. The search takes them as the brokers',
 * so `pinned` has the values that the user's topic would otherwise lose.
 */
function internalTopicsOf({ topics }: ClusterDescription, ofBrokers: Settings) {
  const [offsets, transactions] = [OFFSETS_TOPIC, TRANSACTIONS_TOPIC].map((name) =>
    topics.find((each) => each.name === name),
  )
  const asText = (count: Sourced<number> | undefined) => count && { value: String(count.value), at: count.at }
  const ofOffsets = filtered(offsets?.settings, (name) => Object.hasOwn(OF_OFFSETS, name))
  const known = Object.entries({
    'offsets.topic.replication.factor': asText(offsets?.replicas),
    'transaction.state.log.replication.factor': asText(transactions?.replicas),
    'transaction.state.log.min.isr': merged(transactions?.inherited, transactions?.settings)['min.insync.replicas'],
  }).flatMap(([name, setting]) => (setting === undefined ? [] : [[name, setting] as const]))
  const pinned = Object.entries(OF_OFFSETS)
    .filter(([name]) => Object.hasOwn(ofOffsets, name))
    .map(([name, value]) => [name, ofBrokers[name] ?? { value, at: 'the default' }] as const)
  return { settings: merged(Object.fromEntries(known), ofOffsets), pinned: Object.fromEntries(pinned) }
}

/** The clients depend on these topics too. If their partitions differ, that with the fewest replicas stands for all. */
function unknownsOfInternalTopics(
  cluster: ClusterDescription,
  searched: TopicDescription | undefined,
): readonly Unknown[] {
  const of = (name: string, reach: Partial<Unknown>) =>
    (cluster.topics.find((each) => each.name === name && each !== searched)?.unknowns ?? [])
      .filter(({ about, reason }) => about === undefined && !cluster.unknowns.some((each) => each.reason === reason))
      .map((each) => ({ ...each, ...reach, reason: `${each.reason} That concerns ${name}.` }))
  return [...of(OFFSETS_TOPIC, OF_GROUP), ...of(TRANSACTIONS_TOPIC, { about: 'transactions' })]
}

/** The addresses of a dynamic quorum (KIP-853) need not be one for each controller, so they can only cast doubt on the default. */
function unknownsOfQuorum({ 'controller.quorum.bootstrap.servers': servers }: Settings): readonly Unknown[] {
  const count = servers?.value.match(/[^,\s]+/g)?.length ?? USUAL_CONTROLLERS
  if (count === USUAL_CONTROLLERS) return []
  return [
    unknownControllers(
      `controller.quorum.bootstrap.servers in ${servers!.at} lists ${count}, and the default is ${USUAL_CONTROLLERS}`,
    ),
  ]
}

/** `given` has the cluster's values too. */
function isOpen({ about }: Unknown, { nodes, hasAllNodes }: ClusterDescription, given: Typed): boolean {
  const { shape, settings } = given
  const hasControllers = ['controller.quorum.voters', 'zookeeper.connect'].some((name) => settings[name]?.value)
  const isTypedOut = [shape.brokers, shape.brokerRacks].some((each) => each?.at.startsWith('--'))
  const closed = {
    version: shape.kafkaVersion !== undefined,
    brokers: hasAllNodes || isTypedOut,
    settings: isTypedOut || nodes.some((node) => node.settings !== undefined),
    controllers: (shape.controllers ?? shape.controllerRacks) !== undefined || hasControllers,
    topics: shape.replicas !== undefined,
    replicas: shape.replicas?.at.startsWith('--'),
    transactions: !given.usesTransactions,
  }
  return about === undefined || !closed[about]
}

function gapsOfNodes({ nodes, hasAllNodes }: ClusterDescription, { shape, settings }: Typed): readonly Gap[] {
  const volatile = Object.hasOwn(settings, 'log.dirs') ? [] : nodes.filter(({ disk }) => disk?.isKept === false)
  const names = abridged([...new Set(volatile.map(({ name }) => name))], NAMES_SHOWN)
  const controllers = hasAllNodes ? nodes.filter(({ roles }) => roles.includes('controller')) : []
  const isMixed = new Set(controllers.map(({ roles }) => roles.length)).size > 1 && shape.controllers === undefined
  const lost = `Not modelled: the files of ${names} are lost when a container is replaced (${volatile[0]?.disk?.at}). The search keeps them.`
  const mixed = 'Not modelled: only some of the controllers run on brokers. In the search, all do.'
  return [
    volatile.length > 0 ? gap(lost, { level: 'routine' }) : [],
    isMixed ? gap(mixed, { level: 'one' }) : [],
  ].flat()
}
