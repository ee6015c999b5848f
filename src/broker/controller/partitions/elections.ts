/**
 * Handles ElectLeaders (KIP-183, KIP-460). A preferred election picks a partition's first replica. An unclean election
 * picks any live replica if no in-sync replica is alive, and may lose records.
 *
 * Each requested partition gets an outcome. A request for all partitions omits those that need no election.
 * `partition-change.ts` chooses the leader. Messages and codes match Kafka's `ReplicationControlManager.electLeaders`.
 */

import { ELECTION_TYPE, NO_LEADER } from '../../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { Controller } from '../controller.ts'
import { type Deadline, whyNotBegin } from '../deadline.ts'
import type { PartitionChange } from '../records.ts'
import { Refusal } from '../refusal.ts'
import { RECORDS_MAX, tooLarge } from '../topic-creation.ts'
import { changesOfTopic } from './surroundings.ts'

/** The partitions of one topic in the request. */
export interface ElectionTarget {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** An ElectLeaders request. Without a deadline it never times out. */
export interface Elections {
  readonly electionType: number
  /** Null means all partitions. */
  readonly targets: readonly ElectionTarget[] | null
  readonly deadline?: Deadline
}

export interface ElectionOutcome {
  readonly topic: string
  readonly partitionResult: readonly {
    readonly partitionId: number
    readonly errorCode: ErrorCode
    readonly errorMessage: string | null
  }[]
}

/** Elects leaders; `done` gets the outcomes once they are committed. */
export function electLeaders(
  controller: Controller,
  elections: Elections,
  done: (outcomes: readonly ElectionOutcome[] | Refusal) => void,
): void {
  controller.perform(() => electNow(controller, elections, done))
}

function electNow(
  controller: Controller,
  { electionType, targets, deadline }: Elections,
  done: (outcomes: readonly ElectionOutcome[] | Refusal) => void,
): void {
  // An empty request cannot time out.
  const notBegun = whyNotBegin(controller, targets?.length === 0 ? undefined : deadline)
  if (notBegun !== undefined) return done(notBegun)
  if (electionType !== ELECTION_TYPE.preferred && electionType !== ELECTION_TYPE.unclean) {
    return done(new Refusal(errorCode.INVALID_REQUEST, `Unknown election type ${electionType}`))
  }
  const records: MetadataRecord[] = []
  const outcomes = (targets ?? everything(controller.state)).map(({ topic, partitions }): ElectionOutcome => {
    const results = partitions.map((partitionId) => {
      const change = elect(controller, topic, partitionId, electionType)
      if (change instanceof Refusal) {
        return { partitionId, errorCode: change.errorCode, errorMessage: change.errorMessage }
      }
      records.push(change)
      return { partitionId, errorCode: errorCode.NONE, errorMessage: null }
    })
    const isReported = (code: ErrorCode): boolean => targets !== null || code !== errorCode.ELECTION_NOT_NEEDED
    return { topic, partitionResult: results.filter((result) => isReported(result.errorCode)) }
  })
  if (records.length > RECORDS_MAX) return done(tooLarge())
  controller.decide(records, (refusal) => done(refusal ?? outcomes))
}

function everything(state: ClusterState): ElectionTarget[] {
  return [...state.topics()].map(({ name: topic, partitions }) => ({
    topic,
    partitions: partitions.map(({ index }) => index),
  }))
}

function elect(controller: Controller, name: string, index: number, electionType: number): PartitionChange | Refusal {
  const unknown = (what: string): Refusal => new Refusal(errorCode.UNKNOWN_TOPIC_OR_PARTITION, what)
  const topic = controller.state.topicNamed(name)
  if (topic === undefined) return unknown(`No such topic as ${name}`)
  const partition = topic.partitions[index]
  if (partition === undefined) return unknown(`No such partition as ${name}-${index}`)
  const isPreferred = electionType === ELECTION_TYPE.preferred
  if (isPreferred ? partition.leader === partition.replicas[0] : partition.leader !== NO_LEADER) {
    return new Refusal(errorCode.ELECTION_NOT_NEEDED, 'Leader election not needed for topic partition.')
  }
  const change = changesOfTopic(controller, name)(partition, { election: isPreferred ? 'preferred' : 'unclean' })
  // A change may elect nobody, for example if it only clears the ELR after that feature was disabled.
  const wanted = (change?.replicas ?? partition.replicas).slice(0, isPreferred ? 1 : undefined)
  if (change !== undefined && wanted.includes(change.leader)) return change
  return isPreferred
    ? new Refusal(errorCode.PREFERRED_LEADER_NOT_AVAILABLE, 'The preferred leader was not available.')
    : new Refusal(errorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, 'Eligible topic partition leaders are not available.')
}
