/**
 * Writes small histories by hand: one line of a test is one operation, invoked and completed. Time passes by one
 * microsecond with every invocation and completion, so that a loss can be put between any two.
 */

import type { Finding } from '../../../../src/workloads/checker/anomalies.ts'
import { type CheckOptions, checkHistory } from '../../../../src/workloads/checker/check-history.ts'
import type { Compaction, Deletion, PowerLoss } from '../../../../src/workloads/checker/releases.ts'
import { Removals } from '../../../../src/workloads/checker/removals.ts'
import { History, type Token } from '../../../../src/workloads/history/history.ts'
import type { Acks, ActionName, Fields, Key, Value } from '../../../../src/workloads/history/operation.ts'

/** An offset and the value that lies there; no offset where it is not known. */
export type Placed = readonly [offset: number | undefined, value: Value]

export interface SendOptions {
  readonly type?: 'ok' | 'fail' | 'info'
  readonly idempotent?: boolean
  readonly acks?: Acks
  readonly transaction?: string
}

export interface PollOptions {
  readonly type?: 'ok' | 'fail' | 'info'
  readonly rebalancedKeys?: readonly Key[]
}

export class Scenario {
  nowUs = 0
  readonly history = new History({ concurrency: 10, nowUs: () => ++this.nowUs })
  readonly excuses: PowerLoss[] = []

  send(process: number, key: Key, records: readonly Placed[], options: SendOptions = {}): void {
    this.end(this.beginSend(process, key, records, options), key, records, options.type ?? 'ok')
  }

  /** Invokes only; `end` completes it. */
  beginSend(process: number, key: Key, records: readonly Placed[], options: SendOptions = {}): Token<'send'> {
    const { idempotent = true, acks = 'all', transaction } = options
    const value = records.map(([, sent]) => ({ key, value: sent }))
    return this.history.invoke(process, 'send', { value, acks, idempotent, ...(transaction && { transaction }) })
  }

  end(token: Token<'send'>, key: Key, records: readonly Placed[], type: 'ok' | 'fail' | 'info' = 'ok'): void {
    const value = records.map(([offset, sent]) =>
      offset === undefined ? { key, value: sent } : { key, offset, value: sent },
    )
    this.#complete(token, type, value)
  }

  poll(process: number, key: Key, records: readonly (readonly [number, Value])[], options: PollOptions = {}): void {
    const token = this.history.invoke(process, 'poll', { value: [] })
    const value = records.map(([offset, polled]) => ({ key, offset, value: polled }))
    const { type = 'ok', rebalancedKeys } = options
    if (rebalancedKeys === undefined) this.#complete(token, type, value)
    else this.history.ok(token, value, { rebalancedKeys })
  }

  /** Begins a transaction of the transactional id `id`. */
  begin(process: number, name: string, instance = 'first'): void {
    const value = { name, transactionalId: 'id', instance }
    this.history.ok(this.history.invoke(process, 'begin-transaction', { value }))
  }

  finish(process: number, name: string, how: 'commit' | 'abort', type: 'ok' | 'fail' | 'info' = 'ok'): void {
    this.#complete(this.history.invoke(process, `${how}-transaction`, { value: name }), type, name)
  }

  assign(process: number, keys: readonly Key[], seekTo?: 'beginning' | 'end'): void {
    const fields = seekTo === undefined ? { value: keys } : { value: keys, seekTo }
    this.history.ok(this.history.invoke(process, 'assign', fields))
  }

  subscribe(process: number, keys: readonly Key[]): void {
    this.history.ok(this.history.invoke(process, 'subscribe', { value: keys }))
  }

  /** The process asks where the partition begins, and gets a response. */
  lookUp(process: number, key: Key, offset: number): void {
    this.history.ok(this.history.invoke(process, 'earliest-offsets', { value: [] }), [{ key, offset }])
  }

  /** The power fails now, and takes `[fromOffset, endOffset)`. */
  losePower(key: Key, fromOffset: number, endOffset: number, commits: PowerLoss['commits'] = []): void {
    this.nowUs += 1
    this.excuses.push({ reason: 'power-loss', key, fromOffset, endOffset, atTimeUs: this.nowUs, commits })
  }

  check(options: CheckOptions = {}): readonly Finding[] {
    return checkHistory(this.history.operations, { removals: new Removals(this.excuses), ...options })
  }

  /** The anomalies found, in order. */
  anomalies(options: CheckOptions = {}): readonly string[] {
    return this.check(options).map((finding) => finding.anomaly)
  }

  /** The findings of one anomaly. */
  only(anomaly: string, options: CheckOptions = {}): readonly Finding[] {
    return this.check(options).filter((finding) => finding.anomaly === anomaly)
  }

  #complete<F extends ActionName>(token: Token<F>, type: 'ok' | 'fail' | 'info', value: Fields[F]['value']): void {
    if (type === 'ok') this.history.ok(token, value)
    else this.history[type](token, 'TEST', value)
  }
}

/** A cleaning may have removed the records at these offsets. */
export function cleaning(key: Key, offsets: readonly number[]): Compaction {
  const range = { key, fromOffset: 0, endOffset: Math.max(...offsets) + 1, atTimeUs: 0 }
  return {
    reason: 'compaction',
    ...range,
    includesDeletions: true,
    mayRemove: (at) => offsets.includes(at),
    missed: [],
  }
}

/** Retention has deleted these records, but a leader serves them until `untilUs`. */
export function deletion(key: Key, fromOffset: number, endOffset: number, untilUs = Infinity): Deletion {
  const servedDuring = [{ fromOffset, fromUs: 0, untilUs }]
  return { reason: 'retention', key, fromOffset, endOffset, atTimeUs: 0, servedDuring, storedAgain: [] }
}
