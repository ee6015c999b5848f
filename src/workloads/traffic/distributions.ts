/** The random distributions of generated traffic. The same seed gives the same values. */

import { scramble } from '../../world/scramble.ts'

export class Distributions {
  #state: number

  constructor(seed: number) {
    this.#state = scramble(seed)
  }

  /** Uniform in `(0, 1)`. */
  uniform(): number {
    this.#state = (this.#state + 0x9e3779b9) | 0
    return (scramble(this.#state) + 0.5) / 2 ** 32
  }

  /** A uniform integer in `[0, count)`. */
  below(count: number): number {
    return Math.floor(this.uniform() * count)
  }

  /** An integer in `[0, count)`. Rank k has a probability of about 1/k, as in Zipf's law: a few keys are hot. */
  skewed(count: number): number {
    return Math.floor((count + 1) ** this.uniform()) - 1
  }

  /** A log-normal integer (σ = 1), at most `max`: most sizes are near the median, and a few are much larger. */
  size(median: number, max: number): number {
    const normal = Math.sqrt(-2 * Math.log(this.uniform())) * Math.cos(2 * Math.PI * this.uniform())
    return Math.min(max, Math.round(median * Math.exp(normal)))
  }

  /** One of the values; earlier ones are more likely. */
  pick<T>(values: readonly T[]): T {
    return values[this.skewed(values.length)]!
  }

  /** Eight hexadecimal digits. */
  id(): string {
    return this.below(2 ** 32)
      .toString(16)
      .padStart(8, '0')
  }

  /** Common words mixed with ids, so that it compresses as text does. */
  text(length: number): string {
    let text = ''
    while (text.length < length) text += `${this.below(6) === 0 ? this.id() : this.pick(words)} `
    return text.slice(0, length)
  }
}

const words =
  'the request for order was received from account and payment completed after retry with status pending'.split(' ')
