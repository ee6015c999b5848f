/**
 * Collects what a history proves about each partition: who tried to send what, which values were at which offsets and
 * when, and the sequence of records that each consumer received.
 *
 * Three things prove that a value was at an offset: an acknowledgement; any poll that returned it, even one that ended
 * in `fail` or `info`, because a consumer never receives uncommitted records; and the offset of a send with an unknown
 * outcome, if an `ok` poll returned its value. A failed send proves nothing. Time and space are linear in the number of
 * records, apart from sorting.
 *
 * This file reports no anomalies.
 */

import { getOrInsert } from '../../world/maps.ts'
import type { Key, Operation, OperationOf, Send, Value } from '../history/operation.ts'
import { followConsumers, type Start, type Step } from './consumers.ts'
import type { PowerLoss } from './releases.ts'
import type { Removals } from './removals.ts'

/** An attempt to send a value, and its outcome. It has no completion if the run ended first. */
export interface Attempt {
  readonly value: Value
  readonly invocation: OperationOf<'send'>
  readonly completion: OperationOf<'send'> | undefined
  /** Also `info` if there is no completion. */
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The offset in the completion, whether or not it counts as proof. */
  readonly offset: number | undefined
  /** The broker's append time in the completion; undefined if the record kept its own timestamp. */
  readonly appendTimeMs: number | undefined
}

/** One value at one offset, known to have been there. */
export interface Copy {
  readonly offset: number
  readonly value: Value
  /** The attempt that sent the value; undefined if nobody sent it. */
  readonly attempt: Attempt | undefined
  /** It was there at this time or later. Never before its send was invoked. */
  readonly presentFromUs: number
  /** It was there at this time or earlier. */
  readonly seenByUs: number
  /** Indexes of the completions that prove it, ascending for each kind of proof. */
  readonly operations: readonly number[]
}

/** One record as one poll returned it. */
export interface Reading {
  readonly copy: Copy
  readonly operation: OperationOf<'poll'>
  /** The broker's append time as the poll returned it; undefined if the record kept its own timestamp. */
  readonly appendTimeMs: number | undefined
  /** The previous record that the consumer received from this partition, if its position must continue from there. */
  readonly previous: Reading | undefined
  /** The target of the consumer's last seek, if this is the first record since. */
  readonly startsAt: Start
}

export interface KeyEvidence {
  readonly key: Key
  /** In the order of their invocations. */
  readonly attempts: ReadonlyMap<Value, Attempt>
  /** In the order of the polls' completions. */
  readonly readings: readonly Reading[]
  /** Values returned by polls that ended `ok`. */
  readonly readValues: ReadonlySet<Value>
  readonly copiesAt: ReadonlyMap<number, readonly Copy[]>
  readonly copiesOf: ReadonlyMap<Value, readonly Copy[]>
  /** Offsets known to have held a record, ascending. */
  readonly offsets: readonly number[]
  /** In order of time. */
  readonly losses: readonly PowerLoss[]
  readonly removals: Removals
}

/** Collects the evidence for each partition, in the order in which the history first mentions them. */
export function gatherEvidence(operations: readonly Operation[], removals: Removals): readonly KeyEvidence[] {
  const gatherers = new Map<Key, Gatherer>()
  const about = (key: Key): Gatherer => getOrInsert(gatherers, key, () => new Gatherer(key, removals))
  const completions = pairUp(operations)
  for (const operation of operations) {
    if (operation.f !== 'send' || operation.type !== 'invoke') continue
    const completion = completions.get(operation) as OperationOf<'send'> | undefined
    for (const [position, { key, value }] of operation.value.entries()) {
      about(key).attempt(value, operation, completion, completion?.value[position])
    }
  }
  followConsumers<Reading>(operations, (step) => about(step.record.key).read(step))
  return [...gatherers.values()].map((gatherer) => gatherer.finish())
}

/** The completion of each invocation that has one. */
function pairUp(operations: readonly Operation[]): ReadonlyMap<Operation, Operation> {
  const pending = new Map<number, Operation>()
  const completions = new Map<Operation, Operation>()
  for (const operation of operations) {
    const invocation = pending.get(operation.process)
    if (operation.type === 'invoke') pending.set(operation.process, operation)
    else if (invocation !== undefined) completions.set(invocation, operation)
  }
  return completions
}

interface GrowingCopy extends Copy {
  presentFromUs: number
  seenByUs: number
  readonly operations: number[]
}

/** Builds the evidence for one partition: first from all attempts, then from all polls, then `finish`. */
class Gatherer implements Omit<KeyEvidence, 'offsets'> {
  readonly key: Key
  readonly losses: readonly PowerLoss[]
  readonly removals: Removals
  readonly attempts = new Map<Value, Attempt>()
  readonly readings: Reading[] = []
  readonly readValues = new Set<Value>()
  readonly copiesAt = new Map<number, GrowingCopy[]>()
  readonly copiesOf = new Map<Value, GrowingCopy[]>()

  constructor(key: Key, removals: Removals) {
    this.key = key
    this.losses = removals.losses
      .filter((loss) => loss.key === key)
      .sort((left, right) => left.atTimeUs - right.atTimeUs)
    this.removals = removals
  }

  attempt(
    value: Value,
    invocation: OperationOf<'send'>,
    completion: OperationOf<'send'> | undefined,
    sent: Send | undefined,
  ): void {
    const { offset, appendTimeMs } = sent ?? {}
    const outcome = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type
    this.attempts.set(value, { value, invocation, completion, outcome, offset, appendTimeMs })
    if (outcome === 'ok' && offset !== undefined && completion !== undefined) {
      this.#witness(offset, value, completion, this.#answeredFromUs(completion.timeUs))
    }
  }

  read(step: Step<Reading>): Reading {
    const { record, operation, previous, sinceUs, startsAt } = step
    const copy = this.#witness(record.offset, record.value, operation, sinceUs)
    const reading = { copy, operation, appendTimeMs: record.appendTimeMs, previous, startsAt }
    this.readings.push(reading)
    if (operation.type === 'ok') this.readValues.add(record.value)
    return reading
  }

  finish(): KeyEvidence {
    for (const { value, outcome, offset, completion } of this.attempts.values()) {
      const committed = outcome === 'info' && this.readValues.has(value)
      if (committed && offset !== undefined && completion !== undefined) this.#witness(offset, value, completion, 0)
    }
    const { key, losses, removals, attempts, readings, readValues, copiesAt, copiesOf } = this
    const offsets = [...copiesAt.keys()].sort((left, right) => left - right)
    return { key, losses, removals, attempts, readings, readValues, copiesAt, copiesOf, offsets }
  }

  /** The completion proves that the value was at the offset at some time between `fromUs` and the completion. */
  #witness(offset: number, value: Value, completion: Operation, fromUs: number): Copy {
    const attempt = this.attempts.get(value)
    const presentFromUs = Math.max(fromUs, attempt?.invocation.timeUs ?? 0)
    const { timeUs, index } = completion
    const copies = this.copiesAt.get(offset)
    const known = copies?.find((copy) => copy.value === value)
    if (known !== undefined) {
      known.presentFromUs = Math.max(known.presentFromUs, presentFromUs)
      known.seenByUs = Math.min(known.seenByUs, timeUs)
      known.operations.push(index)
      return known
    }
    const copy = { offset, value, attempt, presentFromUs, seenByUs: timeUs, operations: [index] }
    if (copies === undefined) this.copiesAt.set(offset, [copy])
    else copies.push(copy)
    getOrInsert(this.copiesOf, value, () => []).push(copy)
    return copy
  }

  /** An acknowledgement that arrives at this time was sent after every loss whose earlier responses had all arrived. */
  #answeredFromUs(timeUs: number): number {
    let fromUs = 0
    for (const { answeredUntilUs, atTimeUs } of this.losses) {
      if (answeredUntilUs !== undefined && answeredUntilUs < timeUs) fromUs = Math.max(fromUs, atTimeUs + 1)
    }
    return fromUs
  }
}
