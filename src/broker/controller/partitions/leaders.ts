/**
 * Writes the PartitionChange records for a broker that is fenced, unfenced, shut down or unregistered, or that loses a
 * directory. A departing broker leaves its ISRs, and a returning one may lead leaderless partitions.
 * `partition-change.ts` computes each change.
 *
 * Many partitions are changed in slices, one per event, so that other work does not wait long. The broker's own record
 * is in the last slice, so that a new controller redoes the operation if the old one failed halfway.
 */

import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { isActive } from '../../metadata/broker-image.ts'
import { ELIGIBLE_LEADER_REPLICAS } from '../../metadata/features.ts'
import { NO_LEADER, type PartitionImage } from '../../metadata/partition-image.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { Controller } from '../controller.ts'
import { FENCE, type PartitionChange, registrationChange, UNFENCE } from '../records.ts'
import { type Decided, notController } from '../refusal.ts'
import type { PartitionGoal } from './partition-change.ts'
import { changesOfTopic, type Serves } from './surroundings.ts'

/** Partition changes per batch. */
const SLICE = 400

/**
 * Fences brokers and moves their leaderships away. Brokers that expire together are fenced together, so that one does
 * not hand its partitions to another ([0019](../../../../docs/decisions/0019-silent-brokers-together.md)).
 */
export function fenceBrokers(controller: Controller, brokerIds: readonly number[], done: Decided): void {
  const finish = () => brokerIds.flatMap((brokerId) => changeOf(controller, brokerId, { fenced: FENCE }))
  leave(controller, brokerIds, { finish }, done)
}

/** Moves leaderships away from a broker that wants to stop. It stays a follower until it may stop. */
export function beginControlledShutdown(controller: Controller, brokerId: number, done: Decided): void {
  leave(controller, [brokerId], { finish: () => changeOf(controller, brokerId, { inControlledShutdown: 1 }) }, done)
}

/** Unfences a broker, so that it may lead again. */
export function unfenceBroker(controller: Controller, brokerId: number, done: Decided): void {
  let records = changeOf(controller, brokerId, { fenced: UNFENCE })
  inSlices(
    controller,
    () => {
      const changes = changesOnReturn(controller, brokerId, SLICE)
      const slice = [...records, ...changes]
      records = []
      return { slice, isLast: changes.length < SLICE }
    },
    done,
  )
}

/** How brokers leave their partitions. */
export interface Departure {
  /** The records that describe the cause. They start the last slice. */
  readonly finish: () => readonly MetadataRecord[]
  /** Whether the brokers may have lost records, which also removes them from the ELR. Default: false. */
  readonly isUnsafe?: boolean
  /** Which partitions they leave. Default: all. */
  readonly isMeant?: (partition: PartitionImage) => boolean
}

/** Removes brokers from every ISR that they may leave. */
export function leave(controller: Controller, brokerIds: readonly number[], departure: Departure, done: Decided): void {
  inSlices(
    controller,
    () => {
      const changes = changesOnLeave(controller, brokerIds, SLICE, departure)
      const isLast = changes.length < SLICE
      return { slice: isLast ? [...departure.finish(), ...changes] : changes, isLast }
    },
    done,
  )
}

/** Moves each partition for which `goalOf` returns a goal as close to that goal as currently possible. */
export function pursue(
  controller: Controller,
  goalOf: (partition: PartitionImage) => PartitionGoal | undefined,
  done: Decided,
): void {
  const serves = (id: number): boolean => isActive(controller.state.broker(id))
  const next = () => {
    const slice = changesWhere(controller, SLICE, serves, goalOf)
    return { slice, isLast: slice.length < SLICE }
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
  const directory = partition.directories[partition.replicas.indexOf(brokerId)]
  return directory !== undefined && directories.includes(directory)
}

function changeOf(
  { state }: Controller,
  brokerId: number,
  change: Parameters<typeof registrationChange>[1],
): readonly MetadataRecord[] {
  const registration = state.broker(brokerId)
  // The broker may have been unregistered between two slices.
  return registration === undefined ? [] : [registrationChange(registration, change)]
}

/** Decides one slice per event. `done` gets the result of the last slice, or the first refusal. */
function inSlices(
  controller: Controller,
  next: () => { readonly slice: readonly MetadataRecord[]; readonly isLast: boolean },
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
    const { slice, isLast } = next()
    controller.decide(slice, (refusal) => {
      if (isLast || refusal !== undefined) end(refusal)
    })
    if (isLast) return
    controller.options.observer.enter('change-in-slices')
    controller.options.world.clock.setTimer(0, () => controller.perform(step))
  }
  controller.perform(step)
}

function changesOnLeave(
  controller: Controller,
  brokerIds: readonly number[],
  max: number,
  { isUnsafe = false, isMeant = () => true }: Departure,
): PartitionChange[] {
  const { state } = controller
  const tracksEligible = state.featureLevel(ELIGIBLE_LEADER_REPLICAS) > 0
  const unsafe = isUnsafe ? { unsafeReplicas: brokerIds } : {}
  const stays = (id: number): boolean => !brokerIds.includes(id)
  const serves = (id: number): boolean => stays(id) && isActive(state.broker(id))
  return changesWhere(controller, max, serves, (partition) => {
    const { isr, eligibleLeaderReplicas, leader } = partition
    const leaves = [...isr, ...(isUnsafe ? eligibleLeaderReplicas : [])].some((id) => !stays(id))
    if (!leaves || !isMeant(partition)) return undefined
    const left = isr.filter(stays)
    // Without an ELR the ISR must keep one member. That is the leader, because it has the longest log.
    const last =
      tracksEligible || left.length > 0 ? [] : isr.filter((id, _, { length }) => length === 1 || id === leader)
    return { isr: [...left, ...last], ...unsafe }
  })
}

function changesOnReturn(controller: Controller, brokerId: number, max: number): PartitionChange[] {
  const serves = (id: number): boolean => id === brokerId || isActive(controller.state.broker(id))
  return changesWhere(controller, max, serves, ({ leader }) => (leader === NO_LEADER ? {} : undefined))
}

/** Up to `max` changes for partitions that have not reached their goal. */
function changesWhere(
  controller: Controller,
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
