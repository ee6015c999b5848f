/**
 * Logs which partitions this broker leads. Changes within a few seconds share one line, because a broker restart moves
 * thousands of partitions. A single-broker cluster logs nothing.
 */

import type { Clock } from '../../world/clock.ts'
import type { Observer } from '../observe/observer.ts'
import type { Partition } from './partition.ts'

export interface LeadershipLinesOptions {
  readonly clock: Clock
  readonly observer: Observer
  readonly partitions: () => Iterable<Partition>
  /** The registered brokers. */
  readonly brokers: () => Iterable<unknown>
}

/** The delay from the first change to the log line. */
const PAUSE_US = 3_000_000
const NAMES_MAX = 5

export class LeadershipLines {
  readonly #options: LeadershipLinesOptions
  /** The partitions that this broker led at the last log line. */
  #led: ReadonlySet<string> = new Set()
  #isWaiting = false

  constructor(options: LeadershipLinesOptions) {
    this.#options = options
  }

  /** Called when a partition's leader may have changed. */
  changed(): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    this.#options.clock.setTimer(PAUSE_US, () => {
      this.#isWaiting = false
      this.#say()
    })
  }

  #say(): void {
    const { observer, partitions, brokers } = this.#options
    if ([...brokers()].length < 2) return
    const here = [...partitions()]
    const led = new Set(here.filter(({ isLeader }) => isLeader).map(({ log }) => log.directory))
    const gained = [...led].filter((name) => !this.#led.has(name))
    const lost = [...this.#led].filter((name) => !led.has(name))
    this.#led = led
    if (gained.length + lost.length === 0) return
    const changes = [
      ...(gained.length === 0 ? [] : [`now leads ${namesOf(gained)}`]),
      ...(lost.length === 0 ? [] : [`no longer leads ${namesOf(lost)}`]),
    ]
    observer
      .named('leadership')
      .info(`this broker ${changes.join(', and ')}: ${led.size} of its ${here.length} partitions`)
  }
}

function namesOf(names: readonly string[]): string {
  const left = names.length - NAMES_MAX
  return left > 1 ? `${names.slice(0, NAMES_MAX).join(', ')} and ${left} others` : names.join(', ')
}
