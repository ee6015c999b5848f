/** Changes of configs and features that the active controller must refuse or accept. KIP-339, KIP-584, KIP-848. */

import { apis } from '../../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { adminRequest, partitionRequest } from './admin-request.ts'
import { UNKNOWN_NODE } from './invalid-request.ts'

const { INVALID_CONFIG, INVALID_REQUEST, INVALID_UPDATE_VERSION, NONE } = errorCode

const TOPIC = 2
const BROKER = 4
const GROUP = 32
const SET = 0
const DELETE = 1
const APPEND = 2
const SUBTRACT = 3
const UPGRADE = 1
const SAFE_DOWNGRADE = 2
const UNSAFE_DOWNGRADE = 3

type Change = readonly [name: string, value: string | null, operation?: number]

function resourceOf(resourceType: number, resourceName: string, changes: readonly Change[]) {
  const configs = changes.map(([name, value, configOperation = SET]) => ({ name, value, configOperation }))
  return { resourceType, resourceName, configs }
}

function change(expected: ErrorCode, type: number, name: string, ...changes: readonly Change[]) {
  const body = { resources: [resourceOf(type, name, changes)], validateOnly: true }
  return adminRequest(apis.incrementalAlterConfigs, expected, body)
}

function topicChange(expected: ErrorCode, ...changes: readonly Change[]) {
  return partitionRequest(apis.incrementalAlterConfigs, expected, ({ topic }) => {
    return { resources: [resourceOf(TOPIC, topic, changes)], validateOnly: true }
  })
}

function featureUpdate(expected: ErrorCode, feature: string, maxVersionLevel: number, upgradeType = UPGRADE) {
  const featureUpdates = [{ feature, maxVersionLevel, upgradeType }]
  return adminRequest(apis.updateFeatures, expected, { featureUpdates, validateOnly: true, timeoutMs: 1000 })
}

const retention: Change = ['retention.ms', '1000']
const brokerRetention: Change = ['log.retention.ms', '1000']
const groupSession: Change = ['consumer.session.timeout.ms', null, DELETE]

export const settingRequests = {
  'config-of-unknown-type': change(INVALID_REQUEST, 3, 'stranger', retention),
  'config-of-default-topic': change(INVALID_REQUEST, TOPIC, '', retention),
  'config-of-invalid-topic': change(errorCode.INVALID_TOPIC_EXCEPTION, TOPIC, 'a/b', retention),
  'config-of-unknown-topic': change(errorCode.UNKNOWN_TOPIC_OR_PARTITION, TOPIC, 'stranger', retention),
  'config-of-resource-twice': adminRequest(apis.incrementalAlterConfigs, INVALID_REQUEST, {
    resources: Array(2).fill(resourceOf(GROUP, 'stranger', [groupSession])),
    validateOnly: true,
  }),
  'valid-topic-config': topicChange(NONE, retention),
  'valid-config-deletion': topicChange(NONE, ['retention.ms', null, DELETE]),
  'valid-list-subtraction': topicChange(NONE, ['leader.replication.throttled.replicas', '0:77', SUBTRACT]),
  'config-twice': topicChange(INVALID_REQUEST, retention, retention),
  'null-config': topicChange(INVALID_REQUEST, ['retention.ms', null]),
  'unknown-operation': topicChange(INVALID_REQUEST, ['retention.ms', '1', 4]),
  'negative-operation': topicChange(INVALID_REQUEST, ['retention.ms', '1', -1]),
  'unknown-topic-config': topicChange(INVALID_CONFIG, ['no.such.setting', '1']),
  'invalid-topic-config': topicChange(INVALID_CONFIG, ['retention.ms', '-2']),
  'conflicting-configs': topicChange(INVALID_CONFIG, ['min.compaction.lag.ms', '2'], ['max.compaction.lag.ms', '1']),
  'append-to-number': topicChange(INVALID_CONFIG, ['retention.ms', '1', APPEND]),
  'append-of-invalid-item': topicChange(INVALID_CONFIG, ['cleanup.policy', 'shred', APPEND]),
  'valid-cluster-config': change(NONE, BROKER, '', brokerRetention),
  'config-of-unknown-broker': change(errorCode.BROKER_ID_NOT_REGISTERED, BROKER, `${UNKNOWN_NODE}`, brokerRetention),
  'config-of-broker-zero': change(errorCode.BROKER_ID_NOT_REGISTERED, BROKER, '0', brokerRetention),
  'config-of-negative-broker': change(INVALID_REQUEST, BROKER, '-1', brokerRetention),
  'config-of-named-broker': change(INVALID_REQUEST, BROKER, 'one', brokerRetention),
  'static-broker-config': change(INVALID_REQUEST, BROKER, '', ['node.id', '1']),
  'invalid-broker-config': change(INVALID_REQUEST, BROKER, '', ['log.retention.ms', 'soon']),
  'valid-group-config': change(NONE, GROUP, 'stranger', groupSession),
  'config-of-default-group': change(INVALID_REQUEST, GROUP, '', groupSession),
  'unknown-group-config': change(INVALID_CONFIG, GROUP, 'stranger', ['no.such.setting', '1']),
  'group-session-too-long': change(INVALID_CONFIG, GROUP, 'stranger', ['consumer.session.timeout.ms', '2000000000']),
  'valid-static-quorum': featureUpdate(NONE, 'kraft.version', 0),
  'valid-unsafe-downgrade': featureUpdate(NONE, 'kraft.version', 0, UNSAFE_DOWNGRADE),
  'dynamic-quorum': featureUpdate(INVALID_UPDATE_VERSION, 'kraft.version', 2),
  'unknown-feature': featureUpdate(INVALID_UPDATE_VERSION, 'no.such.feature', 1),
  'negative-feature-level': featureUpdate(INVALID_UPDATE_VERSION, 'group.version', -1, SAFE_DOWNGRADE),
  'later-feature-level': featureUpdate(INVALID_UPDATE_VERSION, 'group.version', 2),
  'downgrade-as-upgrade': featureUpdate(INVALID_UPDATE_VERSION, 'group.version', 0),
  'upgrade-of-unknown-type': featureUpdate(INVALID_UPDATE_VERSION, 'kraft.version', 0, 4),
  'upgrade-without-type': featureUpdate(INVALID_UPDATE_VERSION, 'kraft.version', 0, 0),
}
