/**
 * Writes the PartitionChange records for a broker that is fenced, unfenced, shut down or unregistered, or that loses a
 * directory. A departing broker leaves its ISRs, and a returning one may lead leaderless partitions.
 * `partition-change.ts` computes each change.
 *
 * Many partitions are changed in slices, one per event, so that other work does not wait long. The broker's own record
 * is in the last slice, so that a new controller redoes the operation if the old one failed halfway.
 */

import { NO_LEADER } from '../../../protocol/constants.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { isActive } from '../../metadata/broker-image.ts'
import { directoryIn, type PartitionImage } from '../../metadata/partition-image.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { Decider } from '../decider.ts'
import { FENCE, type PartitionChange, registrationChange, UNFENCE } from '../records.ts'
import { type Decided, notController } from '../refusal.ts'
import type { PartitionGoal } from './partition-change.ts'
import { changesOfTopic, type Serves } from './surroundings.ts'

/**
 * Fences brokers and moves their leaderships away. Brokers that expire together are fenced together, so that one does
 * not hand its partitions to another.
 *
 * Kafka 4.2 fences them one by one. A new controller gives dead brokers a fresh session too, so a live one that is cut off may then be
 * fenced first. The dead ones keep the ISR at `min.insync.replicas`, and the only replica that has lost nothing does not become
 * eligible. That can still happen here if the sessions expire at different times.
 */
export function fenceBrokers(controller: Decider, brokerIds: readonly number[], done: Decided): void {
  const finish = (leaving: readonly number[]) =>
    leaving.flatMap((brokerId) => changeOf(controller, brokerId, { fenced: FENCE }))
  leave(controller, brokerIds, { finish }, done)
}

/** Moves leaderships away from a broker that wants to stop. It stays a follower until it may stop. */
export function beginControlledShutdown(controller: Decider, brokerId: number, done: Decided): void {
  const finish = (leaving: readonly number[]) =>
    leaving.flatMap((id) => changeOf(controller, id, { inControlledShutdown: 1 }))
  leave(controller, [brokerId], { finish }, done)
}

/** Unfences a broker, so that it may lead again. */
export function unfenceBroker(controller: Decider, brokerId: number, done: Decided): void {
  let records = changeOf(controller, brokerId, { fenced: UNFENCE })
  const next = (max: number) => {
    // After the first slice the state says whether the broker is active. It may have been fenced again.
    const serves = (id: number): boolean =>
      (id === brokerId && records.length > 0) || isActive(controller.state.broker(id))
    const changes = changesWhere(controller, max, serves, ({ leader }) => (leader === NO_LEADER ? {} : undefined))
    const slice = [...records, ...changes]
    records = []
    return { slice, isLast: changes.length < max }
  }
  inSlices(controller, next, (refusal) => {
    if (refusal !== undefined) controller.retryElections()
    done(refusal)
  })
}

/** How brokers leave their partitions. */
export interface Departure {
  /**
   * The records that describe the cause. They start the last slice. `leaving` omits the brokers that were registered again or
   * unregistered between two slices.
   */
  readonly finish: (leaving: readonly number[]) => readonly MetadataRecord[]
  /** Whether the brokers may have lost records, which also removes them from the ELR. Default: false. */
  readonly isUnsafe?: boolean
  /** Which partitions they leave. Default: all. */
  readonly isMeant?: (partition: PartitionImage) => boolean
}

/** Removes brokers from every ISR that they may leave. */
export function leave(controller: Decider, brokerIds: readonly number[], departure: Departure, done: Decided): void {
  const epochOf = (id: number) => controller.state.broker(id)?.brokerEpoch
  const epochs = brokerIds.map(epochOf)
  const { departures } = controller
  let hasSeveralSlices = false
  const stillLeaving = () => brokerIds.filter((id, at) => epochOf(id) === epochs[at])
  const next = (max: number) => {
    const leaving = stillLeaving()
    const changes = changesOnLeave(controller, leaving, max, departure)
    const isLast = changes.length < max
    hasSeveralSlices ||= !isLast
    if (isLast) departures.delete(stillLeaving)
    else departures.add(stillLeaving)
    return { slice: isLast ? [...departure.finish(leaving), ...changes] : changes, isLast }
  }
  inSlices(controller, next, (refusal) => {
    // If the brokers stay after all, they must lead the partitions that the earlier slices left without a leader.
    departures.delete(stillLeaving)
    if (refusal !== undefined && hasSeveralSlices) controller.retryElections()
    done(refusal)
  })
}

/** Moves each partition for which `goalOf` returns a goal as close to that goal as currently possible. */
export function pursue(
  controller: Decider,
  goalOf: (partition: PartitionImage) => PartitionGoal | undefined,
  done: Decided,
): void {
  const serves = (id: number): boolean => isActive(controller.state.broker(id))
  const next = (max: number) => {
    const slice = changesWhere(controller, max, serves, goalOf)
    return { slice, isLast: slice.length < max }
  }
  inSlices(controller, next, done)
}

/** Whether the broker leads any partition. */
export function leadsSomething(state: ClusterState, brokerId: number): boolean {
  for (const { leader } of state.partitions()) if (leader === brokerId) return true
  return false
}

/** Whether the broker's replica is in one of these directories. */
export function liesIn(partition: PartitionImage, brokerId: number, directories: readonly Uuid[]): boolean {
  const directory = directoryIn(partition, brokerId)
  return directory !== undefined && directories.includes(directory)
}

function changeOf(
  { state }: Decider,
  brokerId: number,
  change: Parameters<typeof registrationChange>[1],
): readonly MetadataRecord[] {
  return [registrationChange(state.broker(brokerId)!, change)]
}

/** Decides one slice per event. `done` gets the result of the last slice, or the first refusal. */
function inSlices(
  controller: Decider,
  next: (max: number) => { readonly slice: readonly MetadataRecord[]; readonly isLast: boolean },
  done: Decided,
): void {
  const { epoch } = controller
  let isOver = false
  const end: Decided = (refusal) => {
    if (isOver) return
    isOver = true
    done(refusal)
  }
  const step = (): void => {
    if (isOver) return
    if (controller.epoch !== epoch) return end(notController())
    const { slice, isLast } = next(controller.slicePartitions)
    controller.decide(slice, (refusal) => {
      if (isLast || refusal !== undefined) end(refusal)
    })
    if (isLast) return
    controller.options.observer.enter('change-in-slices')
    controller.options.world.clock.setTimer(0, () => controller.perform(step))
  }
  controller.proceed(step)
}

function changesOnLeave(
  controller: Decider,
  brokerIds: readonly number[],
  max: number,
  { isUnsafe = false, isMeant = () => true }: Departure,
): PartitionChange[] {
  const { state } = controller
  const unsafe = isUnsafe ? { unsafeReplicas: brokerIds } : {}
  const stays = (id: number): boolean => !brokerIds.includes(id)
  const serves = (id: number): boolean => stays(id) && isActive(state.broker(id))
  return changesWhere(controller, max, serves, (partition) => {
    const { isr, eligibleLeaderReplicas, leader } = partition
    const leaves = [...isr, ...(isUnsafe ? eligibleLeaderReplicas : [])].some((id) => !stays(id))
    if (!leaves || !isMeant(partition)) return undefined
    const left = isr.filter(stays)
    // Without an ELR the ISR must keep one member. That is the leader, if there is one, because it has the longest log.
    const last = state.tracksEligible || left.length > 0 ? [] : leader === NO_LEADER ? isr.slice(0, 1) : [leader]
    return { isr: [...left, ...last], ...unsafe }
  })
}

/** Up to `max` changes for partitions that have not reached their goal. */
function changesWhere(
  controller: Decider,
  max: number,
  serves: Serves,
  goalOf: (partition: PartitionImage) => PartitionGoal | undefined,
): PartitionChange[] {
  const changes: PartitionChange[] = []
  for (const { name, partitions } of controller.state.topics()) {
    let changeOf: ReturnType<typeof changesOfTopic> | undefined
    for (const partition of partitions) {
      const goal = goalOf(partition)
      if (goal === undefined) continue
      changeOf ??= changesOfTopic(controller, name, serves)
      const change = changeOf(partition, goal)
      if (change === undefined) continue
      changes.push(change)
      if (changes.length === max) return changes
    }
  }
  return changes
}
