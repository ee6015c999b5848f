/** The switches that scenes offer: bugs, risky settings, and other ways to write a consumer. */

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

export const UNCLEAN_ELECTION = 'unclean.leader.election.enable'

export const anyReplicaMayLead: Switch = {
  id: 'any-replica-may-lead',
  name: inBoth(`Any replica may lead (${UNCLEAN_ELECTION})`, `언클린 리더 선출(${UNCLEAN_ELECTION})`),
  change: (scene) => ({ ...scene, topicSettings: { ...scene.topicSettings, [UNCLEAN_ELECTION]: 'true' } }),
}

/** No version of Kafka did this. It shows what truncation is for. */
export const ignoreEpochs = bug(
  'ignore-epochs',
  'kip-101-one-offset-two-records',
  inBoth('Followers never truncate (a planted bug)', '로그를 잘라 내지 않음(일부러 넣은 버그)'),
)

export const TRUNCATES_TO_WATERMARK = 'kip-101-cut-to-the-high-watermark'

/** Before 0.11, Kafka truncated like this after every leader change. The mutant does so only if the logs have diverged. */
export const truncateToWatermark = bug(
  'truncate-to-watermark',
  TRUNCATES_TO_WATERMARK,
  inBoth('Truncate to the high watermark (before KIP-101)', '하이 워터마크까지 잘라 냄(KIP-101 이전)'),
)

export const autoCommit = consumers(
  'auto-commit',
  (consumer) => ({ ...consumer, commits: 'auto' }),
  inBoth('Auto-commit every 5 s (Kafka’s default)', '5초마다 자동 커밋(Kafka 기본값)'),
)

export const commitFirst = consumers(
  'commit-first',
  (consumer) => ({ ...consumer, commits: 'before' }),
  inBoth('Commit before processing', '처리하기 전에 커밋'),
)

export const commitByHand = consumers(
  'commit-by-hand',
  (consumer) => ({ ...consumer, commits: 'by-hand' }),
  inBoth('Commit only by hand', '직접 누를 때만 커밋'),
)

export const cooperative = consumers(
  'cooperative',
  configured({ 'partition.assignment.strategy': 'cooperative-sticky' }),
  inBoth('Cooperative rebalancing (KIP-429)', '협력적 리밸런스(KIP-429)'),
)

export const newProtocol = consumers(
  'new-protocol',
  configured({ 'group.protocol': 'consumer' }),
  inBoth('The broker assigns (KIP-848)', '브로커가 파티션 할당(KIP-848)'),
)
