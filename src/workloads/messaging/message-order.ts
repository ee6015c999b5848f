/**
 * The oracle of *messaging*: every consumer receives each stream in the order in which it was sent, without a gap.
 *
 *   writer: send 4.0 → ok at offset 0; send 5.0 → ok at offset 1; send 6.0 → ok at offset 2
 *   tailer: poll → 4.0, 6.0           `message-gap`: 5.0 was skipped
 *   tailer: poll → 5.0, 4.0           `message-order`
 *
 * Only acknowledged messages are checked, because one with an unknown outcome may land late or never. Two messages are
 * ordered if the first was acknowledged before the second was sent, or if both were in one send of an idempotent
 * producer. The checker compares offsets and is satisfied if anybody has read a record. Here every consumer that
 * started at the beginning must have read it.
 *
 * Messages that may be gone by the time of the poll are excused, and one that was stored twice has no place in the order.
 * A consumer that was beyond a truncation is tracked from scratch, because its position may be anywhere afterwards.
 */

import { ascending } from '../checker/anomalies.ts'
import { type Copy, gatherEvidence, type KeyEvidence, type Reading } from '../checker/evidence.ts'
import { takenBefore } from '../checker/lost-suffix.ts'
import type { Removals } from '../checker/removals.ts'
import type { Operation } from '../history/operation.ts'
import { acknowledgedCopy, type FinalReading, finalReadingOf, missingAtTheEnd } from '../oracles/acknowledged.ts'
import type { OracleAnomaly, OracleFinding } from '../oracles/oracle-anomalies.ts'

export function messageOrder(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const final = finalReadingOf(operations)
  return gatherEvidence(operations, removals).flatMap((evidence) => {
    const findings = new Stream(evidence).findings()
    return final === undefined ? findings : [...findings, ...neverGiven(evidence, final)]
  })
}

/** The messages of one partition, and each consumer's progress through them. */
class Stream {
  readonly #evidence: KeyEvidence
  /** Acknowledged messages, in the order in which they were sent. */
  readonly #messages: readonly Copy[]
  readonly #ranks: ReadonlyMap<Copy, number>
  /** After each read, the rank of the last acknowledged message that its consumer had received; -1 before the first. */
  readonly #reached = new Map<Reading, number | undefined>()

  constructor(evidence: KeyEvidence) {
    this.#evidence = evidence
    const messages: Copy[] = []
    for (const attempt of evidence.attempts.values()) {
      const copy = acknowledgedCopy(evidence, attempt)
      if (copy !== undefined && !evidence.removals.isStoredTwice(evidence.key, copy.offset)) messages.push(copy)
    }
    this.#messages = messages
    this.#ranks = new Map(messages.map((message, rank) => [message, rank]))
  }

  findings(): readonly OracleFinding[] {
    return this.#evidence.readings.flatMap((reading) => {
      const before = this.#before(reading)
      const rank = this.#ranks.get(reading.copy)
      this.#reached.set(reading, rank ?? before)
      return rank === undefined || before === undefined ? [] : this.#step(reading, before, rank)
    })
  }

  /** The progress of the consumer before this read; undefined if it is unknown. */
  #before({ previous, startsAt, operation }: Reading): number | undefined {
    if (previous === undefined) return startsAt === 'beginning' ? -1 : undefined
    if (takenBefore(this.#evidence.losses, previous.copy, operation.timeUs)) return undefined
    return this.#reached.get(previous)
  }

  #step(reading: Reading, before: number, rank: number): readonly OracleFinding[] {
    const { copy, operation } = reading
    const { key, losses, removals } = this.#evidence
    const last = this.#messages[before]
    if (rank <= before) {
      if (last === undefined || !precedes(copy, last)) return []
      if (removals.mayBeResetTo({ key, offset: copy.offset }, last.offset + 1, [last.presentFromUs, operation.timeUs]))
        return []
      const what = copy === last ? 'twice' : `after ${last.value}, which was sent later`
      return [this.#finding('message-order', reading, [copy, last], `${copy.value} ${what}`)]
    }
    const skipped = this.#messages
      .slice(before + 1, rank)
      .filter((message) => precedes(message, copy) && (last === undefined || precedes(last, message)))
      .filter((message) => !takenBefore(losses, message, operation.timeUs))
      .filter((message) => !removals.mayLack(key, message, operation.timeUs))
    if (skipped.length === 0) return []
    const names = skipped.map(({ value }) => value).join(', ')
    return [
      this.#finding('message-gap', reading, skipped, `${copy.value} without ${names}, sent and acknowledged earlier`),
    ]
  }

  #finding(anomaly: OracleAnomaly, reading: Reading, messages: readonly Copy[], what: string): OracleFinding {
    const { index, process } = reading.operation
    const { key } = this.#evidence
    return {
      anomaly,
      key,
      message: `Process ${process}, which reads ${key}, received message ${what}.`,
      operations: ascending([...messages.map((message) => message.operations[0]!), index]),
      values: messages.map(({ value }) => value),
      offsets: ascending(messages.map(({ offset }) => offset)),
    }
  }
}

/**
 * Whether their order is guaranteed: they are the same message, the first was acknowledged before the second was sent,
 * or one idempotent send has both.
 */
function precedes(earlier: Copy, later: Copy): boolean {
  const first = earlier.attempt
  const second = later.attempt
  if (first === undefined || second === undefined) return false
  if (first === second) return true
  if (first.invocation === second.invocation) return first.invocation.idempotent
  return first.completion !== undefined && first.completion.index < second.invocation.index
}

/** Finds the messages that even the final read did not return. */
function neverGiven(evidence: KeyEvidence, final: FinalReading): readonly OracleFinding[] {
  const { key } = evidence
  const missing = missingAtTheEnd(evidence, final)
  if (missing.length === 0) return []
  const values = missing.map(({ value }) => value)
  return [
    {
      anomaly: 'message-gap',
      key,
      message: `Process ${final.process} read all of ${key} at the end, but not the acknowledged ${values.join(', ')}.`,
      operations: ascending([...missing.map((copy) => copy.operations[0]!), final.beganIndex]),
      values,
      offsets: ascending(missing.map(({ offset }) => offset)),
    },
  ]
}
