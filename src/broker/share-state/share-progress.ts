/**
 * Finds out how far a share group is in a topic. It asks the share coordinators for the start offsets, and then the leaders for the
 * high watermarks. The lag is the number of offsets between the two that are not finished yet (KIP-1226).
 *
 * Progress from an earlier leader epoch counts only up to the end of that epoch. If the log has lost records, the stored state is
 * truncated there when a leader next reads it.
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

/**
 * By partition: the progress to complete, the start offset plus the finished records above it, and the leader epoch of the progress
 * if that has ended.
 */
type Finished = Map<
  number,
  { readonly progress: Progress; readonly offsets: number; readonly pastEpoch: number | undefined }
>

/** Where a log or one of its epochs ends. */
interface End {
  readonly errorCode: number
  readonly offset: number
}

const ENDLESS: End = { errorCode: errorCode.NONE, offset: Infinity }
const UNANSWERED: End = { errorCode: errorCode.LEADER_NOT_AVAILABLE, offset: Infinity }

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
      const { leader, leaderEpoch: currentEpoch = -1 } = partitions[partition] ?? {}
      if (leader === undefined) return finished()
      this.#states.call('summarize', { groupId, topicId, partition }, { leaderEpoch: 0 }, (error, summary) => {
        const { startOffset = -1, leaderEpoch = 0, deliveryCompleteCount = -1, progressEpoch = -1 } = summary ?? {}
        Object.assign(progress, { errorCode: error, startOffset: Math.max(startOffset, -1), leaderEpoch })
        if (startOffset >= 0 && deliveryCompleteCount >= 0) {
          const ofLeader: Finished = byLeader.get(leader) ?? new Map()
          const pastEpoch = progressEpoch >= 0 && progressEpoch < currentEpoch ? progressEpoch : undefined
          byLeader.set(
            leader,
            ofLeader.set(partition, { progress, offsets: startOffset + deliveryCompleteCount, pastEpoch }),
          )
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
    const timeoutMs = this.#settings.value('internal.request.timeout.ms')
    const replicaId = REPLICA_ID.consumer
    const ends = new Map<number, End>()
    const epochEnds = new Map<number, End>()
    const askEnds = (finished: () => void): void => {
      const partitions = Array.from(asked.keys(), (partitionIndex) => ({
        partitionIndex,
        timestamp: SPECIAL_TIMESTAMP.latest,
      }))
      this.#channel.request(
        leader,
        apis.listOffsets,
        { replicaId, topics: [{ name, partitions }], timeoutMs },
        timeoutMs,
        (response) => {
          for (const end of response?.topics[0]?.partitions ?? []) ends.set(end.partitionIndex, end)
          finished()
        },
      )
    }
    const askEpochEnds = (finished: () => void): void => {
      const partitions = [...asked].flatMap(([partition, { pastEpoch: leaderEpoch }]) =>
        leaderEpoch === undefined ? [] : { partition, leaderEpoch },
      )
      if (partitions.length === 0) return finished()
      this.#channel.request(
        leader,
        apis.offsetForLeaderEpoch,
        { replicaId, topics: [{ topic: name, partitions }] },
        timeoutMs,
        (response) => {
          for (const end of response?.topics[0]?.partitions ?? [])
            epochEnds.set(end.partition, {
              errorCode: end.errorCode,
              offset: end.endOffset < 0 ? Infinity : end.endOffset,
            })
          finished()
        },
      )
    }
    whenAll(
      [askEnds, askEpochEnds],
      (ask, finished) => ask(finished),
      () => {
        for (const [index, { progress, offsets, pastEpoch }] of asked) {
          const end = ends.get(index) ?? UNANSWERED
          const epochEnd = pastEpoch === undefined ? ENDLESS : (epochEnds.get(index) ?? UNANSWERED)
          progress.errorCode = end.errorCode || epochEnd.errorCode
          progress.startOffset = Math.min(progress.startOffset, epochEnd.offset)
          if (progress.errorCode === errorCode.NONE) progress.lag = end.offset - Math.min(offsets, epochEnd.offset)
        }
        done()
      },
    )
  }
}
