/** Writes bits into bytes, lowest bit first, as DEFLATE and zstd's sequences require. */

import type { Output } from './output.ts'

export class BitWriter {
  readonly #output: Output
  #held = 0
  #heldBits = 0

  /** The caller must reserve enough space in the output. */
  constructor(output: Output) {
    this.#output = output
  }

  /** At most 17 bits. */
  write(value: number, count: number): void {
    this.#held |= value << this.#heldBits
    this.#heldBits += count
    for (; this.#heldBits >= 8; this.#heldBits -= 8) {
      this.#output.bytes[this.#output.length++] = this.#held
      this.#held >>>= 8
    }
  }

  /** Pads the last byte with zeros. */
  align(): void {
    if (this.#heldBits > 0) this.#output.bytes[this.#output.length++] = this.#held
    this.#held = 0
    this.#heldBits = 0
  }
}
