/** The administrator of a scene: creates the topics, adds and moves partitions and changes dynamic settings, all over the wire. */

import { createTopics } from '../../client/admin.ts'
import { callApi } from '../../client/api-call.ts'
import { clientSettings } from '../../client/options.ts'
import { Producer } from '../../client/producer.ts'
import { deleteRecords } from '../../client/record-deletion.ts'
import { clientRules } from '../../client/rules.ts'
import { openServices, type Services } from '../../client/services.ts'
import { createPartitions, setConfigs } from '../../client/topic-changes.ts'
import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { IncrementalAlterConfigsResponse } from '../../protocol/messages/44-incremental-alter-configs.ts'
import type { AlterPartitionReassignmentsResponse } from '../../protocol/messages/45-alter-partition-reassignments.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { ADMIN, type SceneTopic, TOPIC } from '../scenes/scene.ts'
import { clientOptionsOf, type Surroundings } from './surroundings.ts'

const TIMEOUT_MS = 10_000

export class Admin {
  readonly #services: Services

  constructor(world: World, around: Surroundings) {
    this.#services = openServices(world, clientSettings(clientOptionsOf(ADMIN, around)), clientRules)
  }

  /** Rejects if the cluster refuses. */
  async createTopics(topics: readonly SceneTopic[]): Promise<void> {
    const wanted = topics.map(({ name, partitions, settings }) => ({
      name,
      numPartitions: partitions,
      configs: settings,
    }))
    for (const outcome of await createTopics(this.#services, wanted, {})) {
      if (outcome.kind === 'failed') throw new Error(outcome.message)
    }
  }

  /** Writes this many records to the first partition and deletes them, so that its log starts at that offset. */
  async skipOffsets(count: number): Promise<void> {
    const place = { topic: TOPIC, partition: 0 }
    const producer = new Producer(this.#services, {})
    await Promise.all(Array.from({ length: count }, () => producer.send({ ...place, value: '' })))
    const outcome = await deleteRecords(this.#services, { ...place, below: count })
    if (outcome.kind === 'failed') throw new Error(outcome.message)
  }

  /** A share group would otherwise miss the records that are sent while it starts. */
  async startAtEarliest(group: string): Promise<void> {
    const outcome = await setConfigs(this.#services, 'group', group, { 'share.auto.offset.reset': 'earliest' })
    if (outcome.kind === 'failed') throw new Error(outcome.message)
  }

  /** Resolves with the reason if the cluster refuses. */
  async growTopic(count: number): Promise<string | undefined> {
    const outcome = await createPartitions(this.#services, TOPIC, count)
    return outcome.kind === 'failed' ? outcome.message : undefined
  }

  /** Starts to reassign a partition. Resolves with the reason if the cluster refuses. */
  move(partitionIndex: number, broker: number): Promise<string | undefined> {
    const { connections, world } = this.#services
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex, replicas: [broker] }] }]
    const call = {
      api: apis.alterPartitionReassignments,
      body: { topics, timeoutMs: TIMEOUT_MS },
      isFinal: (response: AlterPartitionReassignmentsResponse) => response.errorCode !== errorCode.NOT_CONTROLLER,
      pickNode: () => connections.pickNode(),
      timeoutMs: TIMEOUT_MS,
    }
    return promised(world.promises, (done) =>
      callApi(this.#services, call, (failure, response) =>
        done(undefined, response ? problemIn(response.responses[0]?.partitions[0] ?? response) : failure!.message),
      ),
    )
  }

  /** Changes a setting of the topic or of all brokers. Resolves with the reason if the cluster refuses. */
  set(target: string, name: string, value: string): Promise<string | undefined> {
    const { connections, world } = this.#services
    const [resourceType, resourceName] =
      target === TOPIC ? [CONFIG_RESOURCE.topic, TOPIC] : [CONFIG_RESOURCE.broker, '']
    const resources = [
      { resourceType, resourceName, configs: [{ name, configOperation: CONFIG_OPERATION.set, value }] },
    ]
    const call = {
      api: apis.incrementalAlterConfigs,
      body: { resources, validateOnly: false },
      isFinal: ({ responses }: IncrementalAlterConfigsResponse) => responses[0]!.errorCode !== errorCode.NOT_CONTROLLER,
      pickNode: () => connections.pickNode(),
      timeoutMs: TIMEOUT_MS,
    }
    return promised(world.promises, (done) =>
      callApi(this.#services, call, (failure, response) =>
        done(undefined, response ? problemIn(response.responses[0]!) : failure!.message),
      ),
    )
  }
}

function problemIn(result: { readonly errorCode: number; readonly errorMessage: string | null }): string | undefined {
  return result.errorCode === errorCode.NONE ? undefined : (result.errorMessage ?? errorName(result.errorCode))
}
