/**
 * Resolves the topic configs that the controller uses. The precedence is the topic's override, this node's dynamic
 * config, the cluster-wide default, then this node's static config. Uncommitted changes count. Source: Kafka's
 * `KafkaConfigSchema`.
 */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { assert } from '../../world/assert.ts'
import { parseSetting, type SettingValue } from '../config/setting.ts'
import { topicSetting } from '../config/topic-settings.ts'
import type { Decider } from './decider.ts'

/** The topic's effective `min.insync.replicas`. */
export function minInSyncOf(controller: Decider, topic: string): number {
  return Number(topicValue(controller, topic, 'min.insync.replicas'))
}

/** The topic's effective `unclean.leader.election.enable`. */
export function mayBeUnclean(controller: Decider, topic: string): boolean {
  return topicValue(controller, topic, 'unclean.leader.election.enable') === true
}

function topicValue({ state, options }: Decider, topic: string, name: string): SettingValue {
  const setting = topicSetting(name)
  assert(setting?.synonym !== undefined, 'every topic setting that the controller uses has a broker default')
  const texts = [
    state.configs(CONFIG_RESOURCE.topic, topic).get(name),
    state.configs(CONFIG_RESOURCE.broker, String(options.nodeId)).get(setting.synonym),
    state.configs(CONFIG_RESOURCE.broker, '').get(setting.synonym),
  ]
  for (const text of texts) {
    const parsed = text === undefined ? undefined : parseSetting(setting, text)
    if (parsed?.ok) return parsed.value
  }
  return options.settings.valueAtStart(setting.synonym)
}
