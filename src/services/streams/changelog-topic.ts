/** Creates an application's changelog topic, or checks that the existing one can hold its state. */

import type { Client } from '../../client/client.ts'
import { ProcessorError, succeeded } from './processor-error.ts'
import type { ProcessorSettings } from './processor-options.ts'

/** Every update leaves a tombstone, so small segments and a short retention of tombstones keep restores short. */
const defaultConfigs = { 'cleanup.policy': 'compact', 'segment.bytes': '16777216', 'delete.retention.ms': '600000' }

/** The name includes the input topic, because checkpoints hold offsets of that topic. */
export function changelogTopicOf({ applicationId, input }: Pick<ProcessorSettings, 'applicationId' | 'input'>): string {
  return `${applicationId}-${input}-changelog`
}

/** A new changelog gets the input's partition count and replication factor. @throws {ProcessorError} */
export async function prepareChangelogTopic(client: Client, settings: ProcessorSettings): Promise<void> {
  const name = changelogTopicOf(settings)
  const { partitions } = succeeded(await client.describeTopics([settings.input])).value[0]!
  let described = await client.describeTopics([name])
  if (described.kind === 'failed' && described.error === 'UNKNOWN_TOPIC_OR_PARTITION') {
    const shape = { numPartitions: partitions.length, replicationFactor: partitions[0]!.replicas.length }
    const configs = { ...defaultConfigs, ...settings.changelogConfigs }
    const created = (await client.createTopics([{ name, ...shape, configs }]))[0]!
    if (created.kind === 'created') return
    if (created.error !== 'TOPIC_ALREADY_EXISTS') throw new ProcessorError(created.error, created.message)
    described = await client.describeTopics([name])
  }
  const count = succeeded(described).value[0]!.partitions.length
  if (count !== partitions.length) {
    throw new ProcessorError(
      'INVALID_CHANGELOG',
      `the partition count of ${name} is ${count} and that of ${settings.input} is ${partitions.length}, so keys would not find their state. Use a new applicationId.`,
    )
  }
  const policy = succeeded(await client.describeTopicConfigs([name])).value[0]!.configs.get('cleanup.policy')
  if (policy !== 'compact') {
    throw new ProcessorError(
      'INVALID_CHANGELOG',
      `${name} has cleanup.policy=${policy}, so retention would delete state. Set cleanup.policy=compact.`,
    )
  }
}
