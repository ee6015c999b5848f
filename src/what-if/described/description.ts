/**
 * What files or a running cluster say about a whole cluster: its nodes, their settings and its topics, each value with its origin. It
 * has no defaults, and is not yet checked. Its values may be passwords, so it is never written out.
 */

import type { Gap } from '../gap.ts'

export interface Sourced<Value = string> {
  readonly value: Value
  /** The origin, for messages: `kafka.yaml, line 12`. */
  readonly at: string
  /** Whether a broker reports it as its default. */
  readonly isDefault?: boolean
}

/** By Kafka's names. */
export type Settings = Readonly<Record<string, Sourced>>

export type Role = 'broker' | 'controller'

export interface ClusterDescription extends Remarks {
  /** Of Apache Kafka. */
  readonly version?: Sourced | undefined
  readonly nodes: readonly NodeDescription[]
  /** Whether `nodes` has all of them. Otherwise each stands for an unknown number of its kind. */
  readonly hasAllNodes: boolean
  /** These hold on all nodes, and win over their files. */
  readonly settings: Settings
  readonly topics: readonly TopicDescription[]
}

export interface NodeDescription {
  /** For messages: `broker 2`, or the name of a service or a pool. */
  readonly name: string
  readonly at: string
  readonly id?: number | undefined
  /** With ZooKeeper, a node is a broker. */
  readonly roles: readonly Role[]
  /** The rack or zone with which it fails. */
  readonly rack?: string | undefined
  /** The zones to which a scheduler confines it. Undefined if it may run in any. */
  readonly zones?: readonly string[] | undefined
  /** Why Kafka does not spread replicas over those zones, and what to do, as sentences. */
  readonly whyUnspread?: string | undefined
  /** Those of its file. Undefined if they are unknown. */
  readonly settings?: Settings | undefined
  /** Those that were changed at runtime for this node. They win over all others. */
  readonly dynamic?: Settings | undefined
  /** Undefined if only `log.dirs` tells. */
  readonly disk?: Disk | undefined
}

export interface Disk {
  /** Whether the files outlive the container. */
  readonly isKept: boolean
  /** The size of each volume in bytes. Undefined if one is unknown. */
  readonly volumes?: readonly number[] | undefined
  readonly at: string
}

export interface TopicDescription extends Partial<Remarks> {
  readonly name: string
  readonly at: string
  /** Undefined if the brokers' default applies. */
  readonly partitions?: Sourced<number> | undefined
  readonly replicas?: Sourced<number> | undefined
  /** Whether only its settings are known. It exists, so the brokers' defaults do not tell its replicas. */
  readonly hasOnlySettings?: boolean | undefined
  /** Whether an operator keeps it as its resource says. */
  readonly isResource?: boolean | undefined
  /** The ids of the brokers of each partition, in the order of the partitions. */
  readonly assignment?: readonly (readonly number[])[] | undefined
  readonly settings: Settings
  /** What it is known to take from the brokers, by their names. */
  readonly inherited?: Settings | undefined
}

export interface Remarks {
  /** Sentences about what was assumed, and about what has no effect. */
  readonly caveats: readonly string[]
  readonly unknowns: readonly Unknown[]
}

/** What could not be read or modelled. */
export interface Unknown extends Gap {
  /** It is no gap if another source gives these, or if the clients use no `transactions`. */
  readonly about?: 'version' | 'brokers' | 'settings' | 'controllers' | 'topics' | 'replicas' | 'transactions'
}

export const NOTHING_DESCRIBED: ClusterDescription = {
  nodes: [],
  hasAllNodes: false,
  settings: {},
  topics: [],
  caveats: [],
  unknowns: [],
}

/** A later setting replaces an earlier one and comes after it, because the last of several aliases counts. */
export function merged(...sources: readonly (Settings | undefined)[]): Settings {
  const all = new Map<string, Sourced>()
  for (const [name, setting] of sources.flatMap((source) => Object.entries(source ?? {}))) {
    all.delete(name)
    all.set(name, setting)
  }
  return Object.fromEntries(all)
}

export function filtered(settings: Settings | undefined, keeps: (name: string) => boolean): Settings {
  return Object.fromEntries(Object.entries(settings ?? {}).filter(([name]) => keeps(name)))
}

/** The roles that `process.roles` gives. */
export function rolesIn(settings: Settings): readonly Role[] {
  const roles = (['broker', 'controller'] as const).filter((role) => settings['process.roles']?.value.includes(role))
  return roles.length === 0 ? ['broker'] : roles
}

/** A reference that a shell, Compose, Spring, Helm or another tool has yet to fill in. */
export function isPlaceholder(value: string): boolean {
  return /\$[{(A-Za-z_]|\{\{|\{%|[#_]\{|<%|^<.*>$|^@.*@$|^%.*%$/.test(value)
}
