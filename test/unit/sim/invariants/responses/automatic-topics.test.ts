import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { uuidFromBytes } from '../../../../../src/protocol/uuid.ts'
import { automaticTopics } from '../../../../../src/sim/invariants/responses/automatic-topics.ts'

test.each([
  { isEnabled: true, version: 12, isAllowed: true, violations: 0 },
  { isEnabled: true, version: 3, isAllowed: false, violations: 0 },
  { isEnabled: true, version: 12, isAllowed: false, violations: 1 },
  { isEnabled: false, version: 12, isAllowed: true, violations: 1 },
])('a topic is created after a Metadata request: %j', ({ isEnabled, version, isAllowed, violations }) => {
  const settings = { 'auto.create.topics.enable': String(isEnabled) }
  const cluster = new ObservedCluster({ invariants: [automaticTopics], settings })
  cluster.request(1, apis.metadata, { topics: [{ name: 'orders' }], allowAutoTopicCreation: isAllowed }, { version })
  const topicId = uuidFromBytes(new Uint8Array(16).fill(1))
  cluster.commitMetadata({ type: 'TopicRecord', version: 0, name: 'orders', topicId })
  expect(cluster.violations).toHaveLength(violations)
})
