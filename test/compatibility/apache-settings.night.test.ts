/**
 * The table of settings against Apache Kafka's own: every name, its type and its default. Skipped where SAMSA_APACHE_KAFKA names
 * no script that runs Apache Kafka's classes (`SCRIPT run FILE.java`).
 */

import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { brokerSettings } from '../../src/broker/config/broker-setting-table.ts'
import { refusedSettings } from '../../src/broker/config/refused-settings.ts'
import type { UnservedSetting } from '../../src/broker/config/setting.ts'
import { type Setting, settingText } from '../../src/broker/config/setting.ts'
import { settingAliases } from '../../src/broker/config/setting-aliases.ts'
import { settingsWithoutEffect } from '../../src/broker/config/settings-without-effect.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'

const program = fileURLToPath(new URL('programs/BrokerConfig.java', import.meta.url))

/** Served with another default than Kafka's, where a node needs none of its own to start. */
const OTHER_DEFAULTS = ['node.id', 'process.roles', 'listeners', 'internal.metadata.log.segment.bytes']
/** Kafka 4.2 has these, and 4.4 does not. */
const REMOVED = ['group.share.enable', 'internal.metadata.max.fetch.size.in.bytes']
/** Kafka has a plugin for this. */
const ONLY_OURS = ['client.metrics.enable']
/** Quotas are settings that Kafka's brokers have only dynamically. */
const ONLY_DYNAMIC = /^((leader|follower)\.replication\.throttled\.rate|replica\.alter\.log\.dirs\.io\..*)$/
/** Kafka's authorizer reads these itself, so its broker does not define them. */
const OF_AUTHORIZER = ['super.users', 'allow.everyone.if.no.acl.found']

/** `NAME TYPE DEFAULT`, as the program prints it. */
function lineOf(
  name: string,
  setting: Omit<Setting, 'name'> | (UnservedSetting & { isDefaultHidden?: boolean }),
): string {
  const { type, default: value } = setting
  const text = value === null || setting.isDefaultHidden === true ? 'null' : settingText({ type }, value)
  return [name, type === 'class' ? 'string' : type, text].join(' ')
}

describe.skipIf(apacheKafka === undefined)(
  'the table of settings (set SAMSA_APACHE_KAFKA to the script that runs Apache Kafka)',
  () => {
    it('has every setting of Apache Kafka’s brokers, with its type and default', async () => {
      const printed = await output(apacheKafka!, ['run', program])
      const theirs = printed
        .trim()
        .split('\n')
        .map((line) => {
          const [name, type, value] = line.split('\t')
          return [name, type!.toLowerCase().replace(/class|password/, 'string'), value].join(' ')
        })
      const own = Object.entries(brokerSettings).filter(
        ([name]) => !name.startsWith('internal.') && !ONLY_DYNAMIC.test(name) && !OF_AUTHORIZER.includes(name),
      )
      const unserved = [...settingsWithoutEffect, ...refusedSettings].flatMap(({ settings }) =>
        Object.entries(settings).filter(([name]) => !ONLY_DYNAMIC.test(name)),
      )
      const ours = [
        ...[...own, ...unserved].map(([name, setting]) => lineOf(name, setting)),
        ...settingAliases.map((alias) => lineOf(alias.name, alias)),
      ]
      const isCompared = (line: string): boolean =>
        ![...OTHER_DEFAULTS, ...REMOVED, ...ONLY_OURS].includes(line.split(' ')[0]!)
      expect(ours.filter(isCompared).sort()).toEqual(theirs.filter(isCompared).sort())
      expect(theirs.map((line) => line.split(' ')[0])).toEqual(expect.arrayContaining(OTHER_DEFAULTS))
    })
  },
)
