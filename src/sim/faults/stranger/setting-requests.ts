/** Changes of configs and features that the active controller must refuse or accept. KIP-339, KIP-584, KIP-848. */

import { apis } from '../../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, UPGRADE_TYPE } from '../../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { adminRequest, partitionRequest } from './admin-request.ts'
import { UNKNOWN_NODE } from './invalid-request.ts'

const { INVALID_CONFIG, INVALID_REQUEST, INVALID_UPDATE_VERSION, NONE } = errorCode

type Change = readonly [name: string, value: string | null, operation?: number]

function resourceOf(resourceType: number, resourceName: string, changes: readonly Change[]) {
  const configs = changes.map(([name, value, configOperation = CONFIG_OPERATION.set]) => ({
    name,
    value,
    configOperation,
  }))
  return { resourceType, resourceName, configs }
}

function change(expected: ErrorCode, type: number, name: string, ...changes: readonly Change[]) {
  const body = { resources: [resourceOf(type, name, changes)], validateOnly: true }
  return adminRequest(apis.incrementalAlterConfigs, expected, body)
}

function topicChange(expected: ErrorCode, ...changes: readonly Change[]) {
  return partitionRequest(apis.incrementalAlterConfigs, expected, ({ topic }) => {
    return { resources: [resourceOf(CONFIG_RESOURCE.topic, topic, changes)], validateOnly: true }
  })
}

function featureUpdate(
  expected: ErrorCode,
  feature: string,
  maxVersionLevel: number,
  upgradeType: number = UPGRADE_TYPE.upgrade,
) {
  const featureUpdates = [{ feature, maxVersionLevel, upgradeType }]
  return adminRequest(apis.updateFeatures, expected, { featureUpdates, validateOnly: true, timeoutMs: 1000 })
}

const retention: Change = ['retention.ms', '1000']
const brokerRetention: Change = ['log.retention.ms', '1000']
const groupSession: Change = ['consumer.session.timeout.ms', null, CONFIG_OPERATION.delete]

export const settingRequests = {
  'config-of-unknown-type': change(INVALID_REQUEST, 3, 'stranger', retention),
  'config-of-default-topic': change(INVALID_REQUEST, CONFIG_RESOURCE.topic, '', retention),
  'config-of-invalid-topic': change(errorCode.INVALID_TOPIC_EXCEPTION, CONFIG_RESOURCE.topic, 'a/b', retention),
  'config-of-unknown-topic': change(errorCode.UNKNOWN_TOPIC_OR_PARTITION, CONFIG_RESOURCE.topic, 'stranger', retention),
  'config-of-resource-twice': adminRequest(apis.incrementalAlterConfigs, INVALID_REQUEST, {
    resources: Array(2).fill(resourceOf(CONFIG_RESOURCE.group, 'stranger', [groupSession])),
    validateOnly: true,
  }),
  'valid-topic-config': topicChange(NONE, retention),
  'valid-config-deletion': topicChange(NONE, ['retention.ms', null, CONFIG_OPERATION.delete]),
  'valid-list-subtraction': topicChange(NONE, [
    'leader.replication.throttled.replicas',
    '0:77',
    CONFIG_OPERATION.subtract,
  ]),
  'config-twice': topicChange(INVALID_REQUEST, retention, retention),
  'null-config': topicChange(INVALID_REQUEST, ['retention.ms', null]),
  'unknown-operation': topicChange(INVALID_REQUEST, ['retention.ms', '1', 4]),
  'negative-operation': topicChange(INVALID_REQUEST, ['retention.ms', '1', -1]),
  'unknown-topic-config': topicChange(INVALID_CONFIG, ['no.such.setting', '1']),
  'invalid-topic-config': topicChange(INVALID_CONFIG, ['retention.ms', '-2']),
  'conflicting-configs': topicChange(INVALID_CONFIG, ['min.compaction.lag.ms', '2'], ['max.compaction.lag.ms', '1']),
  'append-to-number': topicChange(INVALID_CONFIG, ['retention.ms', '1', CONFIG_OPERATION.append]),
  'append-of-invalid-item': topicChange(INVALID_CONFIG, ['cleanup.policy', 'shred', CONFIG_OPERATION.append]),
  'valid-cluster-config': change(NONE, CONFIG_RESOURCE.broker, '', brokerRetention),
  'config-of-unknown-broker': change(
    errorCode.BROKER_ID_NOT_REGISTERED,
    CONFIG_RESOURCE.broker,
    `${UNKNOWN_NODE}`,
    brokerRetention,
  ),
  'config-of-broker-zero': change(errorCode.BROKER_ID_NOT_REGISTERED, CONFIG_RESOURCE.broker, '0', brokerRetention),
  'config-of-negative-broker': change(INVALID_REQUEST, CONFIG_RESOURCE.broker, '-1', brokerRetention),
  'config-of-named-broker': change(INVALID_REQUEST, CONFIG_RESOURCE.broker, 'one', brokerRetention),
  'static-broker-config': change(INVALID_REQUEST, CONFIG_RESOURCE.broker, '', ['node.id', '1']),
  'invalid-broker-config': change(INVALID_REQUEST, CONFIG_RESOURCE.broker, '', ['log.retention.ms', 'soon']),
  'valid-group-config': change(NONE, CONFIG_RESOURCE.group, 'stranger', groupSession),
  'config-of-default-group': change(INVALID_REQUEST, CONFIG_RESOURCE.group, '', groupSession),
  'unknown-group-config': change(INVALID_CONFIG, CONFIG_RESOURCE.group, 'stranger', ['no.such.setting', '1']),
  'group-session-too-long': change(INVALID_CONFIG, CONFIG_RESOURCE.group, 'stranger', [
    'consumer.session.timeout.ms',
    '2000000000',
  ]),
  'valid-static-quorum': featureUpdate(NONE, 'kraft.version', 0),
  'valid-unsafe-downgrade': featureUpdate(NONE, 'kraft.version', 0, UPGRADE_TYPE.unsafeDowngrade),
  'dynamic-quorum': featureUpdate(INVALID_UPDATE_VERSION, 'kraft.version', 2),
  'unknown-feature': featureUpdate(INVALID_UPDATE_VERSION, 'no.such.feature', 1),
  'negative-feature-level': featureUpdate(INVALID_UPDATE_VERSION, 'group.version', -1, UPGRADE_TYPE.safeDowngrade),
  'later-feature-level': featureUpdate(INVALID_UPDATE_VERSION, 'group.version', 2),
  'downgrade-as-upgrade': featureUpdate(INVALID_UPDATE_VERSION, 'group.version', 0),
  'upgrade-of-unknown-type': featureUpdate(INVALID_UPDATE_VERSION, 'kraft.version', 0, 4),
  'upgrade-without-type': featureUpdate(INVALID_UPDATE_VERSION, 'kraft.version', 0, 0),
}
