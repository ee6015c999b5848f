/**
 * The transitions of a transactional id, as pure functions of its committed state.
 *
 * - none, Empty, Complete* → Empty: InitProducerId.
 * - Empty, Complete*, Ongoing → Ongoing: partitions are added.
 * - Ongoing → Prepare*: EndTxn. To PrepareAbort also by a timeout, or by InitProducerId of another instance.
 * - Empty, Complete* → PrepareAbort: a producer of protocol 2 aborts before it has added a partition.
 * - Prepare* → Complete*: all markers are written. Until then, requests must be retried.
 *
 * Source: Kafka's `TransactionCoordinator` and `TransactionMetadata`; KIP-98, KIP-360, KIP-890.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { NONE } from '../../protocol/record-batch.ts'
import { assert } from '../../world/assert.ts'
import type { TransactionRules } from './rules.ts'
import {
  EPOCH_MAX,
  isIdle,
  isPrepared,
  mergedPartitions,
  type ProducerEpoch,
  type TransactionPartitions,
  type TransactionState,
} from './transaction-state.ts'

export interface StepContext {
  readonly rules: TransactionRules
  /** Milliseconds since the Unix epoch. */
  readonly nowMs: number
  /** The cluster's `transaction.version`. */
  readonly level: number
  /** An unused producer id. It is provided after the step has returned `needs-producer-id`. */
  readonly freshProducerId: number | undefined
  /** The epoch of a new transactional id. Default: 0. */
  readonly firstEpoch?: number
}

/** A response. The producer id and epoch are −1 unless the producer continues with them. */
export interface Reply extends ProducerEpoch {
  readonly errorCode: ErrorCode
}

/** The reply is sent once the next state, if there is one, is committed. */
export type Step = { readonly next?: TransactionState; readonly reply: Reply } | 'needs-producer-id'

export interface InitRequest {
  readonly timeoutMs: number
  /** The id and epoch of a producer that continues after an error. */
  readonly current: ProducerEpoch | undefined
}

export interface AddRequest extends ProducerEpoch {
  readonly partitions: TransactionPartitions
  readonly protocol: number
}

export interface EndRequest extends ProducerEpoch {
  readonly isCommit: boolean
  readonly protocol: number
}

export function replyOf(code: ErrorCode): Reply {
  return { errorCode: code, producerId: NONE, producerEpoch: NONE }
}

/** Gives the producer a new epoch. An open transaction is aborted first, and the producer must then retry. */
export function initProducer(state: TransactionState | undefined, request: InitRequest, context: StepContext): Step {
  const { current, timeoutMs } = request
  const empty = (producerId: number | undefined, producerEpoch: number, lastProducerEpoch: number): Step => {
    if (producerId === undefined) return 'needs-producer-id'
    const next: TransactionState = {
      status: 'Empty',
      producerId,
      producerEpoch,
      lastProducerEpoch,
      timeoutMs,
      partitions: new Map(),
      startMs: NONE,
      updatedMs: context.nowMs,
      protocol: state?.protocol ?? 0,
      nextProducerId: NONE,
      previousProducerId: state === undefined ? NONE : previousIdOf(state, producerId, producerEpoch),
    }
    return { next, reply: success(next) }
  }
  if (state === undefined) return empty(context.freshProducerId, context.firstEpoch ?? 0, NONE)
  if (isPrepared(state)) return refusal(context.rules.errorWhilePrepared('init', state, current))
  if (current !== undefined && current.producerId !== state.producerId && !wasReplaced(state, current)) {
    return refusal(errorCode.PRODUCER_FENCED)
  }
  if (state.status === 'Ongoing') return fence(state, context)
  const sent = current?.producerEpoch ?? NONE
  const isRetry = current !== undefined && sent === state.lastProducerEpoch
  if (isRetry && state.producerEpoch < EPOCH_MAX) return empty(state.producerId, state.producerEpoch, sent)
  if (current !== undefined && !isRetry && !context.rules.isCurrentEpoch(sent, state.producerEpoch)) {
    return refusal(errorCode.PRODUCER_FENCED)
  }
  return isExhausted(state)
    ? empty(context.freshProducerId, 0, sent)
    : empty(state.producerId, state.producerEpoch + 1, sent)
}

/** Adds partitions to the open transaction, or begins one. */
export function addPartitions(
  state: TransactionState | undefined,
  request: AddRequest,
  { rules, nowMs }: StepContext,
): Step {
  if (state !== undefined && isPrepared(state)) return refusal(rules.errorWhilePrepared('add', state, request))
  const problem = writerProblem(state, request)
  if (state === undefined || problem !== errorCode.NONE) return refusal(problem)
  const reply = replyOf(errorCode.NONE)
  const isOpen = state.status === 'Ongoing'
  if (isOpen && containsAll(state.partitions, request.partitions)) return { reply }
  const next: TransactionState = {
    ...state,
    status: 'Ongoing',
    previousProducerId: NONE,
    updatedMs: nowMs,
    protocol: request.protocol,
    partitions: mergedPartitions([...state.partitions, ...request.partitions]),
    startMs: isOpen ? state.startMs : nowMs,
  }
  return { next, reply }
}

/** Why this producer may not write in a transaction now, or NONE. */
export function writerProblem(state: TransactionState | undefined, writer: ProducerEpoch): ErrorCode {
  if (state !== undefined && isWaitingForMarkers(state, writer)) return errorCode.CONCURRENT_TRANSACTIONS
  if (state?.producerId !== writer.producerId) return errorCode.INVALID_PRODUCER_ID_MAPPING
  const isFenced = state.producerEpoch !== writer.producerEpoch || writer.producerEpoch === EPOCH_MAX
  return isFenced ? errorCode.PRODUCER_FENCED : errorCode.NONE
}

/** Decides the outcome of the open transaction, or recognizes a retry of that request. */
export function endTransaction(state: TransactionState | undefined, request: EndRequest, context: StepContext): Step {
  if (state === undefined) return refusal(errorCode.INVALID_PRODUCER_ID_MAPPING)
  if (context.rules.endsWithNewEpoch(request.protocol)) return endWithNewEpoch(state, request, context)
  if (isWaitingForMarkers(state, request)) return refusal(context.rules.errorWhilePrepared('end', state, request))
  if (request.producerId !== state.producerId) return refusal(errorCode.INVALID_PRODUCER_ID_MAPPING)
  if (request.producerEpoch !== state.producerEpoch) return refusal(errorCode.PRODUCER_FENCED)
  if (state.status !== 'Ongoing') return repeatedEnd(state, request)
  return { next: { ...prepared(state, request.isCommit, context), protocol: 0 }, reply: success(state) }
}

/** Aborts a transaction that has timed out. */
export function abortTimedOut(state: TransactionState, context: StepContext): Step {
  if (context.rules.fencesAtTimeout) return fence(state, context)
  return { next: { ...prepared(state, false, context), protocol: 0 }, reply: replyOf(errorCode.NONE) }
}

/** The state after all markers of a prepared transaction are written. */
export function completed(state: TransactionState, nowMs: number): TransactionState {
  assert(isPrepared(state), 'only a prepared transaction completes')
  const status = state.status === 'PrepareCommit' ? 'CompleteCommit' : 'CompleteAbort'
  const previousProducerId = state.nextProducerId === NONE ? NONE : state.producerId
  const ended = { status, previousProducerId, nextProducerId: NONE, partitions: new Map(), updatedMs: nowMs } as const
  return { ...state, ...ended, ...afterCompletion(state) }
}

/** In protocol 2, a request with the current epoch ends a new transaction, and one with the epoch before is a retry. */
function endWithNewEpoch(state: TransactionState, request: EndRequest, context: StepContext): Step {
  if (isPrepared(state)) return refusal(context.rules.errorWhilePrepared('end', state, request))
  const isRetryOfReplacedId =
    wasReplaced(state, request) && request.producerEpoch < EPOCH_MAX && state.producerEpoch === 0
  if (request.producerId !== state.producerId && !isRetryOfReplacedId)
    return refusal(errorCode.INVALID_PRODUCER_ID_MAPPING)
  // A transaction of the old protocol has not raised the epoch, so the epoch before it is that of a fenced producer.
  const hasEnded = state.status !== 'Ongoing' && state.status !== 'Empty' && state.protocol === 2
  if (isRetryOfReplacedId || request.producerEpoch + 1 === state.producerEpoch) {
    return hasEnded ? repeatedEnd(state, request) : refusal(errorCode.PRODUCER_FENCED)
  }
  const problem = writerProblem(state, request)
  if (problem !== errorCode.NONE) return refusal(problem)
  if (isIdle(state) && request.isCommit) return refusal(errorCode.INVALID_TXN_STATE)
  const next = withNewEpoch(prepared(state, request.isCommit, context), context)
  return next === undefined ? 'needs-producer-id' : { next, reply: success(afterCompletion(next)) }
}

/** Responds to EndTxn if no transaction is open. It succeeds only as a retry of the last decision. */
function repeatedEnd(state: TransactionState, { isCommit }: EndRequest): Step {
  if (state.status === (isCommit ? 'CompleteCommit' : 'CompleteAbort')) return { reply: success(state) }
  return refusal(errorCode.INVALID_TXN_STATE)
}

/** Whether a transaction is being completed, and the sender has its id and epoch or those that follow it. */
function isWaitingForMarkers(state: TransactionState, sender: ProducerEpoch): boolean {
  const isSender = ({ producerId, producerEpoch }: ProducerEpoch) =>
    producerId === sender.producerId && producerEpoch === sender.producerEpoch
  return isPrepared(state) && (isSender(state) || isSender(afterCompletion(state)))
}

/** Aborts the open transaction with a higher epoch, which fences its producer here and at its partitions. */
function fence(state: TransactionState, context: StepContext): Step {
  assert(state.status === 'Ongoing', 'only an open transaction is aborted by the coordinator')
  const aborted = prepared(state, false, context)
  const producerEpoch = Math.min(state.producerEpoch + 1, EPOCH_MAX)
  // An open transaction has the highest epoch only if another implementation wrote it. Its marker must then keep the epoch.
  const next =
    context.level >= 2 && state.producerEpoch < EPOCH_MAX
      ? withNewEpoch(aborted, context)
      : { ...aborted, producerEpoch, lastProducerEpoch: NONE, protocol: 0 }
  return next === undefined ? 'needs-producer-id' : { next, reply: replyOf(errorCode.CONCURRENT_TRANSACTIONS) }
}

function prepared(state: TransactionState, isCommit: boolean, { nowMs }: StepContext): TransactionState {
  const startMs = state.status === 'Ongoing' ? state.startMs : nowMs
  return {
    ...state,
    status: isCommit ? 'PrepareCommit' : 'PrepareAbort',
    previousProducerId: NONE,
    startMs,
    updatedMs: nowMs,
  }
}

/** Returns undefined if the epochs are exhausted and there is no fresh producer id. */
function withNewEpoch(state: TransactionState, { freshProducerId }: StepContext): TransactionState | undefined {
  const nextProducerId = isExhausted(state) ? freshProducerId : NONE
  if (nextProducerId === undefined) return undefined
  const { producerEpoch } = state
  return { ...state, producerEpoch: producerEpoch + 1, lastProducerEpoch: producerEpoch, nextProducerId, protocol: 2 }
}

function afterCompletion({ producerId, producerEpoch, nextProducerId }: TransactionState): ProducerEpoch {
  return nextProducerId === NONE ? { producerId, producerEpoch } : { producerId: nextProducerId, producerEpoch: 0 }
}

/** A retry changes neither id nor epoch, and must stay recognizable. */
function previousIdOf(state: TransactionState, producerId: number, producerEpoch: number): number {
  if (producerId !== state.producerId) return state.producerId
  return producerEpoch === state.producerEpoch ? state.previousProducerId : NONE
}

/** Whether the producer has not yet learned that its exhausted id was replaced. */
function wasReplaced({ previousProducerId }: TransactionState, producer: ProducerEpoch): boolean {
  return previousProducerId !== NONE && producer.producerId === previousProducerId && isExhausted(producer)
}

function isExhausted({ producerEpoch }: ProducerEpoch): boolean {
  return producerEpoch >= EPOCH_MAX - 1
}

function containsAll(all: TransactionPartitions, some: TransactionPartitions): boolean {
  return [...some].every(([topic, indexes]) => [...indexes].every((index) => all.get(topic)?.has(index)))
}

function success({ producerId, producerEpoch }: ProducerEpoch): Reply {
  return { errorCode: errorCode.NONE, producerId, producerEpoch }
}

function refusal(code: ErrorCode): Step {
  return { reply: replyOf(code) }
}
