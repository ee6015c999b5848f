/** The records that a producer was given, and each attempt to write them. */

import type { ProducerSettings } from '../../../client/options.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { type BatchHeader, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { RecordInput } from '../../../protocol/record-batch-encode.ts'
import type { Attempt } from './attempt.ts'
import type { EventOf, RoleClient } from './role.ts'

/** A leader may return these after it has appended the batch. */
const ERRORS_AFTER_APPEND: readonly number[] = [
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.REQUEST_TIMED_OUT,
  errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  errorCode.KAFKA_STORAGE_ERROR,
  errorCode.UNKNOWN_SERVER_ERROR,
]

/** The leader refuses the batch's producer epoch or sequence numbers. */
export const SEQUENCE_ERRORS: readonly number[] = [
  errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCode.UNKNOWN_PRODUCER_ID,
  errorCode.INVALID_PRODUCER_EPOCH,
  errorCode.PRODUCER_FENCED,
]

/** A leader returns these before it appends. A client may take the errors of neither list either way. */
const ERRORS_BEFORE_APPEND: readonly number[] = [
  ...SEQUENCE_ERRORS,
  errorCode.MESSAGE_TOO_LARGE,
  errorCode.RECORD_LIST_TOO_LARGE,
  errorCode.INVALID_RECORD,
  errorCode.INVALID_TIMESTAMP,
  errorCode.NOT_ENOUGH_REPLICAS,
]

/** More than a producer reserves for a record besides its content. */
const OVERHEAD_BYTES = 100

export interface PendingSend {
  readonly record: RecordInput
  readonly topic: string
  /** As the application gave it. */
  readonly partition: number | undefined
  readonly startedUs: number
  /** When its partition was first known, from which its delivery timeout counts. Once it is sent, that of its batch. */
  placedUs: number | undefined
  /** The number of partitions at that time. */
  partitionCount: number
  flushedUs: number
  /** The batch of its latest attempt, and its index there. */
  batch: SentBatch | undefined
  index: number
  /** Whether an attempt has ended that may have appended it. */
  isInDoubt: boolean
  /** Whether all attempts that have ended certainly appended nothing. */
  wasOnlyRefused: boolean
}

export interface SentBatch {
  readonly topic: string
  readonly partition: number
  readonly header: BatchHeader
  readonly sends: readonly PendingSend[]
  /** Undefined while it is in flight. `code` is undefined if the request failed without a response. */
  result?: {
    readonly atUs: number
    readonly code: number | undefined
    readonly baseOffset: number
    readonly hasNewLeader: boolean
  }
}

export class ProducerState {
  readonly settings: ProducerSettings
  readonly isTransactional: boolean
  /** In the order of the calls. */
  readonly sends = new Map<RecordInput, PendingSend>()
  /** The batches of the request that is being sent. */
  batches: SentBatch[] = []
  readonly inFlight = new Map<Attempt, readonly SentBatch[]>()
  /** When a send last failed. */
  failedUs = -1
  /** The open transaction, or the next. */
  transaction = newTransaction(0)
  readonly #client: RoleClient
  /** The sends that wait for metadata, by topic. They keep their order, so one also waits for those before it. */
  readonly #unplaced = new Map<string, Set<PendingSend>>()

  constructor(client: RoleClient, { settings, isTransactional }: EventOf<'ProducerOpened'>) {
    this.#client = client
    this.settings = settings
    this.isTransactional = isTransactional
  }

  applySend({ record, topic, partition }: EventOf<'SendStarted'>): void {
    const send: PendingSend = {
      record,
      topic,
      partition,
      startedUs: this.#client.nowUs,
      placedUs: undefined,
      partitionCount: 0,
      flushedUs: Infinity,
      batch: undefined,
      index: 0,
      isInDoubt: false,
      wasOnlyRefused: true,
    }
    this.sends.set(record, send)
    this.#unplaced.set(topic, (this.#unplaced.get(topic) ?? new Set()).add(send))
    this.#place(topic)
  }

  applyFlush(): void {
    for (const send of this.sends.values()) send.flushedUs = Math.min(send.flushedUs, this.#client.nowUs)
  }

  applyBatch({ topic, partition, records, bytes }: EventOf<'BatchEncoded'>): void {
    const sends = records.flatMap((record) => this.sends.get(record) ?? [])
    this.batches.push({ topic, partition, header: readBatchHeader(bytes, 0), sends })
  }

  applyAttemptSent(attempt: Attempt): void {
    this.transaction.hasWrites ||= this.batches.length > 0 || attempt.request('txnOffsetCommit') !== undefined
    this.transaction.isCommitSent ||= attempt.request('endTxn')?.committed === true
    if (this.batches.length === 0) return
    for (const batch of this.batches) {
      for (const [index, send] of batch.sends.entries()) {
        send.batch = batch
        send.index = index
        send.placedUs = batch.sends[0]!.placedUs
      }
    }
    this.inFlight.set(attempt, this.batches)
    this.batches = []
  }

  applyAttemptEnd(attempt: Attempt): void {
    if (attempt.response('metadata')) for (const topic of this.#unplaced.keys()) this.#place(topic)
    const granted = attempt.response('endTxn') ?? attempt.response('initProducerId')
    if (granted !== undefined) this.transaction.hasNewEpoch = granted.producerId >= 0
    if (attempt.request('endTxn')) this.transaction.endings.push(attempt)
    for (const batch of this.inFlight.get(attempt) ?? []) this.#applyResult(batch, attempt)
    this.inFlight.delete(attempt)
  }

  applySendEnd({ record, outcome }: EventOf<'SendEnded'>): void {
    const send = this.sends.get(record)
    this.sends.delete(record)
    if (send === undefined || outcome.kind !== 'failed') return
    this.failedUs = this.#client.nowUs
    this.transaction.sendErrors.add(outcome.error)
    this.#unplaced.get(send.topic)!.delete(send)
    this.#place(send.topic)
  }

  applyStepEnd({ outcome }: EventOf<'TransactionStepEnded'>): void {
    if (outcome.kind === 'ok' || outcome.recovery === 'none') this.transaction = newTransaction(this.#client.nowUs)
  }

  #place(topic: string): void {
    const unplaced = this.#unplaced.get(topic)!
    const partitionCount = this.#client.leaders.partitionCount(topic)
    for (const send of unplaced) {
      if ((send.partition ?? 0) >= partitionCount) return
      send.placedUs = this.#client.nowUs
      send.partitionCount = partitionCount
      unplaced.delete(send)
    }
  }

  #applyResult(batch: SentBatch, attempt: Attempt): void {
    const { topic, partition } = batch
    const { leaders, nowUs } = this.#client
    const id = attempt.request('produce')!.topicData.find(({ name }) => name === topic)?.topicId
    const response = attempt
      .response('produce')
      ?.responses.find(({ name, topicId }) => (name === '' ? topicId === id : name === topic))
      ?.partitionResponses.find(({ index }) => index === partition)
    const code = attempt.error === undefined ? (response?.errorCode ?? errorCode.NONE) : undefined
    const hasNewLeader = response !== undefined && leaders.applyHint(topic, partition, response.currentLeader)
    batch.result = { atUs: nowUs, code, baseOffset: response?.baseOffset ?? -1, hasNewLeader }
    const isInDoubt = code === undefined ? attempt.error!.sent : ERRORS_AFTER_APPEND.includes(code)
    for (const send of batch.sends) {
      send.isInDoubt ||= isInDoubt
      send.wasOnlyRefused &&= code === undefined ? !isInDoubt : ERRORS_BEFORE_APPEND.includes(code)
    }
  }
}

/** Whether the records may take more than this many bytes in a producer's buffer. */
export function mayExceed(sends: Iterable<PendingSend>, bytesMax: number): boolean {
  let bytes = 0
  for (const { record } of sends) {
    bytes += OVERHEAD_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0)
    for (const { key, value } of record.headers ?? []) bytes += 10 + 3 * key.length + (value?.length ?? 0)
    if (bytes > bytesMax) return true
  }
  return false
}

function newTransaction(sinceUs: number) {
  return {
    sinceUs,
    /** The last of `init`, `commit` and `abort` that the application has called. */
    step: '',
    imitatesOldClients: false,
    /** Whether the coordinator has returned a new epoch in its last response. */
    hasNewEpoch: false,
    hasWrites: false,
    isCommitSent: false,
    sendErrors: new Set<string>(),
    /** Its EndTxn requests that have ended. */
    endings: [] as Attempt[],
  }
}
