/** Which settings a script may change, what value each has at a moment, and how a change takes effect. */

import { brokerSettings } from '../../broker/config/broker-setting-table.ts'
import { brokerSetting } from '../../broker/config/broker-settings.ts'
import { listenerSettings } from '../../broker/config/listener-settings.ts'
import { parseAsked, type Setting, settingText } from '../../broker/config/setting.ts'
import { topicSetting, topicSettings } from '../../broker/config/topic-settings.ts'
import { updateMode } from '../../broker/config/update-modes.ts'
import { nearestName } from '../../world/nearest-name.ts'
import { type Bilingual, inBoth } from '../bilingual.ts'
import { appSettings } from '../scenes/app-settings.ts'
import { consumerSettings, producerSettings } from '../scenes/client-settings.ts'
import { CLUSTER, type Scene, type Settings, TOPIC } from '../scenes/scene.ts'
import { type Act, PARTITIONS_MAX } from './act.ts'

/** These settings identify nodes and their directories. The scene sets them, and a script cannot. */
const OF_TOPOLOGY = /^(internal\..*|node\.id|process\.roles|controller\.quorum\.voters|.*\.dirs?)$/

/** The settings of the cluster, the topic or a client. */
export function settingsFor(scene: Scene, target: string): readonly Setting[] {
  if (target === TOPIC) return topicSettings().filter(({ name }) => !OF_TOPOLOGY.test(name))
  const app = scene.apps?.find(({ name }) => name === target)
  if (app !== undefined) return appSettings[app.program]
  if (target !== CLUSTER) {
    return scene.producers.some(({ name }) => name === target) ? producerSettings : consumerSettings
  }
  return Object.keys(brokerSettings)
    .filter((name) => !OF_TOPOLOGY.test(name) && !Object.hasOwn(listenerSettings, name))
    .map((name) => ({ ...brokerSetting(name)!, ...(name.endsWith('num.partitions') ? { max: PARTITIONS_MAX } : {}) }))
}

/** Returns undefined if the target has this setting and the value is valid. */
export function settingProblem(scene: Scene, target: string, name: string, value: string): Bilingual | undefined {
  const known = new Map(settingsFor(scene, target).map((setting) => [setting.name, setting]))
  const setting = known.get(name)
  if (setting === undefined) {
    const nearest = nearestName(name, known.keys())
    return inBoth(
      `${target} has no setting ${name} that the lab can change.${nearest ? ` Did you mean ${nearest}?` : ''}`,
      `${target}에서 ${name} 설정은 바꿀 수 없습니다.${nearest ? ` ${nearest} 설정을 찾으시나요?` : ''}`,
    )
  }
  const parsed = parseAsked(setting, value)
  return parsed.ok ? undefined : inBoth(`${parsed.problem}.`, `잘못된 값입니다. ${parsed.problem}.`)
}

/** What the scene and these acts set for a target. */
export function settingsAfter(scene: Scene, acts: readonly Act[], target: string): Settings {
  const client = [...scene.producers, ...scene.consumers, ...(scene.apps ?? [])].find(({ name }) => name === target)
  const initial = target === CLUSTER ? scene.settings : target === TOPIC ? scene.topicSettings : client?.settings
  const changes = acts.flatMap((act) => (act.kind === 'set' && act.who === target ? [[act.name, act.value]] : []))
  return { ...initial, ...Object.fromEntries(changes) }
}

/** The value of a known setting after these acts. A topic inherits from the cluster. */
export function valueAfter(scene: Scene, acts: readonly Act[], target: string, name: string): string {
  const synonym = target === TOPIC ? topicSetting(name)?.synonym : undefined
  const set = settingsAfter(scene, acts, target)[name] ?? (synonym && settingsAfter(scene, acts, CLUSTER)[synonym])
  if (set !== undefined) return set
  const setting = settingsFor(scene, target).find((each) => each.name === name)!
  return settingText(setting, setting.default)
}

export type SettingEffect = 'from-start' | 'dynamic' | 'rolling-restart' | 'client-restart'

export function effectOf({ who, name, atMs }: { who: string; name: string; atMs: number }): SettingEffect {
  if (who === TOPIC || (who === CLUSTER && updateMode(name) === 'cluster-wide')) return 'dynamic'
  if (atMs === 0) return 'from-start'
  return who === CLUSTER ? 'rolling-restart' : 'client-restart'
}
