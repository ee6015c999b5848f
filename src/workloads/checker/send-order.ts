/**
 * Records that are stored in a different order than they were sent.
 *
 * `nonmonotonic-send`: a later send of one process landed at or before the offset of its earlier one. The earlier send
 * had been acknowledged, so this applies to every producer.
 *
 *   process 0: send 17 → ok at offset 5
 *   process 0: send 18 → ok at offset 3
 *
 * `int-nonmonotonic-send`: the same for two successive records of one send. Only an idempotent producer guarantees this
 * order. Others may reorder records when they retry with several requests in flight.
 *
 *   process 0: send 17, 18 (idempotent) → ok at offsets 6, 5
 *
 * A send with an unknown outcome has the offset at which its value was polled, or any of them if there are several. The
 * anomaly is excused if the earlier record may have been lost before the later one was written.
 */

import type { Operation, OperationOf } from '../history/operation.ts'
import { type Anomaly, ascending, type Finding } from './anomalies.ts'
import type { Attempt, Copy, KeyEvidence } from './evidence.ts'
import { goneBefore } from './lost-suffix.ts'

interface Sent {
  readonly operation: OperationOf<'send'>
  /** The possible offsets of the record; at least one. */
  readonly copies: readonly Copy[]
}

export function sendOrder(evidence: KeyEvidence): readonly Finding[] {
  const findings: Finding[] = []
  const lastOf = new Map<number, Sent>()
  for (const attempt of evidence.attempts.values()) {
    const copies = storedCopies(evidence, attempt)
    if (copies.length === 0) continue
    const { invocation } = attempt
    const sent = { operation: invocation, copies }
    const last = lastOf.get(invocation.process)
    lastOf.set(invocation.process, sent)
    if (last === undefined || canBeInOrder(evidence, last.copies, copies)) continue
    const within = last.operation === invocation
    if (within && !invocation.idempotent) continue
    findings.push(wentBack(evidence, within ? 'int-nonmonotonic-send' : 'nonmonotonic-send', last, sent))
  }
  return findings
}

function storedCopies(evidence: KeyEvidence, { value, outcome, offset }: Attempt): readonly Copy[] {
  if (outcome === 'fail') return []
  const copies = evidence.copiesOf.get(value) ?? []
  return outcome === 'ok' ? copies.filter((copy) => copy.offset === offset) : copies
}

function canBeInOrder(evidence: KeyEvidence, earlier: readonly Copy[], later: readonly Copy[]): boolean {
  return earlier.some((first) =>
    later.some((second) => second.offset > first.offset || goneBefore(evidence.losses, first, second.seenByUs)),
  )
}

function wentBack(evidence: KeyEvidence, anomaly: Anomaly, last: Sent, sent: Sent): Finding {
  const { key } = evidence
  const earlier = last.copies[0] as Copy
  const later = sent.copies[0] as Copy
  const process: Operation['process'] = sent.operation.process
  return {
    anomaly,
    key,
    message: `Process ${process} sent value ${earlier.value} before ${later.value}, but they are stored at offsets ${earlier.offset} and ${later.offset} of ${key}.`,
    operations: ascending([earlier.operations[0] as number, later.operations[0] as number]),
    values: [earlier.value, later.value],
    offsets: [earlier.offset, later.offset],
  }
}
