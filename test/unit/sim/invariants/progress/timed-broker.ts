/** One broker that leads `orders-0`, watched by the invariants of progress. */

import type { BrokerEvent } from '../../../../../src/broker/observe/events.ts'
import type { Api } from '../../../../../src/protocol/apis.ts'
import type { Uuid } from '../../../../../src/protocol/uuid.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { answersComeWhenTheyCan } from '../../../../../src/sim/invariants/progress/answers-come-when-they-can.ts'
import { expiredRecordsGo } from '../../../../../src/sim/invariants/progress/expired-records-go.ts'
import { leftoversGo } from '../../../../../src/sim/invariants/progress/leftovers-go.ts'
import { logsAreCompacted } from '../../../../../src/sim/invariants/progress/logs-are-compacted.ts'
import { recordsAreFlushed } from '../../../../../src/sim/invariants/progress/records-are-flushed.ts'
import { roomIsNoticed } from '../../../../../src/sim/invariants/progress/room-is-noticed.ts'
import { snapshotsAreTaken } from '../../../../../src/sim/invariants/progress/snapshots-are-taken.ts'
import { configRecord, ObservedCluster } from '../../../../support/sim/observed-cluster.ts'
import { type BatchOfTest, batch, orders } from '../judge.ts'

type Settings = Readonly<Record<string, string>>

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
  #correlationId = 0

  constructor(settings: Settings = {}, topicSettings: Settings = {}, invariants: readonly AnyInvariant[] = usual) {
    super({ invariants, settings })
    const topicId = 'qbuXg9PTauJKI-DL-Nsqww' as Uuid
    const configs = Object.entries(topicSettings).map(([name, value]) => configRecord(name, value, 'orders'))
    if (configs.length > 0)
      this.commitMetadata({ type: 'TopicRecord', version: 0, name: 'orders', topicId }, ...configs)
    this.event({
      type: 'ReplicaRoleChanged',
      role: 'leader',
      partition: orders,
      topicId,
      leaderEpoch: 0,
      highWatermark: 0,
    })
    this.model.apply({ type: 'ProcessReady', node: 1 })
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
  asked(api: Api, body: unknown): (response: unknown) => void {
    const ids = { clientId: 'reader', correlationId: ++this.#correlationId }
    const respond = this.request(1, api, body, ids)
    this.event({ type: 'RequestStarted', api: api.key, ...ids })
    return (response) => {
      this.event({ type: 'RequestAnswered', api: api.key, ...ids })
      respond(response)
    }
  }
}
