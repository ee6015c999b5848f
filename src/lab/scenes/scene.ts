/** A scene: a cluster, its topics, its clients, and how the page shows them. Times count from the creation of the topics. */

import type { DiskProfile } from '../../sim/devices/sim-disk/disk-profile.ts'
import type { NetworkProfile } from '../../sim/devices/sim-network/network-profile.ts'
import type { Bilingual } from '../bilingual.ts'
import type { SceneApp } from './app.ts'

/** Values by Kafka's names. */
export type Settings = Readonly<Record<string, string>>

/** The first topic of every scene. */
export const TOPIC = 'orders'
/** The target of a setting that applies to all nodes. */
export const CLUSTER = 'cluster'
/** The client that creates the topic and changes settings. */
export const ADMIN = 'admin'

export interface SceneNode {
  /** 1 to 9. */
  readonly id: number
  readonly roles: readonly ('broker' | 'controller')[]
  /** The name of its cluster, if the scene has two. The first node's cluster is the first cluster. */
  readonly cluster?: string
  /** It is off until a `start` act. */
  readonly isSpare?: boolean
}

export interface SceneTopic {
  /** Unique in its scene, even across clusters. */
  readonly name: string
  readonly partitions: number
  readonly settings: Settings
  /** Default: the first cluster. In any other, a mirror creates the topic. */
  readonly cluster?: string
}

/** Records that the application passes to its producer at one instant. */
export interface Send {
  readonly atMs: number
  readonly count: number
  readonly key?: string
  /** The value of each record, or null for a tombstone. Default: a numbered order. */
  readonly value?: string | null
}

export interface SceneProducer {
  readonly name: string
  readonly settings: Settings
  /** In time order. */
  readonly sends: readonly Send[]
  /** Default: `TOPIC`. */
  readonly topic?: string
  /** Default: the first cluster. */
  readonly cluster?: string
}

export interface SceneConsumer {
  readonly name: string
  /** A few words under its name. */
  readonly label?: Bilingual
  /** Without `group.id` it reads the first partition and commits nothing. */
  readonly settings: Settings
  /** How long it processes the records of one poll. */
  readonly workMs: number
  /** `auto` is Kafka's default: a poll commits the records of earlier polls if 5 s have passed since the last commit. */
  readonly commits: 'after' | 'before' | 'auto' | 'by-hand'
  /** Default: `TOPIC` alone. */
  readonly topics?: readonly string[]
  /** Default: the first cluster. */
  readonly cluster?: string
  /** It is off until a `start` act. */
  readonly isSpare?: boolean
}

/** A variation that applies from the start: a bug, a setting or a different client. */
export interface Switch {
  /** Unique in its scene, and part of addresses. */
  readonly id: string
  readonly name: Bilingual
  readonly change: (scene: Scene) => Scene
}

/** A setting that has its own control on the stage. */
export interface Knob {
  readonly target: string
  readonly name: string
  readonly values: readonly string[]
}

export type View =
  /**
   * One strip per replica of a partition. `offsets` sets how many offsets are visible. Default: as many as can be
   * labelled.
   */
  | { readonly kind: 'replicas'; readonly showsFiles?: boolean; readonly offsets?: number }
  /** One strip per partition, with a cell per record. `offersGrowth` shows a button that adds a partition. */
  | { readonly kind: 'partitions'; readonly colourBy: 'key' | 'producer'; readonly offersGrowth?: boolean }
  /** Which member of a group owns which partition, over time. */
  | { readonly kind: 'owners' }

export interface Scene {
  readonly seed: number
  readonly endMs: number
  readonly nodes: readonly SceneNode[]
  /** The settings of all nodes. */
  readonly settings: Settings
  readonly network: Partial<NetworkProfile>
  readonly disk: Partial<DiskProfile>
  /** Names of the bugs that the brokers run with. */
  readonly mutants: readonly string[]
  /** The partition count and the settings of `TOPIC`. */
  readonly partitions: number
  readonly topicSettings: Settings
  /** The log start offset of `TOPIC`'s first partition, whose earlier records were deleted. Default: 0. */
  readonly firstOffset?: number
  /** The topics besides `TOPIC`. `topicsOf` returns all. */
  readonly moreTopics?: readonly SceneTopic[]
  readonly producers: readonly SceneProducer[]
  readonly consumers: readonly SceneConsumer[]
  readonly apps?: readonly SceneApp[]
  /** Whether the recording has the bytes of the wire and the disk. Only for a scene with one broker and one topic. */
  readonly keepsBytes?: boolean
  readonly view: View
  readonly switches: readonly Switch[]
  readonly knobs: readonly Knob[]
}

const FIRST_CLIENT_MACHINE = 10

export function nodesIn({ nodes }: Scene, role: 'broker' | 'controller'): readonly number[] {
  return nodes.filter(({ roles }) => roles.includes(role)).map(({ id }) => id)
}

/** The cluster of a machine, which is named as in scripts. Undefined if the scene has only one. */
export function clusterOf({ nodes, producers, consumers, apps = [] }: Scene, who: string): string | undefined {
  const client = [...producers, ...consumers, ...apps].find(({ name }) => name === who)
  return (client ?? nodes.find(({ id }) => String(id) === who))?.cluster ?? nodes[0]?.cluster
}

/** The scene with only the nodes of one cluster. */
export function inCluster(scene: Scene, cluster: string | undefined): Scene {
  return { ...scene, nodes: scene.nodes.filter((node) => node.cluster === cluster) }
}

/** All topics, `TOPIC` first. */
export function topicsOf({ partitions, topicSettings, moreTopics = [] }: Scene): readonly SceneTopic[] {
  return [{ name: TOPIC, partitions, settings: topicSettings }, ...moreTopics]
}

/** The names of producers, consumers and apps, in this order. */
export function clientsOf({ producers, consumers, apps = [] }: Scene): readonly string[] {
  return [...producers, ...consumers, ...apps].map(({ name }) => name)
}

export function shareGroupsOf({ apps = [] }: Scene): readonly string[] {
  return [...new Set(apps.flatMap(({ program, group }) => (program === 'share-worker' ? group! : [])))]
}

/** The names of the machines that are off until a `start` act. */
export function sparesOf({ nodes, consumers, apps = [] }: Scene): readonly string[] {
  return [...nodes, ...consumers, ...apps]
    .filter(({ isSpare }) => isSpare)
    .map((each) => ('id' in each ? String(each.id) : each.name))
}

/** Machine numbers by the names that scripts use: a node's id, or a client's name. */
export function machinesOf(scene: Scene): ReadonlyMap<string, number> {
  return new Map([
    ...scene.nodes.map(({ id }) => [String(id), id] as const),
    ...[ADMIN, ...clientsOf(scene)].map((name, index) => [name, FIRST_CLIENT_MACHINE + index] as const),
  ])
}

/** The scene with these switches on. */
export function switched(scene: Scene, on: readonly string[]): Scene {
  return scene.switches.filter(({ id }) => on.includes(id)).reduce((changed, { change }) => change(changed), scene)
}

export const partitionName = (index: number, topic = TOPIC): string => `${topic}-${index}`
