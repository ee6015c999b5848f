/** Turns a user's invariants into the simulator's own kind. */

import { internalTopics } from '../../../broker/coordinator/internal-topics.ts'
import type { Batch } from '../../../sim/facts/batch.ts'
import type { AnyInvariant, Outcome } from '../../../sim/invariants/invariant.ts'
import type { Fact, FactOf } from '../../../sim/model/facts.ts'
import type { Model } from '../../../sim/model/model.ts'
import type { PartitionLog } from '../../../sim/model/nodes/node.ts'
import type { ApplicationCode } from '../code/application-code.ts'
import type { AnyInvariant as OwnInvariant, RecordCommitted } from '../extensions.ts'
import { type Sandbox, withSandbox } from '../sandbox/sandbox.ts'
import { TransactionOutcomes } from '../transactions/transaction-outcomes.ts'
import { decodeRecords } from './committed-records.ts'

type Listener = (state: unknown, fact: object) => unknown

const internalNames: ReadonlySet<string> = new Set(Object.values(internalTopics).map(({ name }) => name))

/** `caveat` returns a clause that ends the message of a violation. */
export function adaptInvariant(
  own: OwnInvariant,
  sandbox: Sandbox,
  code: ApplicationCode,
  caveat: () => string,
): AnyInvariant {
  const { name, statement = name, source = '', initial } = own
  const { RecordCommitted: onRecord, ...onEvents } = own.on as Readonly<Record<string, Listener>>
  // The state is created by the first fact, so that an error in `initial` is reported like any other.
  let state: { readonly value: unknown } | undefined
  const evaluate = (listener: Listener, fact: object, where: string): Outcome => {
    try {
      const result = withSandbox(sandbox, () => {
        state ??= { value: initial?.() }
        return listener(state.value, fact)
      })
      if (result instanceof Promise) return 'its listener returns a promise; make it synchronous'
      if (result === false) return `it does not hold at ${where}`
      return result === true || typeof result === 'string' ? result : undefined
    } catch (error) {
      return `it throws ${code.describe(error)} at ${where}`
    }
  }
  const deliver = (listener: Listener, fact: object, where: string): Outcome => {
    const outcome = evaluate(listener, fact, where)
    return typeof outcome === 'string' ? outcome + caveat() : outcome
  }
  const listeners = Object.entries(onEvents).map(([type, listener]) => {
    // The model's own objects are not part of the public facts.
    return [type, (_: never, fact: Fact) => deliver(listener, { ...fact, replica: undefined }, type)]
  })
  const outcomes = new TransactionOutcomes()
  const BatchesCommitted = (_: never, { log, fromOffset }: FactOf<'BatchesCommitted'>, model: Model): Outcome => {
    const records: RecordCommitted[] = []
    outcomes.apply(log, fromOffset, { onBatch: (batch, own) => records.push(...recordsOf(batch, own, model)) })
    let result: Outcome
    for (const record of records) {
      result = deliver(onRecord!, record, `offset ${record.offset} of ${record.topic}-${record.partition}`) ?? result
      if (typeof result === 'string') break
    }
    return result
  }
  return { name, statement, source, on: { ...Object.fromEntries(listeners), ...(onRecord && { BatchesCommitted }) } }
}

function recordsOf(batch: Batch, log: PartitionLog, { topicNames }: Model): readonly RecordCommitted[] {
  const topic = topicNames.get(log.topicId)
  if (topic === undefined || internalNames.has(topic)) return []
  return decodeRecords(batch, topic, log.index).map(({ key, value, ...rest }) => {
    return { type: 'RecordCommitted', ...rest, key: key && Buffer.from(key), value: value && Buffer.from(value) }
  })
}
