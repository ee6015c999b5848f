/** Plausible requests that administer topics, configs and the cluster. Config values are extreme at the usual rate. */

import { brokerSettings } from '../../../src/broker/config/broker-setting-table.ts'
import { brokerSetting } from '../../../src/broker/config/broker-settings.ts'
import { groupResourceSettings } from '../../../src/broker/config/group-resource-settings.ts'
import { QUOTA_KEYS } from '../../../src/broker/config/quota-settings.ts'
import { type Setting, settingText } from '../../../src/broker/config/setting.ts'
import { topicSettings } from '../../../src/broker/config/topic-settings.ts'
import { updateMode } from '../../../src/broker/config/update-modes.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../src/protocol/constants.ts'
import type { Message } from '../../../src/protocol/schema.ts'
import type { Body } from './encode.ts'
import type { ExtremeValues } from './extreme-values.ts'
import { maker, type RequestMaker, type Scenario } from './scenario.ts'

const timeoutMs = 1000
const DYNAMIC_BROKER_SETTINGS = Object.keys(brokerSettings)
  .filter((name) => updateMode(name) !== 'read-only')
  .map((name) => brokerSetting(name)!)
const NUMBERS = ['-1', '0', '1', '2147483647', '9007199254740991', '9223372036854775807', '-9223372036854775808']
const FRACTIONS = ['0', '1', '4.9E-324', '1.7976931348623157E308', '1e999', 'NaN']
const LISTS = ['', ',', '*', '0:1', '2147483648:99999999999999999999', 'client:0', ':-1']

/** The last subscription to client metrics that each scenario has received. */
const subscriptions = new WeakMap<Scenario, Body>()

/** Half of the values are at a bound of the setting or of its type. */
function config(values: ExtremeValues, settings: readonly Setting[]): Body {
  const { dice } = values
  const setting = dice.oneOf(settings)
  const { name, type, min, minAsked, max, oneOf } = setting
  const bounds = [minAsked ?? min, max].filter((bound) => bound !== undefined).map(String)
  const ofType =
    type === 'double' ? FRACTIONS : type === 'boolean' ? ['true'] : /list|string/.test(type) ? LISTS : NUMBERS
  const value = dice.onceIn(3) ? settingText(setting, setting.default) : dice.oneOf(oneOf ?? [...bounds, ...ofType])
  return { name, value, configOperation: dice.oneOf([0, 0, 0, 0, 1, 1, 2, 3]) }
}

function resource(scenario: Scenario, values: ExtremeValues) {
  const { dice } = scenario
  const to = scenario.node()
  const [resourceType, resourceName, settings] = dice.oneOf([
    [CONFIG_RESOURCE.topic, scenario.partition().name, topicSettings()],
    [CONFIG_RESOURCE.topic, scenario.topicName(), topicSettings()],
    [CONFIG_RESOURCE.broker, dice.oneOf(['', String(to)]), DYNAMIC_BROKER_SETTINGS],
    [CONFIG_RESOURCE.group, scenario.member().groupId, groupResourceSettings()],
  ] as const)
  const configs = [config(values, settings)]
  return {
    to,
    body: { resources: [{ resourceType, resourceName, configs, configurationKeys: [configs[0]!['name']] }] },
  }
}

/** One partition, under each name that an API gives its fields. */
function named(scenario: Scenario): Body[] {
  const { name, index } = scenario.partition()
  return [{ name, topic: name, partitions: [index], partitionIndexes: [index] }]
}

export const adminRequests: readonly RequestMaker[] = [
  maker(apis.createTopics, 3, (scenario, { values }) => {
    const { dice } = scenario
    const configs = [
      { name: 'internal.segment.bytes', value: '500' },
      { name: 'cleanup.policy', value: dice.oneOf(['delete', 'compact', 'compact,delete']) },
      config(values, topicSettings()),
    ]
    const placement = dice.onceIn(3)
      ? {
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: scenario.replicas() }],
        }
      : { numPartitions: 1 + dice.below(2), replicationFactor: scenario.node() }
    return { body: { topics: [{ name: scenario.topicName(), ...placement, configs }], timeoutMs } }
  }),
  maker(apis.deleteTopics, 1, (scenario) => {
    const { name, topicId } = scenario.dice.onceIn(3)
      ? scenario.partition()
      : { name: 'absent', topicId: scenario.uuid() }
    const topics = [scenario.dice.onceIn(2) ? { name } : { name: null, topicId }]
    return { body: { topics, topicNames: [name], timeoutMs } }
  }),
  maker(apis.createPartitions, 1, (scenario) => {
    const { name } = scenario.partition()
    const count = Math.min(4, (scenario.image.topic(name)?.partitions.length ?? 0) + 1)
    const assignments = scenario.dice.onceIn(2) ? null : [{ brokerIds: scenario.replicas() }]
    return { body: { topics: [{ name, count, assignments }], timeoutMs } }
  }),
  ...[apis.describeConfigs, apis.alterConfigs, apis.incrementalAlterConfigs].map((api) =>
    maker<Message, Message>(
      api,
      api === apis.describeConfigs ? 1 : api === apis.alterConfigs ? 2 : 5,
      (scenario, { values }) => resource(scenario, values),
    ),
  ),
  maker(apis.createAcls, 1, ({ dice }) => {
    const pattern = {
      resourceType: dice.oneOf([2, 3, 5]),
      resourceName: 'guarded',
      resourcePatternType: dice.oneOf([3, 4]),
    }
    const entry = {
      principal: 'User:ann',
      host: '*',
      operation: dice.oneOf([2, 3, 4]),
      permissionType: dice.oneOf([2, 3]),
    }
    return { body: { creations: [{ ...pattern, ...entry }] } }
  }),
  maker(apis.deleteAcls, 1, ({ dice }) => {
    const pattern = {
      resourceTypeFilter: 1,
      resourceNameFilter: dice.oneOf([null, 'guarded']),
      patternTypeFilter: dice.oneOf([1, 2, 3]),
    }
    return {
      body: {
        filters: [{ ...pattern, principalFilter: 'User:ann', hostFilter: null, operation: 1, permissionType: 1 }],
      },
    }
  }),
  maker(apis.saslHandshake, 1, () => ({ body: { mechanism: 'PLAIN' } })),
  maker(apis.saslAuthenticate, 1, () => ({ body: { authBytes: new Uint8Array(8) } })),
  maker(apis.describeUserScramCredentials, 1, () => ({ body: { users: [{ name: 'ann' }] } })),
  maker(apis.alterUserScramCredentials, 1, ({ dice }) => {
    const user = { name: 'ann', mechanism: 1 }
    const upsertion = { ...user, iterations: 4096, salt: new Uint8Array(16), saltedPassword: new Uint8Array(32) }
    return { body: dice.onceIn(3) ? { deletions: [user] } : { upsertions: [upsertion] } }
  }),
  maker(apis.describeClientQuotas, 1, () => ({
    body: { components: [{ entityType: 'user', matchType: 2, match: null }] },
  })),
  maker(apis.alterClientQuotas, 1, ({ dice }) => {
    const ops = [{ key: dice.oneOf(QUOTA_KEYS), value: dice.oneOf([1, 1000, 1e9]), remove: dice.onceIn(3) }]
    return { body: { entries: [{ entity: [{ entityType: 'user', entityName: dice.oneOf(['ann', null]) }], ops }] } }
  }),
  maker(apis.getTelemetrySubscriptions, 1, (scenario) => ({
    body: {},
    learn: ({ clientInstanceId, subscriptionId }) => subscriptions.set(scenario, { clientInstanceId, subscriptionId }),
  })),
  maker(apis.pushTelemetry, 1, (scenario) => ({
    body: { ...subscriptions.get(scenario), metrics: Uint8Array.of(10, 0) },
  })),
  maker(apis.listConfigResources, 1, () => ({
    body: { resourceTypes: [CONFIG_RESOURCE.topic, CONFIG_RESOURCE.group] },
  })),
  maker(apis.alterPartitionReassignments, 1, (scenario) => {
    const { name, index } = scenario.partition()
    const partitions = [{ partitionIndex: index, replicas: scenario.dice.onceIn(3) ? null : scenario.replicas() }]
    return { body: { timeoutMs, topics: [{ name, partitions }] } }
  }),
  maker(apis.listPartitionReassignments, 1, (scenario) => ({ body: { timeoutMs, topics: named(scenario) } })),
  maker(apis.electLeaders, 1, (scenario) => ({
    body: { electionType: scenario.dice.below(2), topicPartitions: named(scenario), timeoutMs },
  })),
  maker(apis.describeLogDirs, 1, (scenario) => ({ body: { topics: named(scenario) } })),
  maker(apis.alterReplicaLogDirs, 1, (scenario) => ({ body: { dirs: [{ path: '/', topics: named(scenario) }] } })),
  maker(apis.describeCluster, 1, (_scenario, { listener }) => ({
    body: { endpointType: listener === 'broker' ? 1 : 2 },
  })),
  maker(apis.updateFeatures, 1, ({ dice, image }) => {
    const drawn = dice.oneOf(['metadata.version', 'group.version', 'eligible.leader.replicas.version'])
    const feature = image.features().has('group.version') ? drawn : 'group.version'
    const level = image.features().get(feature) ?? 0
    // A downgrade is rare, because it turns off the consumer protocol.
    const change = dice.onceIn(8) ? -1 : level === 0 ? 1 : dice.below(2)
    const update = {
      feature,
      maxVersionLevel: level + change,
      allowDowngrade: change < 0,
      upgradeType: change < 0 ? 2 : 1,
    }
    return { body: { timeoutMs, featureUpdates: [update] } }
  }),
  maker(apis.unregisterController, 1, (scenario) => ({ body: { controllerId: scenario.node() } })),
  maker(apis.unregisterBroker, 1, (scenario) => ({
    body: { brokerId: scenario.dice.onceIn(30) ? scenario.node() : 7 + scenario.dice.below(2) },
  })),
]
