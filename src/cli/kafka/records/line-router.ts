/**
 * Chooses the topic and partition of each input line. The command's arguments override the fields of a JSON line.
 *
 * A line that names a missing partition is rejected, unless `consume` wrote it: a topic can be copied into a smaller one. Those
 * records are placed by their keys, with a warning.
 */

import type { LineRecord } from '../../../record-files/record-json.ts'
import { sayFailure } from '../../process/log-lines.ts'
import type { InputLine } from './input-lines.ts'
import type { LineSender } from './line-sender.ts'

export interface RouteOptions {
  /** Default: the `topic` of each line. */
  readonly topic?: string | undefined
  /** Default: the `partition` of each line, or else by the key. */
  readonly partition?: number
  /** Ignores the `partition` of lines. */
  readonly repartition?: boolean
}

/** What is known of a topic's partitions: those up to `highestFound` exist, and those from `lowestMissing` on do not. */
interface PartitionBounds {
  highestFound: number
  lowestMissing: number
}

interface Route {
  readonly topic: string
  readonly partition: number | undefined
  /** Whether the line is rejected if the partition is missing. */
  readonly isRequired: boolean
}

/** Where a record should go, or why its line is rejected. */
export function routeOf({ topic: named, partition, isCopy }: LineRecord, options: RouteOptions): Route | string {
  const topic = options.topic ?? named
  if (topic === undefined) return 'it has no `topic`; add one, or name a topic after samsa produce'
  if (named !== undefined && named !== topic && isCopy !== true) {
    return `its \`topic\` is ${named}, not ${topic}; remove the field, or omit ${topic} to send each line to its own topic`
  }
  return {
    topic,
    partition: options.partition ?? (options.repartition === true ? undefined : partition),
    isRequired: isCopy !== true || options.partition !== undefined,
  }
}

export function missingPartition(topic: string, partition: number): string {
  return `${topic} has no partition ${partition}; samsa topics alter ${topic} --partitions ${partition + 1} adds it`
}

export class LineRouter {
  readonly #sender: LineSender
  readonly #options: RouteOptions
  readonly #bounds = new Map<string, PartitionBounds>()
  #hasWarnedOfSeconds = false

  constructor(sender: LineSender, options: RouteOptions) {
    this.#sender = sender
    this.#options = options
  }

  /** Passes a record to the sender. Returns the reason if the line is rejected, or a promise of that for the first record of a higher partition. */
  send(line: InputLine, given: LineRecord): string | undefined | Promise<string | undefined> {
    const { isCopy, key = null, value, headers, timestampMs } = given
    const route = routeOf(given, this.#options)
    if (typeof route === 'string') return route
    const { topic, partition: wanted, isRequired } = route
    if (isCopy !== true) this.#checkTimestamp(line, timestampMs)
    const record = { topic, key, value, ...(headers && { headers }), ...(timestampMs !== undefined && { timestampMs }) }
    if (wanted === undefined) return void this.#sender.send(line, record)
    const placed = { partition: wanted, ...record }
    const sendElsewhere = (): string | undefined =>
      isRequired ? missingPartition(topic, wanted) : void this.#sender.send(line, record)
    const bounds = this.#bounds.getOrInsertComputed(topic, () => ({ highestFound: 0, lowestMissing: Infinity }))
    if (wanted <= bounds.highestFound) return void this.#sender.send(line, placed)
    if (wanted >= bounds.lowestMissing) return sendElsewhere()
    return this.#sender.sendIfPartitionExists(line, placed).then((exists) => {
      if (exists) {
        bounds.highestFound = wanted
        return undefined
      }
      if (!isRequired) this.#noteMissing(bounds, topic, wanted)
      return sendElsewhere()
    })
  }

  /** Ten digits are a recent time in seconds. As milliseconds they are in 1970, so retention deletes the record at its next check. */
  #checkTimestamp({ number }: InputLine, timestampMs = 0): void {
    if (this.#hasWarnedOfSeconds || timestampMs < 1e9 || timestampMs >= 1e10) return
    this.#hasWarnedOfSeconds = true
    sayFailure(
      `line ${number}: \`timestamp\` is in 1970, so retention may delete the record soon; it takes milliseconds, not seconds`,
    )
  }

  #noteMissing(bounds: PartitionBounds, topic: string, partition: number): void {
    if (bounds.lowestMissing === Number.POSITIVE_INFINITY) {
      sayFailure(
        `${topic} has no partition ${partition}, so records of missing partitions are placed by their keys; --repartition does that for all records`,
      )
    }
    bounds.lowestMissing = Math.min(bounds.lowestMissing, partition)
  }
}
