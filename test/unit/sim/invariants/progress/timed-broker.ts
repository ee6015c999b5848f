/** One broker that leads `orders-0`, watched by the invariants of progress. */

import type { BrokerEvent } from '../../../../../src/broker/observe/events.ts'
import { configRecord, ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import type { Api } from '../../../../../src/protocol/apis.ts'
import type { Uuid } from '../../../../../src/protocol/uuid.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { answersComeWhenTheyCan } from '../../../../../src/sim/invariants/progress/answers-come-when-they-can.ts'
import {
  expiredRecordsGo,
  leftoversGo,
  recordsAreFlushed,
  roomIsNoticed,
} from '../../../../../src/sim/invariants/progress/housekeeping.ts'
import { logsAreCompacted } from '../../../../../src/sim/invariants/progress/logs-are-compacted.ts'
import { snapshotsAreTaken } from '../../../../../src/sim/invariants/quorum/snapshots.ts'
import { type BatchOfTest, batch, orders } from '../judge.ts'

type Settings = Readonly<Record<string, string>>

export const FIRST_TOPIC_ID = 'qbuXg9PTauJKI-DL-Nsqww' as Uuid
const SECOND_TOPIC_ID = 'oNQbK3Q1TxiKpGVDqZ3CQA' as Uuid

const usual = [
  answersComeWhenTheyCan,
  recordsAreFlushed,
  expiredRecordsGo,
  leftoversGo,
  logsAreCompacted,
  snapshotsAreTaken,
  roomIsNoticed,
]

export class TimedBroker extends ObservedCluster {
  readonly files = this.filesOf(1)
  readonly #topicSettings: Settings
  #correlationId = 0

  constructor(settings: Settings = {}, topicSettings: Settings = {}, invariants: readonly AnyInvariant[] = usual) {
    super({ invariants, settings })
    this.#topicSettings = topicSettings
    this.#createTopic(FIRST_TOPIC_ID)
    this.model.apply({ type: 'ProcessReady', node: 1 })
  }

  /** Deletes the topic, and creates it again with another id. */
  recreateTopic(): void {
    this.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: FIRST_TOPIC_ID })
    this.#takeRole('none', FIRST_TOPIC_ID)
    this.#createTopic(SECOND_TOPIC_ID)
  }

  #createTopic(topicId: Uuid): void {
    const configs = Object.entries(this.#topicSettings).map(([name, value]) => configRecord(name, value, 'orders'))
    if (configs.length > 0)
      this.commitMetadata({ type: 'TopicRecord', version: 0, name: 'orders', topicId }, ...configs)
    this.#takeRole('leader', topicId)
  }

  #takeRole(role: 'leader' | 'none', topicId: Uuid): void {
    this.event({ type: 'ReplicaRoleChanged', role, partition: orders, topicId, leaderEpoch: 0, highWatermark: 0 })
  }

  /** The broker is paused until this time. */
  set quietSinceMs(ms: number) {
    this.clock.apply({ node: 1, resource: 'process', untilUs: ms * 1000 })
  }

  event(event: BrokerEvent): void {
    this.model.applyTrace(1, event)
  }

  /** Appends a batch, and commits it at once. */
  append(of: BatchOfTest): void {
    this.appendBatch(1, orders, batch(of))
    this.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: of.at + (of.count ?? 1) })
  }

  /** The broker begins to handle a request. Returns the function that responds. */
  asked(api: Api, body: unknown, correlationId = ++this.#correlationId): (response: unknown) => void {
    const ids = { clientId: 'reader', correlationId }
    const respond = this.request(1, api, body, ids)
    this.event({ type: 'RequestStarted', api: api.key, ...ids })
    return (response) => {
      this.event({ type: 'RequestAnswered', api: api.key, ...ids })
      respond(response)
    }
  }
}
