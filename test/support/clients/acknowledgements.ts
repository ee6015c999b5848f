/** When a producer was acknowledged records of each partition, and for how long it was not. */

/** The latest acknowledgement of each partition, and the longest gap. Times are real, in ms. */
export class Acknowledgements {
  readonly #lastMs: number[]
  #longestMs = 0

  constructor(partitions: number) {
    this.#lastMs = Array<number>(partitions).fill(performance.now())
  }

  /** A record of the partition was acknowledged now. */
  note(partition: number): void {
    const now = performance.now()
    this.#longestMs = Math.max(this.#longestMs, now - this.#lastMs[partition]!)
    this.#lastMs[partition] = now
  }

  /** Forgets how long gaps were; one that is open goes on. */
  begin(): void {
    this.#longestMs = 0
  }

  /** Partitions of which nothing was acknowledged since then, by `performance.now()`. */
  waitingSince(ms: number): readonly number[] {
    return this.#lastMs.flatMap((lastMs, partition) => (lastMs < ms ? [partition] : []))
  }

  /** The longest time between two acknowledgements of one partition that has ended since `begin`. */
  get longestMs(): number {
    return Math.round(this.#longestMs)
  }
}
