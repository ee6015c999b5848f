/**
 * Sends numbered records to all partitions in turn, at a constant rate. It does not wait for acknowledgements, so
 * requests are pipelined and retried as in an application. A partition with too many pending records skips its turn.
 */

import { Producer } from '../../client/producer.ts'
import type { SendOutcome } from '../../client/producer-batch.ts'
import { encodeContent, recordValue } from '../../workloads/actor/record-content.ts'
import type { Probe } from './resumption.ts'
import type { PartitionState, Session } from './session.ts'

const TICK_MS = 10
/** Larger than the default, so that the backlog of an outage is sent in few requests. */
const BATCH_BYTES = 131_072
/** Over all partitions. At the largest record size they fit into the producer's default buffer. */
const PENDING_MAX = 12_800
/** After this process was paused, it makes up for at most this much time. */
const CATCH_UP_MS_MAX = 1000

interface Queue {
  readonly state: PartitionState
  /** The records `[recorded, sent)` are not in the ledger yet. */
  sent: number
  recorded: number
  highestAcknowledged: number
  /** Outcomes that wait for those of earlier records. */
  readonly outcomes: Map<number, SendOutcome>
}

export class Writer {
  /** The longest delay of a tick. If this process is starved, it sees gaps that the cluster did not cause. */
  longestStallMs = 0
  readonly #session: Session
  readonly #producer: Producer
  readonly #queues: readonly Queue[]
  #isStopped = false

  /** Starts to send. */
  constructor(session: Session) {
    const { partitions, settings } = session
    this.#session = session
    const services = session.connect({
      retrying: ({ partition }, error) => partitions[partition]!.writes.noteError(error),
    })
    this.#producer = new Producer(services, {
      acks: settings.acks,
      idempotent: settings.idempotent,
      batchBytes: BATCH_BYTES,
    })
    this.#queues = partitions.map((state) => ({
      state,
      sent: 0,
      recorded: 0,
      highestAcknowledged: -1,
      outcomes: new Map(),
    }))
    session.spawn(this.#run())
  }

  /** Whether every record has an outcome. */
  get isIdle(): boolean {
    return this.#queues.every(({ sent, recorded }) => sent === recorded)
  }

  /** The probe also writes to idle partitions, because at a low rate their turn may be minutes away. */
  newProbe(): Probe {
    const firsts = this.#queues.map(({ sent }) => sent)
    return () => {
      const stuck = this.#queues.filter(
        ({ state, highestAcknowledged }) => !state.ledger.isFull && highestAcknowledged < firsts[state.partition]!,
      )
      for (const queue of stuck) if (queue.sent === queue.recorded) this.#send(queue)
      return stuck.map(({ state }) => ({ part: 'writes', partition: state.partition, errors: state.writes.errors }))
    }
  }

  /** Sends no new records. */
  stop(): void {
    this.#isStopped = true
  }

  /** Gives up the pending records, and resolves when their outcomes are in the ledgers. */
  close(): Promise<void> {
    this.stop()
    this.#producer.close()
    return this.#session.until(() => this.isIdle)
  }

  async #run(): Promise<void> {
    const session = this.#session
    const queues = this.#queues
    let due = queues.length
    let turn = 0
    while (!this.#isStopped) {
      for (; due >= 1; due--) this.#send(queues[turn++ % queues.length]!)
      const beforeMs = session.nowMs()
      await session.pause(TICK_MS)
      const elapsedMs = session.nowMs() - beforeMs
      this.longestStallMs = Math.max(this.longestStallMs, elapsedMs - TICK_MS)
      due += (Math.min(elapsedMs, CATCH_UP_MS_MAX) * session.settings.rate) / 1000
    }
  }

  #send(queue: Queue): void {
    const { world, settings } = this.#session
    const { partition, ledger, writes } = queue.state
    if (ledger.isFull || queue.sent - queue.recorded >= PENDING_MAX / settings.partitions) return
    const number = queue.sent++
    const nowMs = this.#session.nowMs()
    ledger.noteSent(number, nowMs)
    writes.expect(nowMs)
    const value = recordValue(number, partition)
    // Each record has its own key, so compaction removes none.
    const content = { value, key: value, timestampMs: world.clock.wallMs() }
    const { timestampMs } = content
    const record = { topic: settings.topic, partition, key: value, timestampMs, value: encodeContent(content) }
    Producer.sendThen(this.#producer, record, (outcome) => this.#settle(queue, number, outcome))
  }

  #settle(queue: Queue, number: number, outcome: SendOutcome): void {
    const { ledger, writes } = queue.state
    const { outcomes } = queue
    outcomes.set(number, outcome)
    if (outcome.kind === 'acknowledged') queue.highestAcknowledged = Math.max(queue.highestAcknowledged, number)
    for (let next = outcomes.get(queue.recorded); next !== undefined; next = outcomes.get(queue.recorded)) {
      if (next.kind === 'acknowledged' && next.offset !== undefined)
        ledger.acknowledged.add(queue.recorded, next.offset)
      else if (next.kind === 'failed' && next.certainty === 'definite') ledger.failed.add(queue.recorded)
      else ledger.unknown.add(queue.recorded)
      outcomes.delete(queue.recorded++)
    }
    if (outcome.kind === 'acknowledged') writes.succeed(this.#session.nowMs(), queue.recorded < queue.sent)
    else if (outcome.error !== 'CLOSED') writes.noteError(outcome.error)
  }
}
