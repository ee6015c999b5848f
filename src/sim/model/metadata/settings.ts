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
import { RESOURCE_BROKER, RESOURCE_TOPIC } from './cluster-state.ts'

/** The dynamic settings of one resource for images that end at `endOffset` or later. */
interface Version {
  readonly endOffset: number
  readonly values: Map<string, string>
}

/** A resolved value for images that end at `endOffset` or later. */
interface Since {
  readonly endOffset: number
}

interface ConfigSince extends Since {
  /** The configuration of a topic's logs, as a list of one. Most queries return this list. */
  readonly configs: readonly [LogConfig]
}

interface ValueSince extends Since {
  readonly text: string
  readonly number: number
}

/** What has been resolved for one node. It is kept until a record changes it, because invariants ask for it after most events. */
interface Resolved {
  readonly byTopic: Map<Uuid | undefined, readonly ConfigSince[]>
  readonly bySetting: Map<BrokerSettingName, readonly ValueSince[]>
}

export class Settings {
  readonly #static: ReadonlyMap<number, BrokerSettings>
  /** By topic id, or `broker/` and a node id. The cluster's defaults have no node id. */
  readonly #versions = new Map<string, Version[]>()
  readonly #topicIds = new Map<string, Uuid>()
  readonly #logConfigs = new Map<string, LogConfig>()
  readonly #resolved = new Map<number, Resolved>()

  constructor(nodes: readonly { readonly id: number; readonly settings: Readonly<Record<string, string>> }[]) {
    this.#static = new Map(nodes.map(({ id, settings }) => [id, new BrokerSettings(settings)]))
  }

  /** A broker setting, for a node whose image ends at the offset. */
  brokerValue(node: number, name: BrokerSettingName, offset: number): string {
    return validAt(this.#valueHistory(node, name), offset).text
  }

  /** Like `brokerValue`, for a numeric setting. */
  brokerNumber(node: number, name: BrokerSettingName, offset: number): number {
    return validAt(this.#valueHistory(node, name), offset).number
  }

  /** Every configuration that a topic's logs had at a node while its image grew from one offset to the other. */
  logConfigs(node: number, topicId: Uuid | undefined, fromOffset: number, toOffset: number): readonly LogConfig[] {
    const history = this.#configHistory(node, topicId)
    const first = validAt(history, fromOffset)
    if (first === history[history.length - 1]) return first.configs
    const all = [first.configs[0]]
    for (const { endOffset, configs } of history) {
      if (endOffset > fromOffset && endOffset <= toOffset && configs[0] !== all.at(-1)) all.push(configs[0])
    }
    return all
  }

  /** Applies the records that take effect with the batch that ends at `endOffset`. */
  apply(records: readonly MetadataRecord[], endOffset: number): void {
    for (const record of records) {
      if (record.type === 'TopicRecord') {
        this.#forgetTopic(record.topicId)
        this.#topicIds.set(record.name, record.topicId)
        this.#versions.set(record.topicId, [{ endOffset, values: new Map() }])
      }
      if (
        record.type !== 'ConfigRecord' ||
        (record.resourceType !== RESOURCE_TOPIC && record.resourceType !== RESOURCE_BROKER)
      )
        continue
      const { resourceType, resourceName, name, value } = record
      const resource =
        resourceType === RESOURCE_TOPIC ? (this.#topicIds.get(resourceName) ?? '?') : `broker/${resourceName}`
      if (resourceType === RESOURCE_TOPIC) this.#forgetTopic(resource as Uuid)
      else this.#resolved.clear()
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

  #forgetTopic(topicId: Uuid): void {
    for (const { byTopic } of this.#resolved.values()) byTopic.delete(topicId)
  }

  #resolvedAt(node: number): Resolved {
    let resolved = this.#resolved.get(node)
    if (resolved === undefined) {
      resolved = { byTopic: new Map(), bySetting: new Map() }
      this.#resolved.set(node, resolved)
    }
    return resolved
  }

  /** The values of a broker setting at a node, oldest first. */
  #valueHistory(node: number, name: BrokerSettingName): readonly ValueSince[] {
    const { bySetting } = this.#resolvedAt(node)
    const known = bySetting.get(name)
    if (known !== undefined) return known
    const history = [-1, ...this.#changes(node, undefined)].map((endOffset) => {
      const dynamic = this.#at(`broker/${node}`, endOffset)?.get(name) ?? this.#at('broker/', endOffset)?.get(name)
      const text = dynamic ?? String(this.#static.get(node)!.valueAtStart(name))
      return { endOffset, text, number: Number(text) }
    })
    bySetting.set(name, history)
    return history
  }

  /** The configurations of a topic's logs at a node, oldest first, beginning with the topic's creation. */
  #configHistory(node: number, topicId: Uuid | undefined): readonly ConfigSince[] {
    const { byTopic } = this.#resolvedAt(node)
    const known = byTopic.get(topicId)
    if (known !== undefined) return known
    const created = this.#versions.get(topicId ?? '')?.[0]?.endOffset ?? 0
    const changes = this.#changes(node, topicId).filter((change) => change > created)
    const history = [created, ...changes].map((endOffset): ConfigSince => {
      const key = `${node}/${topicId}/${endOffset}`
      const config = this.#logConfigs.get(key) ?? this.#resolve(node, topicId, endOffset)
      this.#logConfigs.set(key, config)
      return { endOffset, configs: [config] }
    })
    byTopic.set(topicId, history)
    return history
  }

  /** The ascending offsets at which the dynamic settings of the topic, the broker or the cluster changed. */
  #changes(node: number, topicId: Uuid | undefined): readonly number[] {
    const resources = [topicId ?? '', `broker/${node}`, 'broker/']
    const versions = resources.flatMap((resource) => this.#versions.get(resource) ?? [])
    return versions.map(({ endOffset }) => endOffset).sort((left, right) => left - right)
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
    // The copy has a fixed shape, which makes reading its fields faster.
    return { ...config } as unknown as LogConfig
  }
}

/** The last entry at or below the offset, or else the first. */
function validAt<Entry extends Since>(history: readonly Entry[], offset: number): Entry {
  let at = history.length - 1
  while (at > 0 && history[at]!.endOffset > offset) at--
  return history[at]!
}

/** Whether a log's `cleanup.policy` includes this policy. */
export function hasPolicy({ cleanupPolicy }: LogConfig, policy: 'delete' | 'compact'): boolean {
  return cleanupPolicy.includes(policy)
}
