/**
 * Records what the client processes of one run did, in the order in which it was observed.
 *
 * A workload calls `invoke` before it does something, and then `ok`, `fail` or `info` with the token. Violating a rule
 * of `well-formed.ts`, for example by sending a value twice, is a bug in the workload and fails an assertion.
 */

import { assert } from '../../world/assert.ts'
import type { ActionName, Fields, Operation, OperationOf, OperationType } from './operation.ts'
import { WellFormedness } from './well-formed.ts'

/** Identifies the operation that a completion belongs to. It is the invocation itself. */
export type Token<F extends ActionName> = OperationOf<F>

export interface HistoryOptions {
  /** Number of client processes that run at a time; they start as 0 … `concurrency` - 1. */
  readonly concurrency: number
  /** The run's single clock in integer microseconds. It is the same for all processes, whatever a node's own clock says. */
  readonly nowUs: () => number
}

export class History {
  readonly #options: HistoryOptions
  readonly #operations: Operation[] = []
  readonly #rules = new WellFormedness()

  constructor(options: HistoryOptions) {
    assert(Number.isSafeInteger(options.concurrency) && options.concurrency >= 1, 'concurrency is an integer >= 1')
    this.#options = options
  }

  /** All entries so far, in order. The list grows during the run. */
  get operations(): readonly Operation[] {
    return this.#operations
  }

  /** The process is about to do something. It must be idle and not retired. */
  invoke<F extends ActionName>(process: number, f: F, fields: Fields[F]): Token<F> {
    return this.#record(process, 'invoke', f, fields, undefined)
  }

  /** It happened. `value` is what it is known to have done: sends with offsets, records polled, topics shown. */
  ok<F extends ActionName>(
    token: Token<F>,
    value: Fields[F]['value'] = token.value,
    more: Partial<Omit<Fields[F], 'value'>> = {},
  ): void {
    this.#complete(token, 'ok', { value, ...more }, undefined)
  }

  /** It certainly did not happen and never will. */
  fail<F extends ActionName>(token: Token<F>, error: string, value: Fields[F]['value'] = token.value): void {
    this.#complete(token, 'fail', { value }, error)
  }

  /**
   * It may have happened, or may still happen. The process is retired, and the client continues as `nextProcess`. A
   * send with acks=0 ends here, with the error `neverAcknowledged`.
   */
  info<F extends ActionName>(token: Token<F>, error: string, value: Fields[F]['value'] = token.value): void {
    this.#complete(token, 'info', { value }, error)
  }

  /** The process with which the same client continues: `process` itself, or `process` + concurrency if it is retired. */
  nextProcess(process: number): number {
    return this.#rules.isRetired(process) ? process + this.#options.concurrency : process
  }

  #complete<F extends ActionName>(
    token: Token<F>,
    type: OperationType,
    changes: object,
    error: string | undefined,
  ): void {
    const { index: _, type: __, timeUs: ___, process, f, ...fields } = token
    this.#record(process, type, f, { ...fields, ...changes }, error)
  }

  #record<F extends ActionName>(
    process: number,
    type: OperationType,
    f: F,
    fields: object,
    error: string | undefined,
  ): OperationOf<F> {
    const occurrence = { index: this.#operations.length, process, type, timeUs: this.#options.nowUs(), f, ...fields }
    // The compiler cannot see that `f` and `fields` match; the callers' types ensure it.
    const operation = (error === undefined ? occurrence : { ...occurrence, error }) as unknown as Operation
    const broken = this.#rules.admit(operation)
    assert(broken === undefined, broken ?? 'the history is well formed')
    this.#operations.push(operation)
    return operation as OperationOf<F>
  }
}
