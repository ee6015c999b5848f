/** Creates the topics that a test asks for, and waits until they can be used. */

import { inspect } from 'node:util'
import type { Client } from '../../client/client.ts'
import { checkFields, checkTexts, type FieldKinds } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'

/** The options of a new topic. */
export interface TopicOptions {
  /** Default: the broker's `num.partitions`, 1. */
  readonly partitions?: number
  /** Default: the broker's `default.replication.factor`, which is the number of brokers up to 3. */
  readonly replicationFactor?: number
  /** Configurations by Kafka's names: `{ 'retention.ms': '3600000' }`. */
  readonly configs?: Readonly<Record<string, string>>
}

/** A list of names, or the options of each topic by its name. */
export type TopicsToCreate = readonly string[] | Readonly<Record<string, TopicOptions>>

const fields: FieldKinds<TopicOptions> = {
  partitions: 'a number',
  replicationFactor: 'a number',
  configs: 'an object',
}

const EXISTS = 'TOPIC_ALREADY_EXISTS'

/** Resolves after the given number of milliseconds. */
type Pause = (ms: number) => Promise<void>

/** Creates the missing topics, and resolves when every partition has a leader. @throws {ClusterError} */
export async function createTopics(client: Client, topics: TopicsToCreate, pause: Pause): Promise<void> {
  const notText = Array.isArray(topics) ? topics.find((name: unknown) => typeof name !== 'string') : undefined
  if (notText !== undefined) throw new ClusterError(`the name of a topic must be text, not ${inspect(notText)}`)
  const options: Readonly<Record<string, TopicOptions>> = Array.isArray(topics)
    ? Object.fromEntries((topics as readonly string[]).map((name) => [name, {}]))
    : (topics as Readonly<Record<string, TopicOptions>>)
  const names = Object.keys(options)
  if (names.length === 0) return
  for (const name of names) {
    checkFields(options[name]!, `the topic ${name}`, fields)
    checkTexts(options[name]!.configs ?? {}, `the configs of the topic ${name}`)
  }
  const wanted = names.map((name) => {
    const { partitions = -1, replicationFactor = -1, configs = {} } = options[name]!
    return { name, numPartitions: partitions, replicationFactor, configs }
  })
  for (const outcome of await client.createTopics(wanted)) {
    if (outcome.kind === 'failed' && outcome.error !== EXISTS) {
      throw new ClusterError(`the topic ${outcome.name} could not be created: ${outcome.message}`, { cause: outcome })
    }
  }
  await whenServed(client, names, pause)
}

/** How often new topics are polled at most, and the interval in ms. */
const ROUNDS_MAX = 500
const ROUND_MS = 10

/** One round is enough for a single broker. Other brokers learn of a topic a little later. */
async function whenServed(client: Client, names: readonly string[], pause: Pause): Promise<void> {
  let why = 'they are not known'
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const described = await client.describeTopics(names)
    if (described.kind === 'ok') {
      if (described.value.every(({ partitions }) => partitions.every(({ leader }) => leader >= 0))) return
      why = 'a partition has no leader'
    } else why = described.message
    await pause(ROUND_MS)
  }
  throw new ClusterError(`the topics ${names.join(', ')} were created but cannot be used: ${why}`)
}
