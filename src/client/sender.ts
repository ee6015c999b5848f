/**
 * Sends batches to the leaders of their partitions, and handles the responses.
 *
 * A pass visits every non-empty queue and builds at most one request per broker, with at most one batch per partition.
 * Passes repeat until nothing more can be sent. The sender is woken by whatever a blocked batch waits for: a timer (one
 * for linger, backoff and delivery timeout), a response, a connection, a metadata refresh, a producer id or its transaction. Retries are
 * bounded by `deliveryTimeoutMs`, and no request outlasts the deadlines of its batches.
 */

import { errorCode, isRetriable } from '../protocol/errors.ts'
import { ZERO_UUID } from '../protocol/uuid.ts'
import { assert } from '../world/assert.ts'
import type { Timer } from '../world/clock.ts'
import type { Accumulator } from './accumulator.ts'
import { BUSY_BACKOFF_MS, backoffMs } from './backoff.ts'
import type { ProducerSettings } from './options.ts'
import {
  afterIndefinite,
  authenticationFailure,
  type ClientErrorName,
  clientFailure,
  type Failure,
  failureOfCode,
  failureOfWire,
} from './outcomes.ts'
import type { PartitionQueue } from './partition-queue.ts'
import { type AttemptAnswer, type Departure, ProduceRequests } from './produce-requests.ts'
import { leavesFateUnknown, refusesEpoch, verdictOn } from './produce-verdict.ts'
import type { ProducerBatch } from './producer-batch.ts'
import { ProducerIdentity } from './producer-identity.ts'
import { type Services, wantedUntilUs } from './services.ts'
import type { CurrentTransaction } from './transactions/sending-transaction.ts'

/** The due time of a batch that waits for something other than a timer. */
const never = Number.MAX_SAFE_INTEGER

/** What the sender needs from its producer. */
interface SenderOwner {
  /** Called when sending a batch closes it. */
  readonly batchClosed: (topic: string, partition: number) => void
  /** Undefined unless the producer is transactional. */
  readonly transaction: CurrentTransaction | undefined
}

export class Sender {
  readonly #services: Services
  readonly #settings: ProducerSettings
  readonly #accumulator: Accumulator
  readonly #requests: ProduceRequests
  readonly #identity: ProducerIdentity | undefined
  readonly #owner: SenderOwner
  /** The brokers whose connections the sender is waiting for. */
  readonly #awaited = new Set<number>()
  /** With `failsInOrder`: the queues that still hold batches behind a failed one. */
  readonly #failing = new Set<PartitionQueue>()
  #timer: Timer | undefined
  #timerUs = never
  #isDraining = false
  #drainAgain = false
  #isRefreshing = false
  #isClosed = false
  #isEpochSpent = false

  constructor(services: Services, settings: ProducerSettings, accumulator: Accumulator, owner: SenderOwner) {
    this.#services = services
    this.#settings = settings
    this.#accumulator = accumulator
    this.#owner = owner
    this.#requests = new ProduceRequests(services, settings, {
      answered: (departure, answer) => this.#answered(departure, answer),
      landed: () => this.drain(),
      transaction: owner.transaction,
    })
    this.#identity =
      settings.idempotent && owner.transaction === undefined && settings.identity === undefined
        ? new ProducerIdentity(services, {
            identityKnown: () => this.drain(),
            identityRefused: (failure) => this.#failWaiting({ ...failure, certainty: 'definite' }),
          })
        : undefined
  }

  /** With a given identity: whether some partition can no longer be written in its epoch. */
  get isEpochSpent(): boolean {
    return this.#isEpochSpent
  }

  /** Schedules a drain no later than this monotonic time, in microseconds. */
  wakeAt(dueUs: number): void {
    if (dueUs >= this.#timerUs || this.#isClosed) return
    this.#timer?.cancel()
    this.#timerUs = dueUs
    const { clock } = this.#services.world
    this.#timer = clock.setTimer(Math.max(0, dueUs - clock.monotonicUs()), () => {
      this.#timer = undefined
      this.#timerUs = never
      this.drain()
    })
  }

  /** Sends everything that is ready. A call during a drain adds another pass to that drain. */
  drain(): void {
    this.#drainAgain = true
    if (this.#isDraining || this.#isClosed) return
    this.#isDraining = true
    let dueUs = never
    while (this.#drainAgain) {
      this.#drainAgain = false
      dueUs = this.#pass(this.#services.world.clock.monotonicUs())
    }
    this.#isDraining = false
    if (dueUs < never) this.wakeAt(dueUs)
    if (this.#services.world.checksState) this.#check()
  }

  /** Stops sending and fails all pending batches. The failure is indefinite for batches that may have been appended. */
  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    for (const queue of [...this.#accumulator.active]) {
      for (const batch of [...queue.inFlight, ...queue.waiting]) {
        const isUnknown = batch.isUnknown || queue.inFlight.includes(batch)
        const certainty = isUnknown ? 'indefinite' : 'definite'
        this.#fail(queue, batch, clientFailure(certainty, 'CLOSED', 'the producer was closed before an answer came'))
      }
    }
  }

  #check(): void {
    const { lingerMs, deliveryTimeoutMs, maxInFlight } = this.#settings
    const nowUs = this.#services.world.clock.monotonicUs()
    for (const queue of this.#accumulator.active) {
      queue.check(maxInFlight)
      const { head } = queue
      if (head === undefined) continue
      assert(
        this.#timerUs <= queue.waiting[0]!.createdUs + deliveryTimeoutMs * 1000,
        'a timer runs for the delivery timeout',
      )
      const readyUs = head.isClosed ? head.retryAtUs : head.createdUs + lingerMs * 1000
      const isFlushed = head.ordinal < 0 && head.era < this.#accumulator.eras.current
      assert(isFlushed || readyUs <= nowUs || this.#timerUs <= readyUs, 'a timer ends each linger and each backoff')
    }
  }

  /** Visits every queue once. Returns when the next pass is due, in monotonic microseconds, or `never`. */
  #pass(nowUs: number): number {
    this.#services.refresher.refreshIfOld(nowUs)
    let dueUs = never
    for (const queue of [...this.#accumulator.active]) {
      const queueDueUs = this.#consider(queue, nowUs)
      if (queueDueUs < dueUs) dueUs = queueDueUs
    }
    if (this.#requests.depart()) this.#drainAgain = true
    return dueUs
  }

  /** Adds the queue's head to a request if it is ready. If it waits for a timer, returns when that is due. */
  #consider(queue: PartitionQueue, nowUs: number): number {
    this.#expire(queue, nowUs)
    this.#failOvertaken(queue)
    // In-flight batches fail here later, when the broker rejects their sequence numbers. It accepts them only if it has
    // the failed batch after all.
    if (this.#failing.has(queue))
      this.#failAll(queue, 'EARLIER_RECORD_FAILED', 'an earlier record failed, so this one was given up')
    const transaction = this.#owner.transaction?.()
    const refusal = transaction?.refusal
    if (refusal !== undefined) for (const batch of [...queue.waiting]) this.#fail(queue, batch, refusal)
    const batch = queue.head
    if (batch === undefined) return never
    // After a gap, an older batch can wait behind the head.
    const expiryUs = this.#expiryUs(queue.waiting[0]!)
    // If the cache dropped the topic of a retry as unused, it would accept the older leader of a broker that is behind.
    if (batch.ordinal >= 0) this.#services.metadata.want(queue.topic, expiryUs)
    const readyUs = this.#readyUs(batch)
    if (readyUs > nowUs) return Math.min(readyUs, expiryUs)
    if (transaction?.admit(queue) === false) return expiryUs
    const identity = transaction?.identity ?? this.#settings.identity ?? this.#identity?.current()
    if (this.#identity !== undefined && identity === undefined) return expiryUs
    queue.useTopicId(this.#services.metadata.topic(queue.topic)?.id ?? ZERO_UUID)
    const readiness = queue.readiness(identity, this.#settings.maxInFlight)
    if (readiness === 'needs-new-epoch') {
      assert(transaction === undefined, 'a transaction sends nothing after a failed batch')
      if (this.#identity === undefined) this.#failAll(queue, 'EPOCH_SPENT', 'its sequence numbers cannot continue')
      else this.#identity.renew(queue.identity)
      this.#drainAgain = true
    }
    if (readiness !== 'sendable') return expiryUs
    const leader = this.#services.metadata.leaderOf(queue.topic, queue.partition)
    const { observer, connections } = this.#services
    if (observer !== undefined && (leader < 0 || connections.hasFailed(leader)))
      observer.retrying(queue, leader < 0 ? 'LEADER_NOT_AVAILABLE' : 'NETWORK_EXCEPTION')
    if (leader < 0) {
      this.#services.metadata.want(queue.topic, wantedUntilUs(this.#services, nowUs))
      this.#refresh()
    } else if (this.#requests.hasRoom(leader, batch) && this.#isConnected(leader)) this.#board(leader, queue, identity)
    return queue.head === undefined ? never : expiryUs
  }

  /** The time at which the batch's linger or backoff ends. */
  #readyUs(batch: ProducerBatch): number {
    if (batch.ordinal >= 0) return batch.retryAtUs
    if (batch.isClosed || batch.era < this.#accumulator.eras.current) return 0
    return batch.createdUs + this.#settings.lingerMs * 1000
  }

  #expiryUs(batch: ProducerBatch): number {
    return batch.createdUs + this.#settings.deliveryTimeoutMs * 1000
  }

  #isConnected(node: number): boolean {
    const { connections } = this.#services
    if (connections.isOpen(node)) return true
    if (!this.#awaited.has(node)) {
      this.#awaited.add(node)
      // With acks=0, a broker that is no longer the leader says so by closing the connection.
      if (this.#settings.acks === 0 && connections.hasFailed(node)) this.#refresh()
      connections.whenOpen(node, (error) => {
        this.#awaited.delete(node)
        this.#failUnreachable(node, authenticationFailure(error))
        if (error === undefined) this.drain()
        else this.#refresh()
      })
    }
    return false
  }

  #board(leader: number, queue: PartitionQueue, identity: ReturnType<ProducerIdentity['current']>): void {
    const batch = queue.take(identity)
    this.#owner.batchClosed(queue.topic, queue.partition)
    this.#requests.board(leader, queue, batch, this.#expiryUs(batch))
    this.#accumulator.rotate(queue)
  }

  /** Fails the expired batches. Older batches come first, so the search stops at the first one that has not expired. */
  #expire(queue: PartitionQueue, nowUs: number): void {
    for (let batch = queue.waiting[0]; batch !== undefined; batch = queue.waiting[0]) {
      if (this.#expiryUs(batch) > nowUs) return
      this.#fail(queue, batch, this.#expired(batch, 'no attempt was acknowledged'))
    }
  }

  #failOvertaken(queue: PartitionQueue): void {
    for (let batch = queue.overtaken; batch !== undefined; batch = queue.overtaken) {
      const detail = 'a later record was stored first'
      this.#fail(queue, batch, failureOfCode(errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, this.#about(queue), detail))
    }
  }

  #answered(departure: Departure, answer: AttemptAnswer): void {
    if (this.#isClosed) return
    const { queue, batch } = departure
    batch.attempts++
    if (answer.kind === 'no-answer') {
      const failure = failureOfWire(answer.error, this.#about(queue))
      if (answer.error.sent) batch.isUnknown = true
      if (answer.error.code === 'UNSUPPORTED_VERSION') {
        this.#fail(queue, batch, failure)
        return
      }
      this.#refresh()
      this.#retry(departure, failure, false)
      return
    }
    const { code } = answer
    if (leavesFateUnknown(code)) batch.isUnknown = true
    if (refusesEpoch(code)) this.#identity?.discard(batch.producerId)
    this.#isEpochSpent ||= refusesEpoch(code)
    const verdict = verdictOn(batch, queue, code)
    // Only the coordinator can bump the epoch of a transactional producer, and that ends the transaction.
    switch (verdict === 'renumber' && this.#owner.transaction !== undefined ? 'fail' : verdict) {
      case 'acknowledged':
        // Only a response to its only attempt proves that no connection still has the bytes to send.
        if (batch.attempts === 1 && this.#settings.acks !== 0) this.#services.settings.buffers?.give(batch.encoded!)
        queue.acknowledged(batch, departure.topicId)
        if (queue.isEmpty) this.#failing.delete(queue)
        this.#accumulator.settled(queue, batch)
        batch.acknowledge(
          answer.baseOffset,
          answer.logAppendTimeMs,
          this.#settings.includeTopicIds ? departure.topicId : undefined,
        )
        return
      case 'renumber':
        // The first batch of a new epoch is sent immediately. If that is rejected too, it backs off exponentially.
        batch.retryAtUs = queue.hasGap ? 0 : this.#retryAtUs(batch)
        queue.renumber(batch)
        return
      case 'split':
        this.#accumulator.split(queue, batch)
        return
      case 'fail':
        assert(!isRetriable(code), 'a retriable error is retried until the delivery timeout')
        this.#fail(queue, batch, failureOfCode(code, this.#about(queue), answer.message))
        return
      case 'retry':
        if (answer.isStale) this.#refresh()
        this.#retry(departure, failureOfCode(code, this.#about(queue), answer.message), answer.leaderIsNews)
    }
  }

  /** Fails the batch if it has expired. Otherwise retries it, after a backoff unless there is a new leader. */
  #retry({ queue, batch }: Departure, last: Failure, hasNewLeader: boolean): void {
    this.#services.observer?.retrying(queue, last.error)
    if (this.#services.world.clock.monotonicUs() >= this.#expiryUs(batch)) {
      this.#fail(queue, batch, this.#expired(batch, last.message))
      return
    }
    if (this.#services.rules.givesUp?.(batch, last.error) === true) {
      this.#fail(queue, batch, last)
      return
    }
    batch.retryAtUs = this.#services.rules.retriesAtOnce(hasNewLeader)
      ? 0
      : this.#retryAtUs(batch, last.error === 'CONCURRENT_TRANSACTIONS')
    queue.retry(batch)
  }

  /** When the batch may be sent again, in monotonic microseconds. */
  #retryAtUs({ attempts }: ProducerBatch, isBusy = false): number {
    const { clock, random } = this.#services.world
    const { retryBackoffMs, retryBackoffMaxMs } = this.#services.settings
    const initialMs = isBusy ? BUSY_BACKOFF_MS : retryBackoffMs
    return clock.monotonicUs() + backoffMs(random, initialMs, retryBackoffMaxMs, attempts) * 1000
  }

  #fail(queue: PartitionQueue, batch: ProducerBatch, failure: Failure): void {
    const outcome =
      batch.isUnknown && this.#services.rules.remembersUnknownAttempts ? afterIndefinite(failure) : failure
    queue.failed(batch)
    this.#isEpochSpent ||= queue.hasGap
    this.#accumulator.settled(queue, batch)
    if (queue.isEmpty) this.#failing.delete(queue)
    else if (this.#settings.failsInOrder) this.#failing.add(queue)
    batch.fail(outcome)
  }

  /** Fails the queue's batches that are not in flight. */
  #failAll(queue: PartitionQueue, error: ClientErrorName, reason: string): void {
    for (const batch of [...queue.waiting])
      this.#fail(queue, batch, clientFailure('definite', error, `${this.#about(queue)}: ${reason}`))
  }

  /** Fails the batches that are not in flight, because nothing is sent without a producer id. */
  #failWaiting(failure: Failure): void {
    for (const queue of [...this.#accumulator.active]) {
      for (const batch of [...queue.waiting]) this.#fail(queue, batch, failure)
    }
  }

  /** Fails the waiting batches of a leader, or those without one (−1), if authentication has failed. */
  #failUnreachable(leader: number, refused: Failure | undefined): void {
    if (refused === undefined || this.#isClosed) return
    for (const queue of [...this.#accumulator.active]) {
      if (this.#services.metadata.leaderOf(queue.topic, queue.partition) !== leader) continue
      for (const batch of [...queue.waiting]) this.#fail(queue, batch, refused)
    }
  }

  #refresh(): void {
    if (this.#isRefreshing || this.#isClosed) return
    this.#isRefreshing = true
    this.#services.refresher.refresh((refused) => {
      this.#isRefreshing = false
      this.#failUnreachable(-1, refused)
      this.drain()
    })
  }

  #expired(batch: ProducerBatch, last: string): Failure {
    const ageUs = this.#services.world.clock.monotonicUs() - batch.createdUs
    assert(ageUs >= this.#settings.deliveryTimeoutMs * 1000, 'no batch expires before its delivery timeout')
    const timeout = `not acknowledged within deliveryTimeoutMs=${this.#settings.deliveryTimeoutMs}`
    return clientFailure('definite', 'DELIVERY_TIMED_OUT', `${timeout}: ${last}`)
  }

  #about(queue: PartitionQueue): string {
    return `producing to ${queue.topic}-${queue.partition}`
  }
}
