/** The switches that scenes offer: historical bugs, and other ways to write a consumer. */

import { type Bilingual, inBoth } from '../bilingual.ts'
import type { SceneConsumer, Settings, Switch } from './scene.ts'

function bug(id: string, mutant: string, name: Bilingual): Switch {
  return { id, name, change: (scene) => ({ ...scene, mutants: [...scene.mutants, mutant] }) }
}

function consumers(id: string, change: (consumer: SceneConsumer) => SceneConsumer, name: Bilingual): Switch {
  return { id, name, change: (scene) => ({ ...scene, consumers: scene.consumers.map(change) }) }
}

const configured = (settings: Settings) => (consumer: SceneConsumer) => ({
  ...consumer,
  settings: { ...consumer.settings, ...settings },
})

export const anyReplicaMayLead = bug(
  'any-replica-may-lead',
  'jepsen-2013-any-replica-may-lead',
  inBoth('Any replica may lead (before KIP-106)', '어느 복제본이든 리더 가능 (KIP-106 이전)'),
)

export const ignoreEpochs = bug(
  'ignore-epochs',
  'kip-101-one-offset-two-records',
  inBoth('Followers ignore epochs (before KIP-101)', '팔로워가 에포크를 무시 (KIP-101 이전)'),
)

export const commitFirst = consumers(
  'commit-first',
  (consumer) => ({ ...consumer, commits: 'before' }),
  inBoth('Commit before processing', '처리하기 전에 커밋'),
)

export const commitByHand = consumers(
  'commit-by-hand',
  (consumer) => ({ ...consumer, commits: 'by-hand' }),
  inBoth('Commit only by hand', '수동으로만 커밋'),
)

export const cooperative = consumers(
  'cooperative',
  configured({ 'partition.assignment.strategy': 'cooperative-sticky' }),
  inBoth('Cooperative rebalancing (KIP-429)', '협력적 리밸런스 (KIP-429)'),
)

export const newProtocol = consumers(
  'new-protocol',
  configured({ 'group.protocol': 'consumer' }),
  inBoth('The broker assigns (KIP-848)', '브로커가 할당 (KIP-848)'),
)
