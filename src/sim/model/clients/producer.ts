/** The records that a producer was given, and each attempt to write them. */

import type { ProducerSettings } from '../../../client/options.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { type BatchHeader, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { RecordInput } from '../../../protocol/record-batch-encode.ts'
import { codesOf } from '../error-codes.ts'
import type { Attempt, EventOf, RoleClient, RoleEvent } from './attempt.ts'

/** A leader may return these after it has appended the batch. */
const ERRORS_AFTER_APPEND: readonly number[] = [
  ...codesOf('NOT_LEADER_OR_FOLLOWER', 'REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'),
  ...codesOf('KAFKA_STORAGE_ERROR', 'UNKNOWN_SERVER_ERROR'),
]

const EPOCH_ERRORS = codesOf('INVALID_PRODUCER_EPOCH', 'PRODUCER_FENCED')

/** The leader refuses the batch's producer epoch or sequence numbers. */
export const SEQUENCE_ERRORS = EPOCH_ERRORS.concat(codesOf('OUT_OF_ORDER_SEQUENCE_NUMBER', 'UNKNOWN_PRODUCER_ID'))

/** A leader returns these before it appends. A client may take the errors of neither list either way. */
const ERRORS_BEFORE_APPEND = SEQUENCE_ERRORS.concat(
  codesOf('MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE', 'INVALID_RECORD', 'INVALID_TIMESTAMP', 'NOT_ENOUGH_REPLICAS'),
)

/** More than a producer reserves for a record besides its content. */
const OVERHEAD_BYTES = 100

export interface PendingSend {
  readonly record: RecordInput
  readonly topic: string
  /** As the application gave it. */
  readonly partition: number | undefined
  readonly startedUs: number
  /** How many flushes had started before it, and when the next one did. */
  flushesBefore: number
  flushedUs?: number
  /** When its partition was first known, from which its delivery timeout counts. Once it is sent, that of its batch. */
  placedUs?: number | undefined
  /** The number of partitions at that time. */
  partitionCount?: number
  /** The batch of its latest attempt, and its index there. */
  batch?: SentBatch
  index?: number
  /** Whether an attempt has ended that may have appended it. */
  isInDoubt?: boolean
  /** Whether all attempts that have ended certainly appended nothing. */
  wasOnlyRefused: boolean
}

export interface SentBatch {
  readonly topic: string
  readonly partition: number
  readonly header: BatchHeader
  readonly sends: readonly PendingSend[]
  /** Undefined while it is in flight. `code` is undefined if the request failed without a response. */
  result?: Readonly<{ atUs: number; code: number | undefined; baseOffset: number; hasNewLeader: boolean }>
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
  readonly flushes = { started: 0, ended: 0, endedUs: -1 }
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

  apply(event: RoleEvent): void {
    const { type } = event
    const { nowUs } = this.#client
    if (type === 'SendStarted') {
      const { record, topic, partition } = event
      const flushesBefore = this.flushes.started
      const send = { record, topic, partition, startedUs: nowUs, flushesBefore, wasOnlyRefused: true }
      this.sends.set(record, send)
      this.#unplaced.set(topic, (this.#unplaced.get(topic) ?? new Set()).add(send))
      this.#place(topic)
    } else if (type === 'BatchEncoded') {
      const { topic, partition, records, bytes } = event
      const sends = records.flatMap((record) => this.sends.get(record) ?? [])
      this.batches.push({ topic, partition, header: readBatchHeader(bytes, 0), sends })
    } else if (type === 'AttemptSent') this.#send(event.attempt)
    else if (type === 'AttemptEnded') this.#end(event.attempt)
    else if (type === 'SendEnded') this.#endSend(event)
    else if (type === 'FlushStarted') {
      this.flushes.started++
      for (const send of this.sends.values()) send.flushedUs ??= nowUs
    } else if (type === 'FlushEnded') Object.assign(this.flushes, { ended: this.flushes.ended + 1, endedUs: nowUs })
    else if (type === 'TransactionStepStarted')
      Object.assign(this.transaction, { step: event.step, imitatesOldClients: event.imitatesOldClients })
    else if (type === 'TransactionStepEnded' && (event.outcome.kind === 'ok' || event.outcome.recovery === 'none'))
      this.transaction = newTransaction(nowUs)
  }

  #send(attempt: Attempt): void {
    this.transaction.hasWrites ||= this.batches.length > 0 || attempt.request('txnOffsetCommit') !== undefined
    this.transaction.isCommitSent ||= attempt.request('endTxn')?.committed === true
    if (this.batches.length === 0) return
    for (const batch of this.batches) {
      for (const [index, send] of batch.sends.entries()) {
        send.batch = batch
        send.index = index
        send.placedUs = batch.sends[0]!.placedUs
        // A flush also waits for a later record that shares a batch with an earlier one, even if the batch is split.
        send.flushesBefore = batch.sends[0]!.flushesBefore
      }
    }
    this.inFlight.set(attempt, this.batches)
    this.batches = []
  }

  #end(attempt: Attempt): void {
    if (attempt.response('metadata')) for (const topic of this.#unplaced.keys()) this.#place(topic)
    const granted = attempt.response('endTxn') ?? attempt.response('initProducerId')
    if (granted !== undefined) this.transaction.hasNewEpoch = granted.producerId >= 0
    if (attempt.request('endTxn')) this.transaction.endings.push(attempt)
    for (const batch of this.inFlight.get(attempt) ?? []) this.#applyResult(batch, attempt)
    this.inFlight.delete(attempt)
  }

  #endSend({ record, outcome }: EventOf<'SendEnded'>): void {
    const send = this.sends.get(record)
    this.sends.delete(record)
    if (send === undefined || outcome.kind !== 'failed') return
    this.failedUs = this.#client.nowUs
    this.transaction.sendErrors.add(outcome.error)
    this.#unplaced.get(send.topic)!.delete(send)
    this.#place(send.topic)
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
