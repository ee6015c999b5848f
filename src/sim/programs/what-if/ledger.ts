/** What happened to each record of a `what-if` run. It outlasts the processes, as the databases of their applications would. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'

/** The starts of the lines that a consumer logs in routine work. */
export const HANDLES = 'starts to handle'
export const HANDLED = 'has handled'
export const COMMITTED = 'has committed'
/** The start of the line that the producer logs for the first retry of a batch. */
export const RETRIES = 'must send a batch again'

export interface Entry {
  /** Counted from 0 in the order of sending. It is the record's value. */
  readonly id: number
  readonly partition: number
  readonly createdUs: number
  /** How long a consumer takes to handle it, if it belongs to a backlog. */
  readonly workMs: number | undefined
  acknowledgedUs?: number
  /** The error with which the producer has given up. */
  failure?: string
  /** Each time that a consumer has finished it. A record that is stored twice has two offsets. */
  readonly handled: { readonly offset: number; readonly atUs: number }[]
}

export class Ledger {
  readonly entries: Entry[] = []
  /** By partition: the times at which a consumer was working on a record that none had finished. */
  readonly workedUs: readonly number[][]
  /** The times at which a broker has answered a consumer's fetch without an error. */
  readonly fetchedUs: number[] = []
  /** By partition: when the newest record that has been handled was created, or −1. */
  readonly reachedUs: number[]
  /** How many partitions each consumer has. */
  readonly owned = new Map<string, number>()
  /** When the time of the plan began. */
  begunUs: number | undefined
  /** When the load ended. */
  endedUs: number | undefined
  readonly nowUs: () => number

  constructor(partitions: number, nowUs: () => number) {
    this.workedUs = Array.from({ length: partitions }, () => [])
    this.reachedUs = this.workedUs.map(() => -1)
    this.nowUs = nowUs
  }

  create(partition: number, workMs?: number): Entry {
    const entry = { id: this.entries.length, partition, createdUs: this.nowUs(), workMs, handled: [] }
    this.entries.push(entry)
    return entry
  }

  entryOf({ value }: Pick<ConsumedRecord, 'value'>): Entry {
    return this.entries[Number(String.fromCharCode(...value!))]!
  }

  noteHandled(entry: Entry, offset: number): void {
    entry.handled.push({ offset, atUs: this.nowUs() })
    this.reachedUs[entry.partition] = Math.max(this.reachedUs[entry.partition]!, entry.createdUs)
  }
}

/** How the lines of a timeline name a record. */
export function recordName({ id }: Pick<Entry, 'id'>): string {
  return `record ${id}`
}
