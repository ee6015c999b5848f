/**
 * Admin calls for existing topics: deleting them, adding partitions, electing leaders, and changing or reading their configuration.
 *
 * Requests go to any broker, which forwards changes to the controller. The response has a separate outcome for each
 * topic.
 */

import { apis } from '../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, ELECTION_TYPE } from '../protocol/constants.ts'
import { errorCode } from '../protocol/errors.ts'
import type { DeleteTopicsResponse } from '../protocol/messages/20-delete-topics.ts'
import type { CreatePartitionsResponse } from '../protocol/messages/37-create-partitions.ts'
import type { ElectLeadersResponse } from '../protocol/messages/43-elect-leaders.ts'
import type { IncrementalAlterConfigsResponse } from '../protocol/messages/44-incremental-alter-configs.ts'
import { promised } from '../world/promises.ts'
import { askApi, callApi } from './api-call.ts'
import { afterIndefinite, type Failure, failureOfCode, type Outcome } from './outcomes.ts'
import type { Services } from './services.ts'
import type { TopicPartition } from './topic-partition.ts'

/** The outcome of changing one topic. */
export type ChangeOutcome = { readonly kind: 'changed'; readonly name: string } | (Failure & { readonly name: string })

/** A topic's configuration, with Kafka's names, including defaults. */
export interface TopicConfigs {
  readonly name: string
  readonly configs: ReadonlyMap<string, string | null>
  /** The names of the settings that the topic overrides. */
  readonly own: readonly string[]
}

/** Kafka's config source for a topic-level override. */
const OWN = 1

/** See `Client.deleteTopics`. */
export function deleteTopics(services: Services, names: readonly string[]): Promise<ChangeOutcome[]> {
  const { settings, world } = services
  const topics = names.map((name) => ({ name }))
  const body = { topics, topicNames: names, timeoutMs: settings.requestTimeoutMs }
  const isFinal = ({ responses }: DeleteTopicsResponse): boolean => areFinal(responses)
  const call = { api: apis.deleteTopics, body, isFinal }
  return promised(world.promises, (done) =>
    callApi(services, call, (failure, response, isUnknown) => {
      const answers = new Map(response?.responses.map((each) => [each.name, each]))
      done(
        undefined,
        names.map((name) => outcomeOf(name, 'deleting topic', answers.get(name), failure, isUnknown)),
      )
    }),
  )
}

/** See `Client.createPartitions`. */
export function createPartitions(services: Services, name: string, count: number): Promise<ChangeOutcome> {
  const { settings, world } = services
  const call = {
    api: apis.createPartitions,
    body: { topics: [{ name, count, assignments: null }], timeoutMs: settings.requestTimeoutMs, validateOnly: false },
    isFinal: ({ results }: CreatePartitionsResponse): boolean => areFinal(results),
  }
  return promised(world.promises, (done) =>
    callApi(services, call, (failure, response, isUnknown) =>
      done(undefined, outcomeOf(name, 'adding partitions to topic', response?.results[0], failure, isUnknown)),
    ),
  )
}

/** Fails with ELECTION_NOT_NEEDED if the preferred replica leads already, or for an unclean election if any does (KIP-460). */
export function electLeader(
  services: Services,
  { topic, partition }: TopicPartition,
  type: keyof typeof ELECTION_TYPE,
): Promise<ChangeOutcome> {
  const topicPartitions = [{ topic, partitions: [partition] }]
  const answerOf = ({ errorCode: code, replicaElectionResults }: ElectLeadersResponse) =>
    code === errorCode.NONE ? replicaElectionResults[0]?.partitionResult[0] : { errorCode: code, errorMessage: null }
  const call = {
    api: apis.electLeaders,
    body: { electionType: ELECTION_TYPE[type], topicPartitions, timeoutMs: services.settings.requestTimeoutMs },
    isFinal: (response: ElectLeadersResponse): boolean => answerOf(response)?.errorCode !== errorCode.NOT_CONTROLLER,
  }
  const what = `electing a leader for partition ${partition} of topic`
  return promised(services.world.promises, (done) =>
    callApi(services, call, (failure, response, isUnknown) =>
      done(undefined, outcomeOf(topic, what, response && answerOf(response), failure, isUnknown)),
    ),
  )
}

/** See `Client.setTopicConfigs` and `Client.setGroupConfigs`. */
export function setConfigs(
  services: Services,
  resource: 'topic' | 'group',
  name: string,
  configs: Readonly<Record<string, string | null>>,
): Promise<ChangeOutcome> {
  const changes = Object.entries(configs).map(([config, value]) => ({
    name: config,
    configOperation: value === null ? CONFIG_OPERATION.delete : CONFIG_OPERATION.set,
    value,
  }))
  const resources = [{ resourceType: CONFIG_RESOURCE[resource], resourceName: name, configs: changes }]
  const body = { resources, validateOnly: false }
  const isFinal = ({ responses }: IncrementalAlterConfigsResponse): boolean => areFinal(responses)
  const call = { api: apis.incrementalAlterConfigs, body, isFinal }
  return promised(services.world.promises, (done) =>
    callApi(services, call, (failure, response, isUnknown) =>
      done(undefined, outcomeOf(name, `configuring ${resource}`, response?.responses[0], failure, isUnknown)),
    ),
  )
}

/** See `Client.describeTopicConfigs`. */
export function describeTopicConfigs(services: Services, names: readonly string[]): Promise<Outcome<TopicConfigs[]>> {
  const resources = names.map((name) => ({
    resourceType: CONFIG_RESOURCE.topic,
    resourceName: name,
    configurationKeys: null,
  }))
  return askApi(services, { api: apis.describeConfigs, body: { resources } }, ({ results }) => {
    const failed = results.find(({ errorCode: code }) => code !== errorCode.NONE)
    if (failed !== undefined)
      return failureOfCode(failed.errorCode, `describing topic ${failed.resourceName}`, failed.errorMessage)
    const value = results.map(({ resourceName, configs }) => ({
      name: resourceName,
      configs: new Map(configs.map((config) => [config.name, config.value])),
      own: configs.filter(({ configSource }) => configSource === OWN).map(({ name }) => name),
    }))
    return { kind: 'ok', value }
  })
}

/** Returns false if a response has an error that a retry may cure, later or at another broker. */
function areFinal(answers: readonly { readonly errorCode: number }[]): boolean {
  return answers.length === 0 || answers.some(({ errorCode: code }) => code !== errorCode.NOT_CONTROLLER)
}

function outcomeOf(
  name: string,
  what: string,
  answer: { readonly errorCode: number; readonly errorMessage: string | null } | undefined,
  failure: Failure | undefined,
  isUnknown: boolean,
): ChangeOutcome {
  const context = `${what} ${name}`
  if (answer === undefined) {
    const missing = failureOfCode(errorCode.UNKNOWN_SERVER_ERROR, context, 'the response omits it')
    return { ...(failure ?? missing), name }
  }
  if (answer.errorCode === errorCode.NONE) return { kind: 'changed', name }
  const refused = failureOfCode(answer.errorCode, context, answer.errorMessage)
  return { ...(isUnknown ? afterIndefinite(refused) : refused), name }
}
