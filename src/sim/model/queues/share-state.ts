/**
 * The stored state of a share partition, how records change it, and what each request to its coordinator must make of it.
 * The values do not change. Source: KIP-932, KIP-1226.
 */

import { DELETED, type ShareStateOperation } from '../../../broker/coordinator/share-state-client.ts'
import type { StateRange } from '../../../broker/observe/queue-events.ts'
import type { ShareRecord } from '../../../protocol/share-records/table.ts'
import { codesIf } from '../error-codes.ts'

/** The ids of the states of a record. */
export const deliveryStates = { available: 0, acquired: 1, acknowledged: 2, archived: 4 } as const

export interface OffsetRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

export interface Delivery {
  readonly deliveryState: number
  readonly deliveryCount: number
}

export type StateBatch = OffsetRange & Delivery

export interface ShareState {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  /** −1 until a leader has chosen one. A deleted state has `DELETED`, and keeps its epoch. */
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  /** By offset. */
  readonly deliveries: ReadonlyMap<number, Delivery>
  /** The leader epoch in which its progress was stored, if it was read from records; −1 if they do not say. */
  readonly progressEpoch?: number
  /** The wall times of its creation and of its latest snapshot, if it was read from records. */
  readonly createdMs?: number
  readonly writtenMs?: number
}

/** What a request has for one partition. Each operation has only some of the fields. */
export interface StateFields extends Omit<ShareState, 'deliveries'> {
  readonly partition: number
  readonly stateBatches: readonly StateBatch[]
  readonly epochStarts?: readonly { readonly epoch: number; readonly startOffset: number }[]
}

/** Far more than any simulated log has. It keeps a wrong range from stalling the run. */
const OFFSETS_MAX = 100_000

/** Each offset from `fromOffset` on, with its range. */
export function* offsetsIn<Range extends OffsetRange>(ranges: readonly Range[], fromOffset = -Infinity) {
  for (const range of ranges) {
    const first = Math.max(range.firstOffset, fromOffset)
    const last = Math.min(range.lastOffset, first + OFFSETS_MAX)
    for (let offset = first; offset <= last; offset++) yield [offset, range] as const
  }
}

export function isLive(state: Pick<ShareState, 'startOffset'> | undefined): boolean {
  return state !== undefined && state.startOffset !== DELETED
}

/** A snapshot can be written in parts, so it adds to the state that it continues. */
export function withStateRecord(before: ShareState | undefined, { type, value }: ShareRecord): ShareState | undefined {
  if (value === null) return type === 'ShareSnapshot' && isLive(before) ? undefined : before
  const { deliveryCompleteCount, stateBatches, progressEpoch } = value
  if (type === 'ShareUpdate') {
    if (before === undefined) return undefined
    const startOffset = value.startOffset === -1 ? before.startOffset : value.startOffset
    const leaderEpoch = Math.max(before.leaderEpoch, value.leaderEpoch)
    return withBatches({ ...before, startOffset, leaderEpoch, deliveryCompleteCount, progressEpoch }, stateBatches)
  }
  const { stateEpoch, leaderEpoch, startOffset, createTimestamp: createdMs, writeTimestamp: writtenMs } = value
  const continues =
    stateEpoch === before?.stateEpoch && createdMs === before.createdMs && startOffset >= before.startOffset
  const deliveries = continues ? before.deliveries : new Map()
  return withBatches(
    { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, deliveries, progressEpoch, createdMs, writtenMs },
    stateBatches,
  )
}

/** Writes may be reordered. A final state wins, and then the higher count. */
function withBatches(state: ShareState, batches: readonly StateBatch[]): ShareState {
  const rankOf = ({ deliveryState: id, deliveryCount: count }: Delivery): number =>
    (id >= deliveryStates.acknowledged ? 2 ** 30 : 0) + count * 256 + id
  const deliveries = new Map([...state.deliveries].filter(([offset]) => offset >= state.startOffset))
  for (const [offset, written] of offsetsIn(batches, state.startOffset)) {
    const stored = deliveries.get(offset)
    if (stored === undefined || rankOf(written) > rankOf(stored)) deliveries.set(offset, written)
  }
  return { ...state, deliveries }
}

/** The deliveries in order, with equal neighbours joined. */
export function batchesOf({ deliveries }: ShareState): readonly StateBatch[] {
  const batches: StateBatch[] = []
  for (const [offset, { deliveryState, deliveryCount }] of [...deliveries].sort(([one], [other]) => one - other)) {
    const last = batches.at(-1)
    const continues =
      last?.lastOffset === offset - 1 && last.deliveryState === deliveryState && last.deliveryCount === deliveryCount
    batches.push({
      firstOffset: continues ? batches.pop()!.firstOffset : offset,
      lastOffset: offset,
      deliveryState,
      deliveryCount,
    })
  }
  return batches
}

/** For messages and comparisons: `3-5 acknowledged (1), 7 available (2)`, or `nothing`. */
export function describeBatches(batches: readonly StateBatch[]): string {
  const describe = ({ firstOffset: first, lastOffset: last, deliveryState: id, deliveryCount }: StateBatch) => {
    const [name = `in state ${id}`] = Object.entries(deliveryStates).find(([, each]) => each === id) ?? []
    return `${first === last ? first : `${first}-${last}`} ${name} (${deliveryCount})`
  }
  return batches.map(describe).join(', ') || 'nothing'
}

/** As `describeBatches`, for the ranges that a leader reports. */
export function describeRanges(ranges: readonly StateRange[]): string {
  return describeBatches(ranges.map((range) => ({ ...range, deliveryState: deliveryStates[range.state] })))
}

/** Two states are the same if their descriptions are. */
export function describeState(state: ShareState | undefined): string {
  if (state === undefined) return 'no state'
  const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = state
  if (startOffset === DELETED) return `a deletion in epoch ${stateEpoch}`
  const above = `${deliveryCompleteCount} finished above it, and ${describeBatches(batchesOf(state))}`
  return `epoch ${stateEpoch} with leader epoch ${leaderEpoch}, start offset ${startOffset}, ${above}`
}

/** The errors that apply to a request about an existing partition. */
export function errorsOf(operation: ShareStateOperation, asked: StateFields, state: ShareState | undefined) {
  const { stateEpoch = -1, leaderEpoch = -1 } = state ?? {}
  const isDeleted = state !== undefined && !isLive(state)
  if (operation === 'initialize') {
    const reusesEpoch = isDeleted && isLive(asked) && asked.stateEpoch === stateEpoch
    return codesIf({
      INVALID_REQUEST: asked.stateEpoch < 0,
      FENCED_STATE_EPOCH: asked.stateEpoch < stateEpoch || reusesEpoch,
    })
  }
  if (operation !== 'read' && operation !== 'write') return []
  const isWrite = operation === 'write'
  return codesIf({
    INVALID_REQUEST: asked.leaderEpoch < 0 || state === undefined || (isWrite ? asked.stateEpoch < 0 : isDeleted),
    FENCED_LEADER_EPOCH: isLive(state) && asked.leaderEpoch < leaderEpoch,
    FENCED_STATE_EPOCH: isWrite && state !== undefined && (isDeleted || asked.stateEpoch !== stateEpoch),
  })
}

/** The state after a request to which no error applies. */
export function stateAfter(operation: ShareStateOperation, asked: StateFields, state: ShareState | undefined) {
  if (operation === 'summarize') return state
  if (operation === 'delete') return isLive(state) ? undefined : state
  if (operation === 'initialize') return initialized(asked, state)
  if (operation === 'read') return withoutLostProgress({ ...state!, leaderEpoch: asked.leaderEpoch }, asked)
  const startOffset = Math.max(state!.startOffset, asked.startOffset)
  // A count is valid only with the start offset that it was counted from.
  const counts = [state!, asked].map((one) => (one.startOffset === startOffset ? one.deliveryCompleteCount : -1))
  return withBatches({ ...state!, startOffset, deliveryCompleteCount: Math.max(...counts) }, asked.stateBatches)
}

/** A read removes the progress in records of a later epoch than the one in which it was stored. */
function withoutLostProgress(state: ShareState, { epochStarts = [] }: StateFields): ShareState {
  const { progressEpoch = -1 } = state
  const later = epochStarts.filter(({ epoch }) => progressEpoch >= 0 && epoch > progressEpoch)
  const endOffset = Math.max(0, later[0]?.startOffset ?? Infinity)
  const deliveries = new Map([...state.deliveries].filter(([offset]) => offset < endOffset))
  if (state.startOffset <= endOffset && deliveries.size === state.deliveries.size) return state
  const finished = [...deliveries.values()].filter(({ deliveryState }) => deliveryState >= deliveryStates.acknowledged)
  return {
    ...state,
    startOffset: Math.min(state.startOffset, endOffset),
    deliveryCompleteCount: finished.length,
    deliveries,
  }
}

function initialized(asked: StateFields, state: ShareState | undefined): ShareState {
  const { stateEpoch, startOffset } = asked
  const isRepeated =
    stateEpoch === state?.stateEpoch && isLive(asked) === isLive(state) && startOffset <= state.startOffset
  if (isRepeated) return state
  return {
    stateEpoch,
    leaderEpoch: isLive(asked) ? (state?.leaderEpoch ?? 0) : 0,
    startOffset: startOffset < DELETED ? -1 : startOffset,
    deliveryCompleteCount: startOffset < 0 ? -1 : 0,
    deliveries: new Map(),
  }
}
