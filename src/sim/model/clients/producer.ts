/** The records that a producer was given, and each attempt to write them. */

import type { ProducerSettings } from '../../../client/options.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { leavesInDoubt, reactionsTo } from '../../../protocol/client-reactions.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { type BatchHeader, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { RecordInput } from '../../../protocol/record-batch-encode.ts'
import type { Attempt, EventOf, RoleClient, RoleEvent } from './attempt.ts'

/** The requests that add to a transaction. One that cannot commit gives them up. */
export const ADDITIONS: readonly Api[] = [apis.addPartitionsToTxn, apis.addOffsetsToTxn, apis.txnOffsetCommit]

/** Whether the leader refuses the batch's producer epoch or sequence numbers. */
export function refusesNumbers(code: number | undefined): boolean {
  return code !== undefined && code !== errorCode.NONE && reactionsTo('Produce', code).includes('bump-epoch')
}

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
  /** How many Metadata responses have had a final error for its topic, while it waited for the partitions. */
  denials?: number
}

export interface SentBatch {
  readonly topic: string
  readonly partition: number
  readonly header: BatchHeader
  readonly sends: readonly PendingSend[]
  /** Undefined while it is in flight. `code` is undefined if the request failed without a response. */
  result?: Readonly<{ atUs: number; code: number | undefined; baseOffset: number; hasNewLeader: boolean }>
  /** Whether the leader has refused its numbers, and no other batch can be the reason. */
  needsNewEpoch?: boolean
  /** Whether a batch with later records for its partition has been acknowledged. */
  isOvertaken?: boolean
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
  /** Whether the leader of a partition has ever refused the numbers of a batch. */
  wereNumbersRefused = false
  /** Its last InitProducerId request that has ended. */
  identityRequest: Attempt | undefined
  /** The first error after which a transactional producer must stop. */
  stopped: { readonly atUs: number; readonly error: string } | undefined
  /** The error with which it has advised its application to close it. */
  closedBy: string | undefined
  readonly flushes = { started: 0, ended: 0, endedUs: -1 }
  /** The open transaction, or the next. */
  transaction = newTransaction(0)
  readonly #client: RoleClient
  #lacksEpoch = false
  /** The sends that wait for metadata, by topic. They keep their order, so one also waits for those before it. */
  readonly #unplaced = new Map<string, Set<PendingSend>>()

  constructor(client: RoleClient, { settings, isTransactional }: EventOf<'ProducerOpened'>) {
    this.#client = client
    this.settings = settings
    this.isTransactional = isTransactional
  }

  /** Whether a transactional producer has a reason to stop. */
  get mayStop(): boolean {
    return this.transaction.mayStop || this.#lacksEpoch || this.stopped !== undefined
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
    else if (type === 'CallEnded') this.#endCall(event)
    else if (type === 'FlushStarted') {
      this.flushes.started++
      for (const send of this.sends.values()) send.flushedUs ??= nowUs
    } else if (type === 'FlushEnded') Object.assign(this.flushes, { ended: this.flushes.ended + 1, endedUs: nowUs })
    else if (type === 'TransactionStepStarted')
      Object.assign(this.transaction, { step: event.step, imitatesOldClients: event.imitatesOldClients })
    else if (type === 'TransactionStepEnded') this.#endStep(event)
  }

  #endCall({ call: { api }, failure }: EventOf<'CallEnded'>): void {
    if (ADDITIONS.includes(api)) this.transaction.refusal ??= failure?.error
    if (api !== apis.initProducerId) return
    // A call that ends with a refusal has no failure of its own.
    const last = this.identityRequest
    const isRefused = last?.codes.some((code) => last.reactionsTo(code).includes('stop')) === true
    this.#lacksEpoch = failure !== undefined || isRefused
  }

  #endStep({ outcome }: EventOf<'TransactionStepEnded'>): void {
    if (outcome.kind === 'ok' || outcome.recovery === 'none') this.transaction = newTransaction(this.#client.nowUs)
    else if (outcome.recovery === 'close') this.closedBy = outcome.error
  }

  #send(attempt: Attempt): void {
    this.transaction.hasWrites ||= this.batches.length > 0 || attempt.request('txnOffsetCommit') !== undefined
    this.transaction.isCommitSent ||= attempt.request('endTxn')?.committed === true
    if (this.batches.length === 0) return
    for (const batch of this.batches) {
      for (const [index, send] of batch.sends.entries()) {
        batch.isOvertaken ||= send.batch?.isOvertaken === true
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
    if (attempt.hasFailed) this.#applyErrors(attempt)
    if (attempt.api === apis.initProducerId) this.identityRequest = attempt
    if (attempt.response('metadata')) for (const topic of this.#unplaced.keys()) this.#place(topic)
    const granted = attempt.response('endTxn') ?? attempt.response('initProducerId')
    if (granted !== undefined) this.transaction.hasNewEpoch = granted.producerId >= 0
    if (attempt.request('endTxn')) this.transaction.endings.push(attempt)
    for (const batch of this.inFlight.get(attempt) ?? []) this.#applyResult(batch, attempt)
    this.inFlight.delete(attempt)
  }

  #applyErrors(attempt: Attempt): void {
    const { api, codes, error, finalCode } = attempt
    const stale = attempt.codeThatRequires('refresh')
    const doubt = stale === undefined ? error?.code : errorName(stale)
    if (api === apis.produce && doubt !== undefined) this.#client.doubtLeaders(doubt)
    for (const { name, errorCode: code } of attempt.response('metadata')?.topics ?? []) {
      if (code === errorCode.NONE || attempt.reactionsTo(code).includes('retry')) continue
      for (const send of this.#unplaced.get(name ?? '') ?? []) send.denials = (send.denials ?? 0) + 1
    }
    if (!this.isTransactional) return
    if (ADDITIONS.includes(api) && finalCode !== undefined) this.transaction.refusal ??= errorName(finalCode)
    this.transaction.mayStop ||= codes.some((code) => attempt.reactionsTo(code).includes('stop'))
    const fatal = attempt.codeThatRequires('stop') ?? codes.find((code) => code === errorCode.PRODUCER_FENCED)
    if (fatal !== undefined) this.stopped ??= { atUs: this.#client.nowUs, error: errorName(fatal) }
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
    const isInDoubt = code === undefined ? attempt.error!.sent : leavesInDoubt('Produce', code)
    for (const send of batch.sends) {
      send.isInDoubt ||= isInDoubt === true
      send.wasOnlyRefused &&= isInDoubt === false
    }
    if (code === errorCode.NONE || code === errorCode.DUPLICATE_SEQUENCE_NUMBER) {
      for (const { batch: other } of this.sends.values()) {
        if (other === batch) break
        if (other?.topic === topic && other.partition === partition) other.isOvertaken = true
      }
    }
    if (!refusesNumbers(code)) return
    this.wereNumbersRefused = true
    const isBeside = ({ batch: other }: PendingSend) =>
      other !== batch && other?.topic === topic && other.partition === partition
    batch.needsNewEpoch = code !== errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || ![...this.sends.values()].some(isBeside)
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
    /** Whether a request has had an error after which the producer may stop. */
    mayStop: false,
    sendErrors: new Set<string>(),
    /** The first error with which a partition or offsets could not be added. */
    refusal: undefined as string | undefined,
    /** Its EndTxn requests that have ended. */
    endings: [] as Attempt[],
  }
}
