/** `samsa topics`: which there are, where their partitions are and what they hold; creating and deleting them. */

import type { TopicDescription } from '../../client/admin.ts'
import type { Client } from '../../client/client.ts'
import { ExitCode } from '../exit-codes.ts'
import { printColumns } from './columns.ts'
import { type BootstrapOptions, failed, resultOf, withClient } from './connection.ts'

export interface ListTopicsOptions extends BootstrapOptions {
  /** Also Kafka's own. */
  readonly all?: boolean
}

export interface CreateTopicOptions extends BootstrapOptions {
  readonly partitions?: number
  readonly replicas?: number
  readonly set: Readonly<Record<string, string>>
}

export function listTopics(options: ListTopicsOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const topics = resultOf(await client.describeTopics())
      .filter(({ isInternal }) => !isInternal || options.all === true)
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    printColumns(
      ['TOPIC', 'PARTITIONS', 'REPLICAS', 'NOT IN SYNC'],
      topics.map(({ name, partitions }) => [
        ...[name, partitions.length, Math.max(0, ...partitions.map(({ replicas }) => replicas.length))],
        partitions.filter(({ replicas, isr }) => isr.length < replicas.length).length,
      ]),
    )
    return ExitCode.ok
  })
}

export function showTopic(name: string, options: BootstrapOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const [topic] = resultOf(await client.describeTopics([name]))
    const partitions = topic!.partitions
    const [starts, ends] = await offsetsOf(client, topic!)
    printColumns(
      ['PARTITION', 'LEADER', 'REPLICAS', 'IN SYNC', 'FROM', 'TO'],
      partitions.map(({ partition, leader, replicas, isr }, index) => [
        ...[partition, leader < 0 ? '-' : leader, replicas.join(','), isr.join(',')],
        ...[starts[index] ?? '-', ends[index] ?? '-'],
      ]),
    )
    return ExitCode.ok
  })
}

export function createTopic(name: string, options: CreateTopicOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const { partitions, replicas, set } = options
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

export function deleteTopic(name: string, options: BootstrapOptions): Promise<ExitCode> {
  return withClient(options, async (client) => {
    const [outcome] = await client.deleteTopics([name])
    if (outcome!.kind === 'failed') throw failed(outcome!)
    return ExitCode.ok
  })
}

/** Where each partition begins and ends; nothing where nobody leads one of them. */
async function offsetsOf(
  client: Client,
  { name, partitions }: TopicDescription,
): Promise<readonly [readonly number[], readonly number[]]> {
  if (partitions.some(({ leader }) => leader < 0)) return [[], []]
  const all = partitions.map(({ partition }) => ({ topic: name, partition }))
  const [starts, ends] = await Promise.all([client.offsets(all, 'earliest'), client.offsets(all, 'latest')])
  return [resultOf(starts).map(({ offset }) => offset), resultOf(ends).map(({ offset }) => offset)]
}
