/** Every broker setting in one form, whether it is applied, an alias, without effect or refused. */

import { brokerSettings } from './broker-setting-table.ts'
import { generalName } from './per-listener.ts'
import { refusedSettings } from './refused-settings.ts'
import type { Setting, UnservedSettings } from './setting.ts'
import { settingAliases } from './setting-aliases.ts'
import { settingsWithoutEffect } from './settings-without-effect.ts'

export const settingCatalog: ReadonlyMap<string, Setting> = new Map(
  [
    ...Object.entries(brokerSettings).map(([name, setting]): Setting => ({ name, ...setting })),
    ...settingAliases,
    ...definitionsOf(settingsWithoutEffect, 'Has no effect'),
    ...definitionsOf(refusedSettings, 'Cannot be changed'),
  ].map((setting) => [setting.name, setting]),
)

/** The definition for a name with or without a listener's prefix. Undefined if Kafka has no such setting. */
export function catalogSetting(name: string): Setting | undefined {
  const setting = settingCatalog.get(generalName(name))
  return setting === undefined || setting.name === name ? setting : { ...setting, name }
}

/** Whether the value must not be shown. That of an unknown name may be a plugin's password, or a misspelt one. */
export function isSensitive(name: string): boolean {
  const setting = catalogSetting(name)
  return setting === undefined || setting.isSecret === true
}

function definitionsOf(groups: readonly UnservedSettings[], verdict: string): readonly Setting[] {
  return groups.flatMap(({ because, settings }) =>
    Object.entries(settings).map(([name, setting]) => ({
      ...setting,
      name,
      default: setting.default ?? '',
      isDefaultHidden: setting.default === null,
      doc: `${verdict}, because ${because}.`,
    })),
  )
}
