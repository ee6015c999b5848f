/** `samsa topics`: lists, describes, creates, alters and deletes topics. */

import { printable } from '../../render/printable.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { type BootstrapOptions, failed, resultOf, withClient } from './connection.ts'
import { knownOffsets } from './partition-offsets.ts'
import { partitionKey } from './places.ts'
import { type FormatOptions, printRows } from './rows.ts'

export interface ListTopicsOptions extends BootstrapOptions, FormatOptions {
  /** Includes internal topics. */
  readonly all?: boolean
}

export interface CreateTopicOptions extends BootstrapOptions {
  readonly partitions?: number
  readonly replicas?: number
  readonly set?: Readonly<Record<string, string>>
}

export interface AlterTopicOptions extends BootstrapOptions {
  /** The new total. */
  readonly partitions?: number
  readonly set?: Readonly<Record<string, string>>
  /** Settings that return to their defaults. */
  readonly unset?: readonly string[]
}

export function listTopics(options: ListTopicsOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const topics = resultOf(await client.describeTopics())
      .filter(({ isInternal }) => !isInternal || options.all === true)
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    const rows = topics.map(({ name, partitions }) => ({
      topic: name,
      partitions: partitions.length,
      replicas: Math.max(0, ...partitions.map(({ replicas }) => replicas.length)),
      notInSync: partitions.filter(({ replicas, isr }) => isr.length < replicas.length).length,
    }))
    printRows(
      options,
      { topic: 'TOPIC', partitions: 'PARTITIONS', replicas: 'REPLICAS', notInSync: 'NOT IN SYNC' },
      rows,
    )
    return ExitCode.ok
  })
}

export function showTopic(topic: string, options: BootstrapOptions & FormatOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const found = resultOf(await client.describeTopics([topic]))
    const partitions = found[0]!.partitions.map((each) => ({ ...each, topic }))
    const starts = await knownOffsets(client, found, partitions, 'beginning')
    const ends = await knownOffsets(client, found, partitions, 'end')
    const rows = partitions.map((each) => ({
      partition: each.partition,
      leader: each.leader < 0 ? null : each.leader,
      replicas: each.replicas,
      inSync: each.isr,
      from: starts.get(partitionKey(each)) ?? null,
      to: ends.get(partitionKey(each)) ?? null,
    }))
    const headings = { partition: 'PARTITION', leader: 'LEADER', replicas: 'REPLICAS', inSync: 'IN SYNC' }
    printRows(options, { ...headings, from: 'FROM', to: 'TO' }, rows)
    return ExitCode.ok
  })
}

export function createTopic(name: string, options: CreateTopicOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const { partitions, replicas, set = {} } = options
    const topic = {
      name,
      configs: set,
      ...(partitions === undefined ? {} : { numPartitions: partitions }),
      ...(replicas === undefined ? {} : { replicationFactor: replicas }),
    }
    const [outcome] = await client.createTopics([topic])
    if (outcome!.kind === 'failed') throw failed(outcome!)
    return ExitCode.ok
  })
}

/** The topic's own settings come first. */
export function showTopicSettings(topic: string, options: BootstrapOptions & FormatOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    // DescribeConfigs reports a missing topic with an error code only.
    resultOf(await client.describeTopics([topic]))
    const { configs, own } = resultOf(await client.describeTopicConfigs([topic]))[0]!
    const inherited = [...configs.keys()].filter((name) => !own.includes(name))
    const row = (source: string) => (setting: string) => ({ setting, value: configs.get(setting) ?? null, source })
    const rows = [...[...own].sort().map(row('topic')), ...inherited.sort().map(row('default'))]
    printRows(options, { setting: 'SETTING', value: 'VALUE', source: 'SOURCE' }, rows)
    return ExitCode.ok
  })
}

/** Settings are changed first, because added partitions cannot be removed if a setting is then rejected. */
export function alterTopic(name: string, options: AlterTopicOptions): Promise<ExitCode> {
  const { partitions, set = {}, unset = [] } = options
  const both = unset.find((setting) => Object.hasOwn(set, setting))
  if (both !== undefined) throw wrongUsage(`${printable(both)} is given to both --set and --unset`)
  const changes = { ...set, ...Object.fromEntries(unset.map((setting) => [setting, null])) }
  const hasChanges = Object.keys(changes).length > 0
  if (!hasChanges && partitions === undefined) throw wrongUsage('say what to change: --partitions, --set or --unset')
  return withClient(options, async (client) => {
    const configured = hasChanges ? await client.setTopicConfigs(name, changes) : undefined
    if (configured?.kind === 'failed') throw failed(configured)
    const grown = partitions === undefined ? undefined : await client.createPartitions(name, partitions)
    if (grown?.kind !== 'failed') return ExitCode.ok
    throw hasChanges ? operatingFailure(`the settings were changed, but ${failed(grown).message}`) : failed(grown)
  })
}

export function deleteTopic(name: string, options: BootstrapOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const [outcome] = await client.deleteTopics([name])
    if (outcome!.kind === 'failed') throw failed(outcome!)
    return ExitCode.ok
  })
}
