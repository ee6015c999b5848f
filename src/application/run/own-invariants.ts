/** Turns a user's invariants into the simulator's own kind. */

import { internalTopics } from '../../broker/coordinator/internal-topics.ts'
import type { AnyInvariant, Outcome } from '../../sim/invariants/invariant.ts'
import type { Fact, FactOf } from '../../sim/model/facts.ts'
import type { Model } from '../../sim/model/model.ts'
import type { ApplicationCode } from '../code/application-code.ts'
import type { AnyInvariant as OwnInvariant, RecordCommitted } from '../extensions.ts'
import { type Sandbox, withSandbox } from '../sandbox/sandbox.ts'
import { decodeRecords } from './committed-records.ts'

type Listener = (state: unknown, fact: object) => unknown

const internalNames: ReadonlySet<string> = new Set(Object.values(internalTopics).map(({ name }) => name))

export function adaptInvariant(own: OwnInvariant, sandbox: Sandbox, code: ApplicationCode): AnyInvariant {
  const { name, statement = name, source = '', initial } = own
  const { RecordCommitted: onRecord, ...onEvents } = own.on as Readonly<Record<string, Listener>>
  // The state is created by the first fact, so that an error in `initial` is reported like any other.
  let state: { readonly value: unknown } | undefined
  const deliver = (listener: Listener, fact: object, where: string): Outcome => {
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
  const listeners = Object.entries(onEvents).map(([type, listener]) => {
    // The model's own objects are not part of the public facts.
    return [type, (_: never, fact: Fact) => deliver(listener, { ...fact, replica: undefined }, type)]
  })
  const BatchesCommitted = (_: never, fact: FactOf<'BatchesCommitted'>, model: Model): Outcome => {
    let result: Outcome
    for (const record of recordsOf(fact, model)) {
      result = deliver(onRecord!, record, `offset ${record.offset} of ${fact.log.name}`) ?? result
      if (typeof result === 'string') break
    }
    return result
  }
  return { name, statement, source, on: { ...Object.fromEntries(listeners), ...(onRecord && { BatchesCommitted }) } }
}

function recordsOf({ log, fromOffset }: FactOf<'BatchesCommitted'>, { topicNames }: Model): readonly RecordCommitted[] {
  const topic = topicNames.get(log.topicId)
  if (topic === undefined || internalNames.has(topic)) return []
  return log
    .batchesFrom(fromOffset)
    .flatMap((batch) => decodeRecords(batch, topic, log.index))
    .map(({ key, value, ...rest }) => {
      return { type: 'RecordCommitted', ...rest, key: key && Buffer.from(key), value: value && Buffer.from(value) }
    })
}
