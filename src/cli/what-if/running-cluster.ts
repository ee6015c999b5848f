/**
 * Reads the setup of a topic from a running cluster. It sends only ApiVersions, Metadata, DescribeConfigs and DescribeQuorum, and
 * creates no topic. What it may not read keeps its default, and is a gap.
 */

import { brokerSetting } from '../../broker/config/broker-settings.ts'
import { topicSetting } from '../../broker/config/topic-settings.ts'
import { unservedSetting } from '../../broker/config/unserved-settings.ts'
import { callApi } from '../../client/api-call.ts'
import { Client } from '../../client/client.ts'
import type { Services } from '../../client/services.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE, METADATA_TOPIC, OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { printable } from '../../render/printable.ts'
import { ELR_FEATURE } from '../../sim/model/metadata/cluster-state.ts'
import { type Gap, gap, OF_GROUP, type Reach } from '../../what-if/gap.ts'
import type { WhatIfSetup } from '../../what-if/options.ts'
import { isRead } from '../../what-if/settings/cluster-settings.ts'
import { isBrokerDefault, isTopicSetting } from '../../what-if/settings/other-settings.ts'
import { operatingFailure } from '../command-error.ts'
import type { GivenSettings } from '../configuration/source.ts'
import { type BootstrapOptions, failed, withClient } from '../kafka/connection.ts'

export interface RunningSetup {
  readonly shape: Pick<
    WhatIfSetup,
    'brokers' | 'controllers' | 'combined' | 'racks' | 'replicaRacks' | 'partitions' | 'replicas'
  >
  readonly settings: GivenSettings
  readonly topicSettings: GivenSettings
  /** Sentences about what could not be read, and about what was assumed. */
  readonly caveats: readonly string[]
  readonly gaps: readonly Gap[]
  /** The names among `settings` that are not from a broker's own file. */
  readonly onAllNodes: readonly string[]
}

/** Whether it matters if the controllers, or the log of transactions, cannot be read. */
interface Needs {
  readonly controllers: boolean
  readonly transactions: boolean
}

type Topic = MetadataResponse['topics'][number]
type Config = { readonly value: string; readonly source: number }
type Configs = ReadonlyMap<string, Config>

/** Kafka's `ConfigSource`. */
const SOURCE = { topic: 1, broker: 2, cluster: 3, file: 4, default: 5 } as const
/** The reach of what the setup does not need. */
const OF_NOTHING = { questions: [] }
/** The metadata and the quorum show these for the whole cluster. */
const OF_SHAPE = ['broker.rack', 'process.roles', 'controller.quorum.voters']
/** The simulated log of a group's offsets takes these from the brokers. */
const OF_OFFSETS = ['min.insync.replicas', 'unclean.leader.election.enable']

/** @throws {CommandError} if the cluster cannot be reached, or does not show the topic */
export function readRunningSetup(
  options: BootstrapOptions,
  name: string,
  needs: Needs = { controllers: true, transactions: true },
): Promise<RunningSetup> {
  return withClient(options, async (client) => {
    const services = Client.openServices(client)
    try {
      return await new ClusterReader(services, needs).read(name)
    } finally {
      services.connections.close()
    }
  })
}

class ClusterReader {
  readonly #services: Services
  readonly #needs: Needs
  readonly #caveats: string[] = []
  readonly #gaps: Gap[] = []
  readonly #onAllNodes = new Set<string>()
  readonly #settings = new Map<string, string>()
  readonly #topicSettings = new Map<string, string>()

  constructor(services: Services, needs: Needs) {
    this.#services = services
    this.#needs = needs
  }

  async read(name: string): Promise<RunningSetup> {
    const topics = [...new Set([name, OFFSETS_TOPIC, TRANSACTIONS_TOPIC])].map((each) => ({ name: each }))
    // An older version would create the topics that are missing.
    const metadata = await this.#ask(apis.metadata, (version) => ({
      topics: version < 4 ? null : topics,
      allowAutoTopicCreation: false,
    }))
    if (metadata instanceof Error) throw metadata
    this.#services.metadata.learn(metadata)
    const named = (wanted: string) => metadata.topics.find((topic) => topic.name === wanted)
    const topic = named(name)
    if (!isShown(topic)) {
      const next =
        topic?.errorCode === errorCode.TOPIC_AUTHORIZATION_FAILED
          ? 'allow this user to describe it'
          : '"samsa topics" lists the names'
      throw operatingFailure(printable(`the cluster does not show the topic ${name} (${whyHidden(topic)}); ${next}`))
    }
    await this.#readBrokers(topic, metadata)
    await this.#readFeatures()
    await this.#readTopic(name)
    await this.#readOffsetsTopic(named(OFFSETS_TOPIC))
    await this.#readTransactionsTopic(named(TRANSACTIONS_TOPIC))
    const shape = { ...this.#placementOf(topic, metadata), ...(await this.#readQuorum(metadata)) }
    const given = (values: ReadonlyMap<string, string>): GivenSettings =>
      Object.fromEntries([...values].map(([key, value]) => [key, { value, at: 'the running cluster' }]))
    return {
      shape,
      settings: given(this.#settings),
      topicSettings: given(this.#topicSettings),
      caveats: this.#caveats,
      gaps: this.#gaps,
      onAllNodes: [...this.#onAllNodes],
    }
  }

  /** The weakest partition stands for the topic. */
  #placementOf({ partitions }: Topic, { brokers }: MetadataResponse): RunningSetup['shape'] {
    const rackOf = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]))
    const racks = new Set(brokers.flatMap(({ rack }) => rack ?? [])).size
    const counts = partitions.map(({ replicaNodes }) => replicaNodes.length)
    const replicas = least(counts)
    const absent = new Set(partitions.flatMap(({ replicaNodes }) => replicaNodes.filter((id) => !rackOf.has(id))))
    const spreads = partitions.map(({ replicaNodes }) => new Set(replicaNodes.map((id) => rackOf.get(id))).size)
    if (counts.some((count) => count > replicas))
      this.#caveats.push('The partitions have different numbers of replicas. The lowest is used.')
    if (absent.size > 0 || partitions.some(({ isrNodes, replicaNodes }) => isrNodes.length < replicaNodes.length))
      this.#lack(
        'Some replicas are out of sync now, so it takes less than the answers say. They begin with a healthy cluster.',
      )
    const hasRacks = racks > 1
    return {
      brokers: brokers.length + absent.size,
      partitions: partitions.length,
      replicas,
      ...(hasRacks && { racks, replicaRacks: Math.min(racks, least(spreads)) }),
    }
  }

  /** The leader of the first partition stands for the brokers of the topic. */
  async #readBrokers({ partitions }: Topic, { brokers }: MetadataResponse): Promise<void> {
    const hosts = new Set([partitions[0]!.leaderId, ...partitions.flatMap(({ replicaNodes }) => replicaNodes)])
    const online = [...hosts].filter((id) => brokers.some(({ nodeId }) => nodeId === id))
    const [first = brokers[0]!.nodeId, ...others] = online
    const configs = await this.#configsOf('broker', String(first))
    for (const [name, config] of configs) {
      const isKafkas = (brokerSetting(name) ?? unservedSetting(name)) !== undefined
      // The default of an older Kafka counts as changed.
      const isSet = isKafkas && config.source !== SOURCE.default && !OF_SHAPE.includes(name)
      if ((isRead(name) || isSet) && !isBrokerDefault(name, config.value)) this.#take(name, config)
    }
    if (configs.get('process.roles')?.value === 'broker') this.#settings.set('process.roles', 'broker')
    if (configs.get('zookeeper.connect')?.value) this.#take('zookeeper.connect', configs.get('zookeeper.connect')!)
    for (const id of configs.size === 0 ? [] : others) {
      const theirs = await this.#configsOf('broker', String(id))
      const differing = [...theirs].filter(([name, { value }]) => isRead(name) && configs.get(name)?.value !== value)
      if (differing.length === 0) continue
      const names = differing.map(([name]) => name).join(', ')
      this.#lack(`Not modelled: broker ${id} differs from broker ${first} in ${names}.`)
    }
  }

  async #readFeatures(): Promise<void> {
    const versions = await this.#ask(apis.apiVersions, () => ({
      clientSoftwareName: 'samsa',
      clientSoftwareVersion: '1',
    }))
    if (versions instanceof Error) throw versions
    const level = versions.finalizedFeatures.find(({ name }) => name === ELR_FEATURE)?.maxVersionLevel ?? 0
    if (level === 0) this.#settings.set(ELR_FEATURE, '0')
  }

  /** An inherited value counts as the brokers', so that `--set` changes it. */
  async #readTopic(name: string): Promise<void> {
    for (const [key, config] of await this.#configsOf('topic', name)) {
      const synonym = topicSetting(key)?.synonym
      if (config.source !== SOURCE.topic) {
        if (synonym === undefined || !isRead(synonym)) continue
        if (OF_OFFSETS.includes(key) || !isBrokerDefault(synonym, config.value)) this.#take(synonym, config)
      } else if (isTopicSetting(key)) this.#topicSettings.set(key, config.value)
      else this.#lack(`Not modelled: ${key} of the topic (Kafka has no such setting).`)
    }
  }

  #take(name: string, { value, source }: Config): void {
    this.#settings.set(name, value)
    if (source === SOURCE.file || source === SOURCE.broker) this.#onAllNodes.delete(name)
    else this.#onAllNodes.add(name)
  }

  /** A topic that exists keeps its replicas, whatever the brokers' settings say now. */
  async #readOffsetsTopic(topic: Topic | undefined): Promise<void> {
    if (!this.#takeFactor(topic, OFFSETS_TOPIC, 'offsets.topic.replication.factor', OF_GROUP)) return
    for (const [key, config] of await this.#configsOf('topic', OFFSETS_TOPIC, OF_GROUP)) {
      if (config.source !== SOURCE.topic || !OF_OFFSETS.includes(key)) continue
      const inherited = this.#settings.get(key)
      if (!this.#topicSettings.has(key) && inherited !== undefined) this.#topicSettings.set(key, inherited)
      this.#take(key, config)
    }
  }

  async #readTransactionsTopic(topic: Topic | undefined): Promise<void> {
    const reach = this.#needs.transactions ? {} : OF_NOTHING
    if (!this.#takeFactor(topic, TRANSACTIONS_TOPIC, 'transaction.state.log.replication.factor', reach)) return
    const minInSync = (await this.#configsOf('topic', TRANSACTIONS_TOPIC, reach)).get('min.insync.replicas')
    if (minInSync !== undefined) this.#settings.set('transaction.state.log.min.isr', minInSync.value)
  }

  /** Returns whether the internal topic is shown. */
  #takeFactor(topic: Topic | undefined, name: string, setting: string, reach: Reach): boolean {
    if (isShown(topic))
      this.#settings.set(setting, String(least(topic.partitions.map(({ replicaNodes }) => replicaNodes.length))))
    else if (topic !== undefined && topic.errorCode !== errorCode.UNKNOWN_TOPIC_OR_PARTITION)
      this.#lack(`Not read: the replicas of ${name} (${whyHidden(topic)}). ${setting} is used instead.`, reach)
    return isShown(topic)
  }

  /** Notes what is not known, or not modelled. */
  #lack(sentence: string, reach?: Reach): void {
    this.#caveats.push(sentence)
    if (reach !== OF_NOTHING) this.#gaps.push(gap(sentence, reach))
  }

  async #readQuorum({ brokers }: MetadataResponse): Promise<RunningSetup['shape']> {
    const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }]
    const response = await this.#ask(apis.describeQuorum, () => ({ topics }))
    const voters = response instanceof Error ? [] : (response.topics[0]?.partitions[0]?.currentVoters ?? [])
    const isBroker = ({ replicaId }: (typeof voters)[number]) => brokers.some(({ nodeId }) => nodeId === replicaId)
    if (voters.length > 0) return { controllers: voters.length, combined: voters.some(isBroker) }
    const why = response instanceof Error ? response.message : errorName(response.errorCode)
    const sentence = `Not read: the controllers (${why}). Give --controllers, and --combined if they run on brokers.`
    this.#lack(sentence, this.#needs.controllers ? { level: 'routine' } : OF_NOTHING)
    return {}
  }

  /** Empty if they cannot be read. Passwords have no value, and are left out. */
  async #configsOf(kind: 'broker' | 'topic', resourceName: string, reach?: Reach): Promise<Configs> {
    const resources = [{ resourceType: CONFIG_RESOURCE[kind], resourceName, configurationKeys: null }]
    const response = await this.#ask(
      apis.describeConfigs,
      () => ({ resources }),
      kind === 'broker' ? Number(resourceName) : undefined,
    )
    const result = response instanceof Error ? undefined : response.results[0]
    if (result?.errorCode === errorCode.NONE) {
      const shown = result.configs.filter(({ value, isSensitive }) => value !== null && !isSensitive)
      return new Map(shown.map(({ name, value, configSource }) => [name, { value: value!, source: configSource }]))
    }
    const why =
      response instanceof Error ? response.message : errorName(result?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR)
    this.#lack(
      `Not read: the settings of ${kind} ${resourceName} (${why}). Defaults are used; allow this user DescribeConfigs on it.`,
      reach,
    )
    return new Map()
  }

  #ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: (version: number) => Encodable<Request>,
    node?: number,
  ): Promise<Decoded<Response> | Error> {
    const call = { api, body, isFinal: () => true, ...(node !== undefined && { pickNode: () => node }) }
    return new Promise((resolve) =>
      callApi(this.#services, call, (failure, response) => resolve(response ?? failed(failure!))),
    )
  }
}

function isShown(topic: Topic | undefined): topic is Topic & { readonly errorCode: typeof errorCode.NONE } {
  return topic?.errorCode === errorCode.NONE && topic.partitions.length > 0
}

function whyHidden(topic: Topic | undefined): string {
  return errorName(topic?.errorCode ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION)
}

function least(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => Math.min(a, b))
}
