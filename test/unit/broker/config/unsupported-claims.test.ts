/** What the broker calls unsupported is really missing. */

import { expect, test } from 'vitest'
import { brokerSettings } from '../../../../src/broker/config/broker-setting-table.ts'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { clusterPlace } from '../../../../src/broker/config/cluster-settings.ts'
import { groupSettingsWithoutEffect } from '../../../../src/broker/config/group-settings-without-effect.ts'
import { refusedSettings } from '../../../../src/broker/config/refused-settings.ts'
import { nodeSasl } from '../../../../src/broker/config/sasl/node-sasl.ts'
import { settingWarnings } from '../../../../src/broker/config/setting-warnings.ts'
import { settingsWithoutEffect } from '../../../../src/broker/config/settings-without-effect.ts'
import { topicSettingsWithoutEffect } from '../../../../src/broker/config/topic-settings-without-effect.ts'
import { unservedRequest } from '../../../../src/broker/connections/unserved-apis.ts'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import { levelProblem, SERVED_FEATURES, SHARE_VERSION } from '../../../../src/broker/metadata/features.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { saslMechanismOf } from '../../../../src/wire/sasl/login-modules.ts'

const PROTOCOLS = 'group.coordinator.rebalance.protocols'
const served = [...handlersOf('broker').values()].map(({ api }) => api)
const serves = (part: string) => served.some(({ name }) => name.includes(part))

/** Whether the broker has each feature, judged by its APIs, feature levels, mechanisms and applied settings. */
const features: Readonly<Record<string, boolean>> = {
  'consumer groups': serves('ConsumerGroupHeartbeat'),
  'share groups': serves('ShareGroupHeartbeat'),
  'streams groups': serves('StreamsGroupHeartbeat'),
  'delegation tokens': serves('DelegationToken'),
  'dead-letter queues of share groups': levelProblem(SERVED_FEATURES, SHARE_VERSION, 2) === undefined,
  'two-phase commit': apis.initProducerId.versions.max >= 6,
  'tiered storage': 'remote.log.storage.system.enable' in brokerSettings,
  'GSSAPI (Kerberos)': saslMechanismOf('GSSAPI') !== undefined,
}

test('the messages about settings call exactly the missing features unsupported', () => {
  const set = { [PROTOCOLS]: brokerSettings[PROTOCOLS].oneOf.join() }
  const settings = new BrokerSettings(set)
  const messages = [
    ...settingWarnings(set, settings, nodeSasl(settings, clusterPlace(settings))),
    ...[...settingsWithoutEffect, ...refusedSettings].map(({ because }) => because),
    ...[...groupSettingsWithoutEffect, ...topicSettingsWithoutEffect].map(({ doc }) => doc),
  ]
  const claimed = messages.flatMap((text) => /^(?:.*because )?(.+) (?:is|are) not supported/.exec(text)?.[1] ?? [])
  expect(new Set(claimed)).toEqual(new Set(Object.keys(features).filter((name) => !features[name])))
})

test('an API that is served on another listener is unsupported only on this one', () => {
  expect(unservedRequest('controller', apis.metadata.key, 12)).toBe('Metadata (API 3) on a controller listener')
  expect(unservedRequest('broker', apis.vote.key, 0)).toBe('Vote (API 52) on a broker listener')
})
