/**
 * The settings of topics and brokers at each offset of the committed metadata. A topic's override precedes a broker's dynamic
 * setting, the cluster's dynamic default, the static setting and the default, in this order (KIP-226).
 *
 * Only the tables of names and defaults are the broker's. Topics are identified by id.
 */

import type { BrokerSettingName } from '../../../broker/config/broker-setting-table.ts'
import { BrokerSettings } from '../../../broker/config/broker-settings.ts'
import { type LogConfig, topicSettings } from '../../../broker/config/topic-settings.ts'
import { CONFIG_RESOURCE, SHARE_STATE_TOPIC } from '../../../protocol/constants.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { DefaultMap } from '../default-map.ts'

/** A value for images that end at `endOffset` or later. */
interface Since<Value> {
  readonly endOffset: number
  readonly value: Value
}

export class Settings {
  readonly #static: ReadonlyMap<number, BrokerSettings>
  /** The dynamic settings by topic id, or by `broker/` and a node id. The cluster's defaults have no node id. */
  readonly #versions = new DefaultMap<string, Since<Map<string, string>>[]>(() => [])
  readonly #topicIds = new Map<string, Uuid>()
  /** A configuration stays the same object when its history is resolved again. */
  readonly #logConfigs = new Map<string, LogConfig>()
  /** What has been resolved for each node. It is kept until a record changes it, because invariants ask for it after most events. */
  readonly #resolved = new DefaultMap((node: number) => ({
    byTopic: new DefaultMap((topicId: Uuid | undefined) => this.#configHistory(node, topicId)),
    bySetting: new DefaultMap((name: BrokerSettingName) => this.#valueHistory(node, name)),
  }))

  constructor(nodes: readonly { readonly id: number; readonly settings: Readonly<Record<string, string>> }[]) {
    this.#static = new Map(nodes.map(({ id, settings }) => [id, new BrokerSettings(settings)]))
  }

  /** A broker setting, for a node whose image ends at the offset. */
  brokerValue(node: number, name: BrokerSettingName, offset: number): string {
    return validAt(this.#resolved.of(node).bySetting.of(name), offset).text
  }

  /** Like `brokerValue`, for a numeric setting. */
  brokerNumber(node: number, name: BrokerSettingName, offset: number): number {
    return validAt(this.#resolved.of(node).bySetting.of(name), offset).number
  }

  /** Whether a broker setting has a dynamic or a static value. */
  isSet(node: number, name: BrokerSettingName, offset: number): boolean {
    const isDynamic = [`broker/${node}`, 'broker/'].some((resource) => this.#at(resource, offset)?.has(name))
    return isDynamic || this.#static.get(node)!.isSet(name)
  }

  /** Every configuration that a topic's logs had at a node while its image grew from one offset to the other. */
  logConfigs(node: number, topicId: Uuid | undefined, fromOffset: number, toOffset: number): readonly LogConfig[] {
    const history = this.#resolved.of(node).byTopic.of(topicId)
    const first = validAt(history, fromOffset)
    if (first === history[history.length - 1]!.value) return first
    const all = [first[0]]
    for (const { endOffset, value } of history) {
      if (endOffset > fromOffset && endOffset <= toOffset && value[0] !== all.at(-1)) all.push(value[0])
    }
    return all
  }

  /** Applies the records that take effect with the batch that ends at `endOffset`. */
  apply(records: readonly MetadataRecord[], endOffset: number): void {
    for (const record of records) {
      if (record.type === 'TopicRecord') {
        this.#topicIds.set(record.name, record.topicId)
        this.#newVersion(record.topicId, endOffset)
      }
      if (record.type !== 'ConfigRecord') continue
      const { resourceType: type, resourceName, name, value } = record
      if (type !== CONFIG_RESOURCE.topic && type !== CONFIG_RESOURCE.broker) continue
      const resource =
        type === CONFIG_RESOURCE.topic ? (this.#topicIds.get(resourceName) ?? '?') : `broker/${resourceName}`
      const values = this.#newVersion(resource, endOffset)
      if (value === null) values.delete(name)
      else values.set(name, value)
    }
  }

  /** Returns the settings of a resource from this offset on, for the caller to change. */
  #newVersion(resource: string, endOffset: number): Map<string, string> {
    if (resource.startsWith('broker/')) this.#resolved.clear()
    for (const { byTopic } of this.#resolved.values()) byTopic.delete(resource as Uuid)
    const versions = this.#versions.of(resource)
    if (versions.at(-1)?.endOffset !== endOffset) versions.push({ endOffset, value: new Map(versions.at(-1)?.value) })
    return versions.at(-1)!.value
  }

  #at(resource: string, offset: number): ReadonlyMap<string, string> | undefined {
    return this.#versions.of(resource).findLast(({ endOffset }) => endOffset <= offset)?.value
  }

  /** The values of a broker setting at a node, oldest first. */
  #valueHistory(node: number, name: BrokerSettingName): readonly Since<{ text: string; number: number }>[] {
    return [-1, ...this.#changes(node, undefined)].map((endOffset) => {
      const dynamic = this.#at(`broker/${node}`, endOffset)?.get(name) ?? this.#at('broker/', endOffset)?.get(name)
      const text = dynamic ?? String(this.#static.get(node)!.valueAtStart(name))
      return { endOffset, value: { text, number: Number(text) } }
    })
  }

  /** The configurations of a topic's logs at a node since its creation. Each is a list of one, which most queries return. */
  #configHistory(node: number, topicId: Uuid | undefined): readonly Since<readonly [LogConfig]>[] {
    const created = this.#versions.of(topicId ?? '')[0]?.endOffset ?? 0
    return [created, ...this.#changes(node, topicId).filter((change) => change > created)].map((endOffset) => {
      const key = `${node}/${topicId}/${endOffset}`
      if (!this.#logConfigs.has(key)) this.#logConfigs.set(key, this.#resolve(node, topicId, endOffset))
      return { endOffset, value: [this.#logConfigs.get(key)!] }
    })
  }

  /** The ascending offsets at which the dynamic settings of the topic, the broker or the cluster changed. */
  #changes(node: number, topicId: Uuid | undefined): readonly number[] {
    const versions = [topicId ?? '', `broker/${node}`, 'broker/'].flatMap((resource) => this.#versions.of(resource))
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
    const storesShareStates = topicId !== undefined && topicId === this.#topicIds.get(SHARE_STATE_TOPIC)
    if (storesShareStates && !overrides?.has('retention.bytes')) config['retentionBytes'] = -1
    // The copy has a fixed shape, which makes reading its fields faster.
    return { ...config } as unknown as LogConfig
  }
}

/** The last entry at or below the offset, or else the first. */
function validAt<Value>(history: readonly Since<Value>[], offset: number): Value {
  let at = history.length - 1
  while (at > 0 && history[at]!.endOffset > offset) at--
  return history[at]!.value
}

/** Whether a log's `cleanup.policy` includes this policy. */
export function hasPolicy({ cleanupPolicy }: LogConfig, policy: 'delete' | 'compact'): boolean {
  return cleanupPolicy.includes(policy)
}
