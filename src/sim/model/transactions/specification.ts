/**
 * What a coordinator must do with a transactional id, as pure functions of its state. Source: KIP-98, KIP-360, KIP-588, KIP-890.
 *
 * | EndTxn, version 2 | abort, retry | abort     | commit, retry | commit    |
 * | ----------------- | ------------ | --------- | ------------- | --------- |
 * | Empty             | fenced       | new epoch | fenced        | invalid   |
 * | Ongoing           | fenced       | new epoch | fenced        | new epoch |
 * | CompleteAbort     | success      | new epoch | invalid       | invalid   |
 * | CompleteCommit    | invalid      | new epoch | success       | invalid   |
 *
 * A retry has the epoch before the stored one, and repeats a transaction of version 2; after any other, that epoch is fenced.
 * The old protocol keeps the epoch, so it cannot tell a retry from a new request.
 * While a transaction is prepared, every request must be retried. Only the old EndTxn and a verification check their sender first.
 */

import { errorCode } from '../../../protocol/errors.ts'
import type { AddCommand, Command, EndCommand, InitCommand } from './commands.ts'
import { isPreparing, type ProducerIdentity, producerOf, type Status, type StoredState } from './stored-state.ts'

/** The highest epoch that a producer receives. The one above is left for fencing it. */
export const EPOCH_MAX = 32_766

/** In an expected state, these stand for a newly allocated producer id and for the time of the write. */
export const NEW_ID = -2
const NOW = -2

/** A stored state, and what its coordinator remembers of it. */
export interface KnownState extends StoredState {
  /** The epoch with which the producer may retry the request that raised it, or −1. */
  readonly lastEpoch: number
}

export interface Decision {
  readonly code: number
  /** The state to store. The response waits until it is committed. */
  readonly next?: KnownState
  /** The producer id and epoch of the response. */
  readonly granted?: ProducerIdentity
}

const OK: Decision = { code: errorCode.NONE }
const FENCED: Decision = { code: errorCode.PRODUCER_FENCED }
const BUSY: Decision = { code: errorCode.CONCURRENT_TRANSACTIONS }
const INVALID: Decision = { code: errorCode.INVALID_TXN_STATE }
const UNMAPPED: Decision = { code: errorCode.INVALID_PRODUCER_ID_MAPPING }

const UNUSED: KnownState = {
  producerId: NEW_ID,
  producerEpoch: -1,
  lastEpoch: -1,
  previousProducerId: -1,
  nextProducerId: -1,
  status: 'Empty',
  timeoutMs: 0,
  partitions: [],
  startMs: -1,
  updatedMs: -1,
  format: 0,
  transactionVersion: 0,
}

/** `level` is the cluster's `transaction.version`, and `firstEpoch` the epoch that a new transactional id gets. */
export function decide(state: KnownState | undefined, command: Command, level: number, firstEpoch = 0): Decision {
  if (state !== undefined && mustRetry(state, command)) return BUSY
  if (command.kind === 'init') return init(state ?? { ...UNUSED, producerEpoch: firstEpoch - 1 }, command, level)
  if (state === undefined) return UNMAPPED
  if (command.kind !== 'end') return add(state, command)
  return command.isVersion2 ? endWithNewEpoch(state, command) : endInSameEpoch(state, command)
}

/** The coordinator aborts an ongoing transaction itself, and raises the epoch so that its producer cannot continue. */
export function fenced(state: KnownState, level: number): KnownState {
  if (level >= 2) return preparedWithNewEpoch(state, 'PrepareAbort')
  return { ...prepared(state, 'PrepareAbort'), producerEpoch: state.producerEpoch + 1, lastEpoch: -1 }
}

function prepared(state: KnownState, status: Status): KnownState {
  return { ...state, status, transactionVersion: 0, previousProducerId: -1 }
}

function preparedWithNewEpoch(state: KnownState, status: Status): KnownState {
  const lastEpoch = state.producerEpoch
  const nextProducerId = lastEpoch >= EPOCH_MAX ? NEW_ID : -1
  return { ...prepared(state, status), transactionVersion: 2, producerEpoch: lastEpoch + 1, lastEpoch, nextProducerId }
}

export function needsNewId({ producerId, nextProducerId }: KnownState): boolean {
  return producerId === NEW_ID || nextProducerId === NEW_ID
}

/** All markers of a prepared transaction are written. */
export function completed(state: KnownState): KnownState {
  const status = state.status === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort'
  const next = { ...state, status, partitions: [], previousProducerId: -1, nextProducerId: -1 } as const
  if (state.nextProducerId < 0) return next
  return { ...next, producerId: state.nextProducerId, producerEpoch: 0, previousProducerId: state.producerId }
}

/** The first field in which a stored state differs from the expected one, or undefined if there is none. */
export function differingField(expected: KnownState, actual: StoredState): keyof StoredState | undefined {
  const isId = (wanted: number, id: number) => (wanted === NEW_ID ? id >= 0 : id === wanted)
  if (actual.status !== expected.status) return 'status'
  if (!isId(expected.producerId, actual.producerId)) return 'producerId'
  if (actual.producerEpoch !== expected.producerEpoch) return 'producerEpoch'
  if (actual.partitions.join() !== expected.partitions.join()) return 'partitions'
  if (actual.timeoutMs !== expected.timeoutMs) return 'timeoutMs'
  if (actual.startMs !== (expected.startMs === NOW ? actual.updatedMs : expected.startMs)) return 'startMs'
  if (actual.format > 0 && actual.previousProducerId !== expected.previousProducerId) return 'previousProducerId'
  if (actual.format === 0 || actual.status === 'Empty' || actual.status === 'Ongoing') return undefined
  if (!isId(expected.nextProducerId, actual.nextProducerId)) return 'nextProducerId'
  return actual.transactionVersion === expected.transactionVersion ? undefined : 'transactionVersion'
}

function mustRetry(state: KnownState, command: Command): boolean {
  if (!isPreparing(state)) return false
  const checksSender = command.kind === 'verify' || (command.kind === 'end' && !command.isVersion2)
  return !checksSender || [state, completed(state)].map(producerOf).includes(producerOf(command))
}

function init(state: KnownState, command: InitCommand, level: number): Decision {
  const { producerId, producerEpoch } = state
  const continues = command.producerId >= 0 && producerId !== NEW_ID
  const isOfPreviousId = command.producerId === state.previousProducerId && command.producerEpoch >= EPOCH_MAX
  if (continues && command.producerId !== producerId && !isOfPreviousId) return FENCED
  if (state.status === 'Ongoing') return { ...BUSY, next: fenced(state, level) }
  const empty = { ...state, status: 'Empty', timeoutMs: command.timeoutMs, startMs: -1 } as const
  if (continues && command.producerEpoch !== producerEpoch) {
    return command.producerEpoch === state.lastEpoch ? granting(empty) : FENCED
  }
  const lastEpoch = continues ? producerEpoch : -1
  if (producerEpoch < EPOCH_MAX)
    return granting({ ...empty, producerEpoch: producerEpoch + 1, previousProducerId: -1, lastEpoch })
  return granting({ ...empty, producerId: NEW_ID, producerEpoch: 0, previousProducerId: producerId, lastEpoch })
}

function granting(next: KnownState): Decision {
  return { code: errorCode.NONE, next, granted: next }
}

function add(state: KnownState, { kind, producerId, producerEpoch, partitions }: AddCommand): Decision {
  if (producerId !== state.producerId) return UNMAPPED
  if (!isWriter(state, producerEpoch)) return FENCED
  const isOngoing = state.status === 'Ongoing'
  if (isOngoing && partitions.every((name) => state.partitions.includes(name))) return OK
  if (kind === 'verify') return { code: errorCode.TRANSACTION_ABORTABLE }
  const all = [...new Set([...state.partitions, ...partitions])].sort()
  const startMs = isOngoing ? state.startMs : NOW
  return { ...OK, next: { ...state, status: 'Ongoing', partitions: all, startMs, previousProducerId: -1 } }
}

/** The epoch above EPOCH_MAX only fences. No producer is given it, and a transaction in it could not be fenced in turn. */
function isWriter(state: KnownState, producerEpoch: number): boolean {
  return producerEpoch === state.producerEpoch && producerEpoch <= EPOCH_MAX
}

function endInSameEpoch(state: KnownState, { producerId, producerEpoch, isCommitted }: EndCommand): Decision {
  if (producerId !== state.producerId) return UNMAPPED
  if (producerEpoch !== state.producerEpoch) return FENCED
  const status = isCommitted ? 'PrepareCommit' : 'PrepareAbort'
  return state.status === 'Ongoing' ? { ...OK, next: prepared(state, status) } : repeated(state, isCommitted)
}

function endWithNewEpoch(state: KnownState, { producerId, producerEpoch, isCommitted }: EndCommand): Decision {
  const isOfPreviousId =
    producerId === state.previousProducerId && producerEpoch === EPOCH_MAX && state.producerEpoch === 0
  if (producerId !== state.producerId && !isOfPreviousId) return UNMAPPED
  if (isOfPreviousId || producerEpoch === state.producerEpoch - 1) {
    const isEnded = state.status !== 'Ongoing' && state.status !== 'Empty'
    return isEnded && state.transactionVersion === 2 ? { ...repeated(state, isCommitted), granted: state } : FENCED
  }
  if (!isWriter(state, producerEpoch)) return FENCED
  if (isCommitted && state.status !== 'Ongoing') return INVALID
  const begun = state.status === 'Ongoing' ? state : { ...state, startMs: NOW }
  const next = preparedWithNewEpoch(begun, isCommitted ? 'PrepareCommit' : 'PrepareAbort')
  return { ...OK, next, granted: needsNewId(next) ? { producerId: NEW_ID, producerEpoch: 0 } : next }
}

/** An EndTxn for a transaction that has been decided already. */
function repeated({ status }: KnownState, isCommitted: boolean): Decision {
  return status.endsWith(isCommitted ? 'Commit' : 'Abort') ? OK : INVALID
}
