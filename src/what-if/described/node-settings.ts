/** Reduces the settings of all nodes to the one set that the search takes. Each comes from the role on which Kafka reads it. */

import { abridged } from '../../render/figures.ts'
import { ELR_FEATURE } from '../../sim/model/metadata/cluster-state.ts'
import { type Gap, gap } from '../gap.ts'
import { hasEligibleLeaders, isRead } from '../settings/cluster-settings.ts'
import { Given } from '../settings/given.ts'
import { isOfControllers } from '../settings/node-roles.ts'
import { isBrokerDefault } from '../settings/other-settings.ts'
import { olderDefaults } from '../settings/versions.ts'
import {
  type ClusterDescription,
  filtered,
  merged,
  type NodeDescription,
  type Role,
  type Settings,
  type TopicDescription,
} from './description.ts'

/** A broker uses its own value of these for a topic that it creates automatically. */
const OF_NEW_TOPICS = { 'num.partitions': 'partitions', 'default.replication.factor': 'replicas' } as const
const NAMES_SHOWN = 5

interface Context {
  readonly topic: TopicDescription | undefined
  readonly kafkaVersion: string | undefined
  /** The user's own values, which replace those of all nodes. */
  readonly typed: Settings
  /** Whether the topic's partitions and replicas are known without the defaults. */
  readonly isKnown: Readonly<Record<'partitions' | 'replicas', boolean>>
}

interface Known {
  readonly name: string
  readonly settings: Settings
}

export function nodeSettingsOf(cluster: ClusterDescription, context: Context) {
  const { topic, kafkaVersion, typed } = context
  const brokers = knownOf(cluster, 'broker', topic)
  const controllers = knownOf(cluster, 'controller')
  const controller = controllers[0]
  const broker = brokers[0] ?? controller
  const own = broker?.settings ?? cluster.settings
  const evidence = Object.entries(merged(own, typed)).map(([name, { value }]) => [name, value])
  const eligibleLeaders = hasEligibleLeaders(new Given('settings', Object.fromEntries(evidence)), kafkaVersion)
  const isSplit = brokers.length > 0 && controller !== undefined
  const isTheirs = (name: string) => isSplit && isOfControllers(name, eligibleLeaders)
  const defaults = olderDefaults(kafkaVersion)
  const valueIn = ({ settings }: Known, name: string): string => {
    const value = settings[name]?.value.trim() ?? ''
    return (Object.hasOwn(defaults, name) ? value === defaults[name] : isBrokerDefault(name, value)) ? '' : value
  }
  const differences = (a: Known, b: Known) =>
    Object.keys(merged(a.settings, b.settings)).filter(
      (name) => isRead(name) && !Object.hasOwn(typed, name) && valueIn(a, name) !== valueIn(b, name),
    )
  const gaps = [
    ...unlike(brokers, (a, b) => differences(a, b).filter((name) => !isTheirs(name))),
    ...unlike(controllers, (a, b) => differences(a, b).filter((name) => isOfControllers(name, eligibleLeaders))),
  ]
  const misplaced = isSplit ? differences(broker!, controller).filter((name) => isTheirs(name) && name in own) : []
  const { caveats, unsettled } = remarksOn(misplaced, own, context)
  // A setting that the search does not read may be a gap on any broker.
  const others = merged(...brokers.toReversed().map(({ settings }) => filtered(settings, (name) => !isRead(name))))
  const all = merged(
    filtered(others, (name) => !Object.hasOwn(own, name) && name !== 'process.roles'),
    filtered(own, (name) => !isTheirs(name)),
    filtered(controller?.settings, isTheirs),
    topic?.inherited,
  )
  const settings = filtered(all, (name) => !all[name]!.isDefault || valueIn({ name, settings: all }, name) !== '')
  return { settings: isSplit ? withoutRoles(settings, cluster) : settings, caveats, gaps: [...gaps, ...unsettled] }
}

/** The nodes of a role whose settings are known. Of the brokers, only those of the topic count if they are among them. */
function knownOf({ nodes, settings }: ClusterDescription, role: Role, topic?: TopicDescription): readonly Known[] {
  const ofRole = nodes.filter(({ roles }) => roles.includes(role))
  const hosts = new Set(topic?.assignment?.flat())
  const file = ofRole.find((node) => node.settings !== undefined)?.settings
  const known = ofRole.filter((node) => node.settings !== undefined || Object.keys(node.dynamic ?? {}).length > 0)
  const isHost = ({ id }: NodeDescription) => id === undefined || hosts.has(id)
  return (known.some(({ id }) => hosts.has(id!)) ? known.filter(isHost) : known).map((node) => ({
    name: node.name,
    settings: merged(node.settings ?? file, settings, node.dynamic),
  }))
}

function unlike([first, ...others]: readonly Known[], differences: (a: Known, b: Known) => readonly string[]): Gap[] {
  const byNames = Map.groupBy(others, (other) => differences(first!, other).join(', '))
  byNames.delete('')
  return [...byNames].map(([names, nodes]) => {
    const who = abridged([...new Set(nodes.map(({ name }) => name))], NAMES_SHOWN)
    return gap(`Not modelled: ${who} ${nodes.length === 1 ? 'differs' : 'differ'} from ${first!.name} in ${names}.`)
  })
}

/** `names` are set on a broker, but the controllers decide them, and have other values. */
function remarksOn(names: readonly string[], own: Settings, { isKnown }: Context) {
  const caveats: string[] = []
  const unsettled: Gap[] = []
  for (const name of names) {
    const option = Object.entries(OF_NEW_TOPICS).find(([each]) => each === name)?.[1]
    const what = `${name} of the brokers (${own[name]!.at})`
    if (option === undefined) caveats.push(`${what} does not count, because the controllers decide it.`)
    else if (!isKnown[option])
      unsettled.push(
        gap(
          `Not modelled: ${what} counts only for a topic that they create automatically. The controllers' value is used; add --${option}.`,
        ),
      )
  }
  return { caveats, unsettled }
}

/** With one role, `process.roles` would say that the other role's settings are unknown. */
function withoutRoles(settings: Settings, { hasAllNodes }: ClusterDescription): Settings {
  const { 'process.roles': roles, 'zookeeper.connect': zooKeeper, ...others } = settings
  if (roles === undefined || (!hasAllNodes && roles.value.includes('controller'))) return settings
  // A cluster that still names its ZooKeeper is older than eligible leader replicas.
  return merged(zooKeeper?.value ? { [ELR_FEATURE]: { value: '0', at: zooKeeper.at } } : {}, others)
}
