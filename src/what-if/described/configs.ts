/** Sorts what DescribeConfigs answers, or `kafka-configs` prints of it, into a description. It leaves out the defaults. */

import { brokerSetting } from '../../broker/config/broker-settings.ts'
import { topicSetting } from '../../broker/config/topic-settings.ts'
import { unservedSetting } from '../../broker/config/unserved-settings.ts'
import { gap } from '../gap.ts'
import { isRead } from '../settings/cluster-settings.ts'
import { isBrokerDefault, isTopicSetting } from '../settings/other-settings.ts'
import { isKafkaVersion, olderDefaults } from '../settings/versions.ts'
import { rolesIn, type Settings, type Sourced } from './description.ts'

/** Kafka's `ConfigSource`. */
export const SOURCE = { topic: 1, broker: 2, cluster: 3, file: 4, default: 5 } as const

/** A value in effect. Passwords have none, and are left out. */
export interface Config extends Sourced {
  readonly source: number
}

export type Configs = ReadonlyMap<string, Config>

/** They shape the cluster, or show that it has ZooKeeper. */
const OF_SHAPE = ['broker.rack', 'process.roles', 'controller.quorum.voters', 'zookeeper.connect']

/** `ofCluster` are the dynamic defaults of all brokers. */
export function brokerIn(configs: Configs) {
  const kept = [...configs].filter(([name, { value, source }]) => {
    if (OF_SHAPE.includes(name)) return value !== ''
    const isKafkas = (brokerSetting(name) ?? unservedSetting(name)) !== undefined
    // A dynamic value wins over a file that is given too, even if it is the default.
    if (isRead(name) && (source === SOURCE.broker || source === SOURCE.cluster)) return true
    return (isRead(name) || (isKafkas && source !== SOURCE.default)) && !isDefaultEverywhere(name, value)
  })
  const from = (...sources: readonly number[]) => settingsOf(kept.filter(([, { source }]) => sources.includes(source)))
  const settings = from(SOURCE.file, SOURCE.default)
  const protocol = configs.get('inter.broker.protocol.version')
  // Its default is the broker's own version. With KRaft, another value has no effect.
  const isTelling = protocol?.source === SOURCE.default || settings['process.roles'] === undefined
  const release = /^\d+\.\d+/.exec(protocol?.value ?? '')?.[0]
  return {
    node: { roles: rolesIn(settings), rack: settings['broker.rack']?.value, settings, dynamic: from(SOURCE.broker) },
    ofCluster: from(SOURCE.cluster),
    version: isTelling && isKafkaVersion(release) ? { value: release, at: protocol!.at } : undefined,
  }
}

/** An inherited value counts as the brokers', so that `--set` changes it. */
export function topicIn(configs: Configs) {
  const own = [...configs].filter(([, { source }]) => source === SOURCE.topic)
  const inherited = [...configs].flatMap(([name, config]) => {
    const synonym = config.source === SOURCE.topic ? undefined : topicSetting(name)?.synonym
    const isKept = synonym !== undefined && isRead(synonym) && !isDefaultEverywhere(synonym, config.value)
    return isKept ? [[synonym, config] as const] : []
  })
  return {
    topic: {
      settings: settingsOf(own.filter(([name]) => isTopicSetting(name))),
      inherited: settingsOf(inherited.filter(([, { source }]) => source !== SOURCE.cluster)),
      unknowns: own.flatMap(([name]) =>
        isTopicSetting(name) ? [] : gap(`Not modelled: ${name} of the topic (Kafka has no such setting).`),
      ),
    },
    ofCluster: settingsOf(inherited.filter(([, { source }]) => source === SOURCE.cluster)),
  }
}

/** Whether it is the default of Kafka 4.4, and the version cannot replace it with another. */
function isDefaultEverywhere(name: string, value: string): boolean {
  return isBrokerDefault(name, value) && !Object.hasOwn(olderDefaults('0.0'), name)
}

function settingsOf(configs: readonly (readonly [string, Config])[]): Settings {
  return Object.fromEntries(
    configs.map(([name, { value, at, source }]) => [name, { value, at, isDefault: source === SOURCE.default }]),
  )
}
