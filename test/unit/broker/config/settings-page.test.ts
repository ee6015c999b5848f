/** `docs/reference/settings.md` has the same tables as the broker. `npm run docs:update pages` regenerates them. */

import { expect, it } from 'vitest'
import { brokerSettings } from '../../../../src/broker/config/broker-setting-table.ts'
import { groupResourceSettings } from '../../../../src/broker/config/group-resource-settings.ts'
import { groupSettingsWithoutEffect } from '../../../../src/broker/config/group-settings-without-effect.ts'
import { refusedSettings } from '../../../../src/broker/config/refused-settings.ts'
import type { UnservedSettings } from '../../../../src/broker/config/setting.ts'
import { type Setting, settingText } from '../../../../src/broker/config/setting.ts'
import { settingAliases } from '../../../../src/broker/config/setting-aliases.ts'
import { settingCatalog } from '../../../../src/broker/config/setting-catalog.ts'
import { settingsWithoutEffect } from '../../../../src/broker/config/settings-without-effect.ts'
import { topicSettings } from '../../../../src/broker/config/topic-settings.ts'
import { topicSettingsWithoutEffect } from '../../../../src/broker/config/topic-settings-without-effect.ts'
import { updateMode } from '../../../../src/broker/config/update-modes.ts'
import { UP_DEFAULTS } from '../../../../src/cli/option-values.ts'
import { endpointOf } from '../../../../src/cluster/endpoint.ts'
import { expectParts, markdownTable } from '../../../support/page-parts.ts'

const code = (text: string): string => (text === '' ? '' : `\`${text}\``)

/** `samsa up` replaces Kafka's default listener with the address of its options. */
function defaultOf(name: string, setting: Omit<Setting, 'name'>): string {
  return name === 'listeners' ? `PLAINTEXT://${endpointOf(UP_DEFAULTS)}` : settingText(setting, setting.default)
}

const all: Readonly<Record<string, Omit<Setting, 'name'>>> = brokerSettings
const shown = Object.entries(all)
  .filter(([, { isHiddenUnlessSet }]) => isHiddenUnlessSet !== true)
  .sort(([a], [b]) => (a < b ? -1 : 1))

/** Whether a setting is the minimum or maximum of another one. The page lists those in pairs. */
const isBound = ({ doc }: Omit<Setting, 'name'>): boolean => doc.includes('can be set for a single')

function served(): string {
  const rows = shown
    .filter(([, setting]) => !isBound(setting))
    .map(([name, setting]) => [code(name), code(defaultOf(name, setting)), setting.doc])
  return markdownTable(['setting', 'default', 'meaning'], rows)
}

function bounds(): string {
  const cell = (name: string): string => `${code(name)}: ${defaultOf(name, all[name]!)}`
  const names = shown.filter(([, setting]) => isBound(setting)).map(([name]) => name)
  const rows = names
    .filter((name) => /^group\.\w+\.min\./.test(name))
    .map((name) => [cell(name), cell(name.replace('.min.', '.max.'))])
  expect(rows.flat()).toHaveLength(names.length)
  return markdownTable(['minimum', 'maximum'], rows)
}

function unserved(groups: readonly UnservedSettings[]): string {
  // `samsa up` applies the directory settings before the broker sees them; the page describes them with the directory.
  const listed = groups.filter(({ settings }) => !Object.hasOwn(settings, 'log.dirs'))
  const items = listed.map(({ because, settings }) => {
    const names = Object.keys(settings).sort().map(code)
    return `- ${because}: ${names.join(', ')}`
  })
  return `\n${items.join('\n')}\n`
}

/** Settings with the same reason share a line. */
function byReason(settings: readonly Setting[]): string {
  const items = [...new Set(settings.map(({ doc }) => doc))].map((reason) => {
    const names = settings.filter(({ doc }) => doc === reason).map(({ name }) => code(name))
    return `- ${reason.replace(/\.$/, '')}: ${names.sort().join(', ')}`
  })
  return `\n${items.join('\n')}\n`
}

function atRuntime(): string {
  const items = (['cluster-wide', 'per-broker'] as const).map((mode) => {
    const names = [...settingCatalog.keys()].filter((name) => name in all && updateMode(name) === mode).sort()
    const scope = mode === 'cluster-wide' ? 'For all brokers or one' : 'For one broker'
    return `- **${scope}:** ${names.map(code).join(', ')}`
  })
  return `\n${items.join('\n')}\n`
}

const parts: Readonly<Record<string, () => string>> = {
  aliases: () =>
    markdownTable(
      ['other name', 'meaning'],
      settingAliases.map(({ name, doc }) => [code(name), doc]),
    ),
  served,
  bounds,
  'at runtime': atRuntime,
  'without effect': () => unserved(settingsWithoutEffect),
  'topics without effect': () => byReason(topicSettingsWithoutEffect),
  'groups without effect': () => byReason(groupSettingsWithoutEffect),
  refused: () => unserved(refusedSettings),
}

it('the page about settings lists every setting as the broker defines it', () =>
  expectParts('reference/settings.md', parts))

it.each([
  ['topic', topicSettings(), topicSettingsWithoutEffect],
  ['group', groupResourceSettings(), groupSettingsWithoutEffect],
])('no %s setting that is applied is still listed as without effect', (_, applied, withoutEffect) => {
  const names = withoutEffect.map(({ name }) => name)
  expect(applied.map(({ name }) => name).filter((name) => names.includes(name))).toEqual([])
})
