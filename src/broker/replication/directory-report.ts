/**
 * After a start on a new disk, tells the controller that this broker's replicas are now in this log directory. The
 * metadata still has the old directory, and the controller never elects a replica from a missing one. KIP-858.
 *
 * New replicas get the registered directory, so the work ends when the image is up to date.
 */

import { apis } from '../../protocol/apis.ts'
import { FULL_DIRECTORY, LOST_DIRECTORY, type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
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

/** Close to the most that Apache Kafka's controller accepts in one request. */
export const REPLICAS_AT_ONCE = 2000
const PAUSE_US = 500_000

export class DirectoryReport {
  readonly #options: DirectoryReportOptions
  #isStopped = false

  constructor(options: DirectoryReportOptions) {
    this.#options = options
  }

  /** Call when this broker's registration is in the image. */
  start(): void {
    const { length } = this.#misplaced()
    if (length === 0) return
    const what = `${length} of this broker's replicas were in another log directory`
    this.#options.observer.warn(
      `${what}; missing records are copied from other replicas, and are lost if there are none`,
    )
    this.#report()
  }

  stop(): void {
    this.#isStopped = true
  }

  checkStopped(): void {
    assert(this.#isStopped, 'a stopped broker reports no directories')
  }

  #report(): void {
    const { clock, nodeId, directoryId, brokerEpoch, askController } = this.#options
    const topics = this.#isStopped ? [] : this.#misplaced().slice(0, REPLICAS_AT_ONCE)
    if (topics.length === 0) return
    const body = { brokerId: nodeId, brokerEpoch: brokerEpoch(), directories: [{ id: directoryId, topics }] }
    askController(apis.assignReplicasToDirs, body, () => {
      if (!this.#isStopped) clock.setTimer(PAUSE_US, () => this.#report())
    })
  }

  /**
   * One entry per replica. The zero id means an unknown directory, which does not block elections. For lost and full ones, see
   * `damaged-replicas.ts` and `full-replicas.ts`.
   */
  #misplaced() {
    const { image, nodeId, directoryId } = this.#options
    return [...image.topics()].flatMap(({ partitions }) =>
      partitions.flatMap(({ topicId, index, replicas, directories }) => {
        const named = directories[replicas.indexOf(nodeId)] ?? ZERO_UUID
        return [ZERO_UUID, directoryId, LOST_DIRECTORY, FULL_DIRECTORY].includes(named)
          ? []
          : [{ topicId, partitions: [{ partitionIndex: index }] }]
      }),
    )
  }
}
