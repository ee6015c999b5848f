/**
 * Finds the settings that a run changed, so that a campaign can list those that it never tested. A setting is changed if a
 * node starts with a value other than its default, or if the committed metadata gives it such a value.
 */

import { brokerSettings } from '../../broker/config/broker-setting-table.ts'
import { brokerSetting } from '../../broker/config/broker-settings.ts'
import { groupResourceSettings } from '../../broker/config/group-resource-settings.ts'
import { parseSetting, type Setting } from '../../broker/config/setting.ts'
import { topicSettings } from '../../broker/config/topic-settings.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { ModelState } from '../model/model.ts'
import type { Plan } from '../plan/plan.ts'
import { settingsOf } from '../plan/topology.ts'

export type SettingScope = 'broker' | 'topic' | 'group'

/** All settings that have an effect. */
export const settingsByScope: Readonly<Record<SettingScope, readonly Setting[]>> = {
  broker: Object.keys(brokerSettings).map((name) => brokerSetting(name)!),
  topic: topicSettings(),
  group: groupResourceSettings(),
}

const scopeOfResource: Readonly<Record<number, SettingScope>> = {
  [CONFIG_RESOURCE.broker]: 'broker',
  [CONFIG_RESOURCE.topic]: 'topic',
  [CONFIG_RESOURCE.group]: 'group',
}

/** The name under which `coverage` counts the changes of a setting. */
export function settingCounter(scope: SettingScope, name: string): string {
  return `${scope} setting ${name}`
}

/** Calls `count` with a setting's counter each time that the cluster changes the setting. */
export function countChangedSettings(plan: Plan, model: ModelState, count: (counter: string) => void): void {
  const countIfChanged = (scope: SettingScope | undefined, name: string, value: string | null): void => {
    if (scope !== undefined && value !== null && differsFromDefault(scope, name, value))
      count(settingCounter(scope, name))
  }
  for (const node of plan.nodes) {
    for (const [name, value] of Object.entries(settingsOf(plan, node))) countIfChanged('broker', name, value)
  }
  model.listen({
    MetadataBatchCommitted: ({ records }) => {
      for (const record of records) {
        if (record.type === 'ConfigRecord')
          countIfChanged(scopeOfResource[record.resourceType], record.name, record.value)
      }
    },
  })
}

function differsFromDefault(scope: SettingScope, name: string, text: string): boolean {
  const setting = settingsByScope[scope].find((each) => each.name === name)
  if (setting === undefined) return false
  const parsed = parseSetting(setting, text)
  return parsed.ok && parsed.value !== setting.default
}
