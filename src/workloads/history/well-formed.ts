/**
 * The rules of a history. The recorder asserts them.
 *
 * For each process: idle → (`invoke`) → busy → (`ok`, `fail`) → idle, or busy → (`info`) → retired permanently. An
 * operation with an unknown outcome may still take effect at any later time, so it is concurrent with everything that
 * follows (Jepsen). For the whole history: time never goes back, and no value is sent twice to
 * one partition. A transaction begins once, before its other operations, and nothing is added to it after its commit
 * was invoked.
 */

import { getOrInsert } from '../../world/maps.ts'
import type { Key, Operation, OperationOf, TransactionName, Value } from './operation.ts'
import { transactionOf } from './transactions.ts'

/** Checks a history entry by entry. */
export class WellFormedness {
  #timeUs = 0
  readonly #busy = new Map<number, Operation>()
  readonly #retired = new Set<number>()
  readonly #sent = new Map<Key, Set<Value>>()
  readonly #transactions = new Map<TransactionName, 'open' | 'committing'>()

  /** Whether the process ended in an operation of unknown outcome. */
  isRetired(process: number): boolean {
    return this.#retired.has(process)
  }

  /** Accepts the next entry, or returns the rule that it violates. After a violation this object must not be used. */
  admit(operation: Operation): string | undefined {
    if (operation.timeUs < this.#timeUs) return 'time never goes back along a history'
    this.#timeUs = operation.timeUs
    return operation.type === 'invoke' ? this.#begin(operation) : this.#end(operation)
  }

  #begin(operation: Operation): string | undefined {
    const { process } = operation
    if (this.#retired.has(process)) return `process ${process} ends with an operation of unknown outcome`
    if (this.#busy.has(process)) return `process ${process} does one thing at a time`
    this.#busy.set(process, operation)
    return this.#noteTransaction(operation) ?? (operation.f === 'send' ? this.#noteSends(operation) : undefined)
  }

  #noteTransaction(operation: Operation): string | undefined {
    const name = transactionOf(operation)
    if (name === undefined) return undefined
    const state = this.#transactions.get(name)
    if (operation.f === 'begin-transaction') {
      this.#transactions.set(name, 'open')
      return state === undefined ? undefined : `transaction ${name} begins once`
    }
    if (state === undefined) return `transaction ${name} begins before it is used`
    if (operation.f === 'commit-transaction') this.#transactions.set(name, 'committing')
    const isAddition = operation.f === 'send' || operation.f === 'commit'
    return isAddition && state === 'committing' ? `nothing is added to transaction ${name} after its commit` : undefined
  }

  #noteSends(operation: OperationOf<'send'>): string | undefined {
    for (const { key, value } of operation.value) {
      const values = getOrInsert(this.#sent, key, () => new Set())
      if (values.has(value)) return `value ${value} is sent once to ${key}`
      values.add(value)
    }
    return undefined
  }

  #end(operation: Operation): string | undefined {
    const { process } = operation
    const invocation = this.#busy.get(process)
    if (invocation === undefined || invocation.f !== operation.f) {
      return `process ${process} completes the ${operation.f} it invoked`
    }
    if (transactionOf(invocation) !== transactionOf(operation)) return 'an operation stays in its transaction'
    this.#busy.delete(process)
    if (operation.type === 'info') this.#retired.add(process)
    if (operation.f !== 'send' || invocation.f !== 'send') return undefined
    return problemOfSendCompletion(invocation, operation)
  }
}

function problemOfSendCompletion(invocation: OperationOf<'send'>, completion: OperationOf<'send'>): string | undefined {
  const invoked = invocation.value
  const completed = completion.value
  if (invocation.acks !== completion.acks || invocation.idempotent !== completion.idempotent) {
    return 'a send keeps its acks and its idempotence'
  }
  if (
    invoked.length !== completed.length ||
    invoked.some(({ key, value }, index) => key !== completed[index]?.key || value !== completed[index]?.value)
  ) {
    return 'a send completes with the records it was invoked with'
  }
  if (completion.type !== 'ok') return undefined
  if (completion.acks === 0) return 'a send with acks=0 is never acknowledged'
  if (completed.some((send) => send.offset === undefined)) return 'an acknowledged send has an offset for each record'
  return undefined
}
