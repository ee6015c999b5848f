/**
 * After a start on a new disk: tells the controller that this broker's replicas now lie in this log directory. The metadata
 * still names the old one, and the controller elects no replica from a directory that is gone. KIP-858.
 *
 * Replicas that are placed later get the registered directory, so the work ends once the image agrees.
 */

import { apis } from '../../protocol/apis.ts'
import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import type { Clock } from '../../world/clock.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { AskController } from './ask-controller.ts'

export interface DirectoryReportOptions {
  readonly clock: Pick<Clock, 'setTimer'>
  readonly observer: Observer
  readonly image: MetadataImage
  readonly nodeId: number
  readonly directoryId: Uuid
  readonly brokerEpoch: () => number
  readonly askController: AskController
}

/** Apache Kafka's controller takes little more in one request. */
const REPLICAS_AT_ONCE = 2000
const ASK_MS = 30_000
const PAUSE_US = 500_000

export class DirectoryReport {
  readonly #options: DirectoryReportOptions
  #isStopped = false

  constructor(options: DirectoryReportOptions) {
    this.#options = options
  }

  /** Once this broker's registration is in the image. */
  start(): void {
    const { length } = this.#misplaced()
    if (length === 0) return
    const what = `${length} of this broker's replicas lay in another log directory`
    this.#options.observer.warn(
      `${what}; what this one lacks is copied from other replicas, and is lost where there are none`,
    )
    this.#report()
  }

  stop(): void {
    this.#isStopped = true
  }

  #report(): void {
    const { clock, nodeId, directoryId, brokerEpoch, askController } = this.#options
    const topics = this.#isStopped ? [] : this.#misplaced().slice(0, REPLICAS_AT_ONCE)
    if (topics.length === 0) return
    const body = { brokerId: nodeId, brokerEpoch: brokerEpoch(), directories: [{ id: directoryId, topics }] }
    askController(apis.assignReplicasToDirs, body, ASK_MS, () => {
      if (!this.#isStopped) clock.setTimer(PAUSE_US, () => this.#report())
    })
  }

  /** One entry for each replica. A directory of all zeros is unknown, and stands in nobody's way. */
  #misplaced() {
    const { image, nodeId, directoryId } = this.#options
    return [...image.topics()].flatMap(({ partitions }) =>
      partitions.flatMap(({ topicId, index, replicas, directories }) => {
        const named = directories[replicas.indexOf(nodeId)] ?? ZERO_UUID
        return named === ZERO_UUID || named === directoryId
          ? []
          : [{ topicId, partitions: [{ partitionIndex: index }] }]
      }),
    )
  }
}
