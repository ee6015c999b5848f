/** The default data of a benchmark: distinct JSON events that compress like real ones, and are the same in every run. */

const ACTIONS = ['viewed', 'added to basket', 'ordered', 'paid', 'returned', 'rated', 'searched'] as const
const PLACES = ['Seoul', 'Busan', 'Prague', 'Lisbon', 'Nairobi', 'Toronto', 'Lima', 'Oslo'] as const
const encoder = new TextEncoder()

/** Generates a shop's events as lines of JSON, each of exactly the requested length. */
export class ExampleEvents {
  #state = 0x2545_f491
  #number = 0

  next(length: number): Uint8Array {
    const value = encoder.encode(this.#line(length))
    return value.subarray(0, length)
  }

  #line(length: number): string {
    const fields: string[] = []
    let size = 0
    while (size < length) {
      const field = this.#event()
      fields.push(field)
      size += field.length + 1
    }
    return fields.join('\n')
  }

  #event(): string {
    const user = this.#draw(50_000)
    const event = {
      id: this.#number++,
      user: `user-${user}`,
      action: ACTIONS[this.#draw(ACTIONS.length)],
      place: PLACES[user % PLACES.length],
      item: this.#draw(1_000_000),
      cents: this.#draw(100_000),
      session: this.#draw(0x7fff_ffff).toString(16),
    }
    return JSON.stringify(event)
  }

  #draw(below: number): number {
    this.#state = (Math.imul(this.#state, 0x0019_660d) + 0x3c6e_f35f) | 0
    return (this.#state >>> 1) % below
  }
}
