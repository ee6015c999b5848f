/**
 * The settings of topics and brokers at each offset of the committed metadata. A topic's override precedes a broker's dynamic
 * setting, the cluster's dynamic default, the static setting and the default, in this order (KIP-226).
 *
 * Only the tables of names and defaults are the broker's. Topics are identified by id.
 */

import type { BrokerSettingName } from '../../../broker/config/broker-setting-table.ts'
import { BrokerSettings } from '../../../broker/config/broker-settings.ts'
import { type LogConfig, topicSettings } from '../../../broker/config/topic-settings.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'

/** Kafka's `ConfigResource.Type`. */
const TOPIC = 2
const BROKER = 4

/** The dynamic settings of one resource for images that end at `endOffset` or later. */
interface Version {
  readonly endOffset: number
  readonly values: Map<string, string>
}

/** The configuration of a topic's logs at one node, for images that end at `endOffset` or later. */
interface ConfigSince {
  readonly endOffset: number
  readonly config: LogConfig
}

export class Settings {
  readonly #static: ReadonlyMap<number, BrokerSettings>
  /** By topic id, or `broker/` and a node id. The cluster's defaults have no node id. */
  readonly #versions = new Map<string, Version[]>()
  readonly #topicIds = new Map<string, Uuid>()
  readonly #logConfigs = new Map<string, LogConfig>()
  /** The results of `#history` since the last change, by node and topic. Invariants ask for them after most events. */
  readonly #histories = new Map<number, Map<Uuid | undefined, readonly ConfigSince[]>>()

  constructor(nodes: readonly { readonly id: number; readonly settings: Readonly<Record<string, string>> }[]) {
    this.#static = new Map(nodes.map(({ id, settings }) => [id, new BrokerSettings(settings)]))
  }

  /** A broker setting, for a node whose image ends at the offset. */
  brokerValue(node: number, name: BrokerSettingName, offset: number): string {
    const dynamic = this.#at(`broker/${node}`, offset)?.get(name) ?? this.#at('broker/', offset)?.get(name)
    return dynamic ?? String(this.#static.get(node)!.valueAtStart(name))
  }

  /** The configuration of a topic's logs at a node whose image ends at the offset. Equal versions give the same object. */
  logConfig(node: number, topicId: Uuid | undefined, offset: number): LogConfig {
    const history = this.#history(node, topicId)
    return (history.findLast(({ endOffset }) => endOffset <= offset) ?? history[0]!).config
  }

  /** Every configuration that a topic's logs had at a node while its image grew from one offset to the other. */
  logConfigs(node: number, topicId: Uuid | undefined, fromOffset: number, toOffset: number): readonly LogConfig[] {
    const configs = [this.logConfig(node, topicId, fromOffset)]
    for (const { endOffset, config } of this.#history(node, topicId)) {
      if (endOffset > fromOffset && endOffset <= toOffset && config !== configs.at(-1)) configs.push(config)
    }
    return configs
  }

  /** Applies the records that take effect with the batch that ends at `endOffset`. */
  apply(records: readonly MetadataRecord[], endOffset: number): void {
    for (const record of records) {
      if (record.type === 'TopicRecord' || record.type === 'ConfigRecord') this.#histories.clear()
      if (record.type === 'TopicRecord') {
        this.#topicIds.set(record.name, record.topicId)
        this.#versions.set(record.topicId, [{ endOffset, values: new Map() }])
      }
      if (record.type !== 'ConfigRecord' || (record.resourceType !== TOPIC && record.resourceType !== BROKER)) continue
      const { resourceType, resourceName, name, value } = record
      const resource = resourceType === TOPIC ? (this.#topicIds.get(resourceName) ?? '?') : `broker/${resourceName}`
      const versions = this.#versions.get(resource) ?? []
      this.#versions.set(resource, versions)
      if (versions.at(-1)?.endOffset !== endOffset)
        versions.push({ endOffset, values: new Map(versions.at(-1)?.values) })
      if (value === null) versions.at(-1)!.values.delete(name)
      else versions.at(-1)!.values.set(name, value)
    }
  }

  #at(resource: string, offset: number): ReadonlyMap<string, string> | undefined {
    return this.#versions.get(resource)?.findLast(({ endOffset }) => endOffset <= offset)?.values
  }

  /** The configurations of a topic's logs at a node, oldest first, beginning with the topic's creation. */
  #history(node: number, topicId: Uuid | undefined): readonly ConfigSince[] {
    const known = this.#histories.get(node)?.get(topicId)
    if (known !== undefined) return known
    const created = this.#versions.get(topicId ?? '')?.[0]?.endOffset ?? 0
    const changes = this.#changes(node, topicId).filter((change) => change > created)
    const history = [created, ...changes.sort((left, right) => left - right)].map((endOffset) => {
      const key = `${node}/${topicId}/${endOffset}`
      const config = this.#logConfigs.get(key) ?? this.#resolve(node, topicId, endOffset)
      this.#logConfigs.set(key, config)
      return { endOffset, config }
    })
    this.#histories.set(node, (this.#histories.get(node) ?? new Map()).set(topicId, history))
    return history
  }

  #changes(node: number, topicId: Uuid | undefined): readonly number[] {
    const resources = [topicId ?? '', `broker/${node}`, 'broker/']
    return resources.flatMap((resource) => this.#versions.get(resource) ?? []).map(({ endOffset }) => endOffset)
  }

  #resolve(node: number, topicId: Uuid | undefined, offset: number): LogConfig {
    const overrides = this.#at(topicId ?? '', offset)
    const config: Record<string, string | number> = {}
    for (const { name, field, synonym, type, default: fallback, isHiddenUnlessSet } of topicSettings()) {
      const override = overrides?.get(name)
      if (field === undefined || (isHiddenUnlessSet === true && override === undefined)) continue
      const text = override ?? (synonym === undefined ? String(fallback) : this.brokerValue(node, synonym, offset))
      const isText = type === 'string' || type === 'list'
      config[field] = isText ? text.replaceAll(' ', '') : Math.min(Number(text), Number.MAX_SAFE_INTEGER)
    }
    return config as unknown as LogConfig
  }
}

/** Whether a log's `cleanup.policy` includes this policy. */
export function hasPolicy({ cleanupPolicy }: LogConfig, policy: 'delete' | 'compact'): boolean {
  return cleanupPolicy.includes(policy)
}
