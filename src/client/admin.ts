/**
 * Creates and describes topics.
 *
 * Topics are created through any broker, which forwards the request to the controller. The response has a separate
 * outcome for each topic.
 */

import { apis } from '../protocol/apis.ts'
import { errorCode } from '../protocol/errors.ts'
import type { CreateTopicsResponse } from '../protocol/messages/19-create-topics.ts'
import type { Uuid } from '../protocol/uuid.ts'
import { promised } from '../world/promises.ts'
import { askApi, callApi } from './api-call.ts'
import { type PartitionMetadata, topicOfAnswer } from './metadata.ts'
import { afterIndefinite, type Failure, failureOfCode, type Outcome } from './outcomes.ts'
import type { Services } from './services.ts'

/** A topic to create. */
export interface NewTopic {
  readonly name: string
  /** Default -1: as many as the broker's `num.partitions`. */
  readonly numPartitions?: number
  /** Default -1: the broker's `default.replication.factor`. */
  readonly replicationFactor?: number
  /** The replicas of each partition, instead of the two counts. The first replica is the preferred leader. */
  readonly assignments?: readonly (readonly number[])[]
  /** Topic configuration, with Kafka's names. */
  readonly configs?: Readonly<Record<string, string>>
}

/** The outcome of creating one topic. */
export type TopicOutcome =
  | {
      readonly kind: 'created'
      readonly name: string
      /** The zero UUID if the broker does not return it. */
      readonly topicId: Uuid
      /** -1 if the broker does not return it. */
      readonly numPartitions: number
    }
  | (Failure & { readonly name: string })

export interface TopicDescription {
  readonly name: string
  readonly topicId: Uuid
  readonly isInternal: boolean
  readonly partitions: readonly PartitionMetadata[]
}

export interface CreateTopicsOptions {
  /** How long to try, in ms. Default: the client's `defaultApiTimeoutMs`. */
  readonly timeoutMs?: number
}

/** Errors that a retry may cure, later or at another broker. */
const passing: ReadonlySet<number> = new Set([errorCode.NOT_CONTROLLER])

/** See `Client.createTopics`. */
export function createTopics(
  services: Services,
  topics: readonly NewTopic[],
  options: CreateTopicsOptions,
): Promise<TopicOutcome[]> {
  const { settings, world } = services
  const timeoutMs = options.timeoutMs ?? settings.defaultApiTimeoutMs
  const body = {
    topics: topics.map(({ name, numPartitions = -1, replicationFactor = -1, assignments = [], configs = {} }) => ({
      name,
      // An assignment determines both counts, so they must be -1.
      numPartitions: assignments.length > 0 ? -1 : numPartitions,
      replicationFactor: assignments.length > 0 ? -1 : replicationFactor,
      assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    })),
    timeoutMs: Math.min(timeoutMs, settings.requestTimeoutMs),
  }
  const isFinal = (response: CreateTopicsResponse): boolean =>
    response.topics.length === 0 || response.topics.some((topic) => !passing.has(topic.errorCode))
  const call = { api: apis.createTopics, body, isFinal, timeoutMs }
  return promised(world.promises, (done) =>
    callApi(services, call, (failure, response, isUnknown) =>
      done(
        undefined,
        topics.map(({ name }) => outcomeOf(name, failure, response, isUnknown)),
      ),
    ),
  )
}

/** See `Client.describeTopics`. */
export function describeTopics(
  services: Services,
  names: readonly string[] | undefined,
): Promise<Outcome<TopicDescription[]>> {
  const body = { topics: names?.map((name) => ({ name })) ?? null, allowAutoTopicCreation: false }
  return askApi(services, { api: apis.metadata, body }, (response) => {
    if (response.errorCode !== errorCode.NONE) return failureOfCode(response.errorCode, 'describing topics', null)
    services.metadata.learn(response)
    const failed = response.topics.find((topic) => topic.errorCode !== errorCode.NONE)
    if (failed !== undefined && names !== undefined)
      return failureOfCode(failed.errorCode, `describing topic ${failed.name}`, whyUndescribed(failed.errorCode))
    const value = response.topics.flatMap((topic) => {
      if (topic.name === null || topic.errorCode !== errorCode.NONE) return []
      const { name, id, isInternal, partitions } = topicOfAnswer(topic, topic.name)
      return { name, topicId: id, isInternal, partitions }
    })
    return { kind: 'ok', value }
  })
}

function whyUndescribed(code: number): string | null {
  return code === errorCode.UNKNOWN_TOPIC_OR_PARTITION ? 'there is no such topic' : null
}

function outcomeOf(
  name: string,
  failure: Failure | undefined,
  response: CreateTopicsResponse | undefined,
  isUnknown: boolean,
): TopicOutcome {
  const answer = response?.topics.find((topic) => topic.name === name)
  if (answer === undefined) {
    const missing = failureOfCode(errorCode.UNKNOWN_SERVER_ERROR, `creating topic ${name}`, 'the response omits it')
    return { ...(failure ?? missing), name }
  }
  if (answer.errorCode === errorCode.NONE) {
    return { kind: 'created', name, topicId: answer.topicId, numPartitions: answer.numPartitions }
  }
  const refused = failureOfCode(answer.errorCode, `creating topic ${name}`, answer.errorMessage)
  return { ...(isUnknown ? afterIndefinite(refused) : refused), name }
}
