/**
 * Finds out how far a share group is in a topic. It asks the share coordinators for the start offsets, and then the leaders for the
 * high watermarks. The lag is the number of offsets between the two that are not finished yet (KIP-1226).
 */

import { apis } from '../../protocol/apis.ts'
import { REPLICA_ID, SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { ShareStateClient } from '../coordinator/share-state-client.ts'
import { whenAll } from '../delayed/when-all.ts'
import type { BrokerChannel } from '../membership/broker-channel.ts'
import type { MetadataImage } from '../metadata/image.ts'

/** The start offset and the lag are −1 if they are not known. */
export interface Progress {
  readonly partitionIndex: number
  errorCode: number
  startOffset: number
  leaderEpoch: number
  lag: number
}

/** By partition: the progress to complete, and the start offset plus the finished records above it. */
type Finished = Map<number, { readonly progress: Progress; readonly offsets: number }>

export function noProgress(partitionIndex: number, error: number = errorCode.NONE): Progress {
  return { partitionIndex, errorCode: error, startOffset: -1, leaderEpoch: 0, lag: -1 }
}

export class ShareProgress {
  readonly #image: MetadataImage
  readonly #settings: BrokerSettings
  readonly #states: ShareStateClient
  readonly #channel: BrokerChannel

  constructor(image: MetadataImage, settings: BrokerSettings, states: ShareStateClient, channel: BrokerChannel) {
    this.#image = image
    this.#settings = settings
    this.#states = states
    this.#channel = channel
  }

  /** The topic must exist. Each partition has one result, even if it is named twice. */
  read(groupId: string, topicId: Uuid, indexes: readonly number[], done: (all: readonly Progress[]) => void): void {
    const topic = this.#image.topicById(topicId)
    assert(topic !== undefined, 'progress is read only for a topic that exists')
    const { name, partitions } = topic
    const all = Array.from(new Set(indexes), (index) => noProgress(index))
    const byLeader = new Map<number, Finished>()
    const summarize = (progress: Progress, finished: () => void): void => {
      const partition = progress.partitionIndex
      const leader = partitions[partition]?.leader
      if (leader === undefined) return finished()
      this.#states.call('summarize', { groupId, topicId, partition }, { leaderEpoch: 0 }, (error, summary) => {
        const { startOffset = -1, leaderEpoch = 0, deliveryCompleteCount = -1 } = summary ?? {}
        Object.assign(progress, { errorCode: error, startOffset: Math.max(startOffset, -1), leaderEpoch })
        if (startOffset >= 0 && deliveryCompleteCount >= 0) {
          const ofLeader: Finished = byLeader.get(leader) ?? new Map()
          byLeader.set(leader, ofLeader.set(partition, { progress, offsets: startOffset + deliveryCompleteCount }))
        }
        finished()
      })
    }
    const addLag = ([leader, asked]: [number, Finished], finished: () => void) =>
      this.#addLag(leader, name, asked, finished)
    whenAll(all, summarize, () => whenAll([...byLeader], addLag, () => done(all)))
  }

  stop(): void {
    this.#channel.close()
  }

  #addLag(leader: number, name: string, asked: Finished, done: () => void): void {
    const partitions = Array.from(asked.keys(), (partitionIndex) => ({
      partitionIndex,
      timestamp: SPECIAL_TIMESTAMP.latest,
    }))
    const timeoutMs = this.#settings.value('internal.request.timeout.ms')
    const body = { replicaId: REPLICA_ID.consumer, topics: [{ name, partitions }], timeoutMs }
    this.#channel.request(leader, apis.listOffsets, body, timeoutMs, (response) => {
      const ends = new Map(response?.topics[0]?.partitions.map((end) => [end.partitionIndex, end]))
      for (const [index, { progress, offsets }] of asked) {
        const end = ends.get(index)
        progress.errorCode = end?.errorCode ?? errorCode.LEADER_NOT_AVAILABLE
        if (end?.errorCode === errorCode.NONE) progress.lag = end.offset - offsets
      }
      done()
    })
  }
}
