/** Replaces plausible values with extreme ones of the same type, at a given rate. */

import { METADATA_TOPIC_ID, type Uuid, uuidFromBytes, ZERO_UUID } from '../../../src/protocol/uuid.ts'
import type { Dice } from '../hostile/dice.ts'

export const LONGEST_STRING = 'x'.repeat(32_767)

const SMALL = [-2n, -1n, 0n, 1n, 2n]
const around = (bits: bigint): bigint[] => [
  2n ** bits - 2n,
  2n ** bits - 1n,
  2n ** bits,
  -(2n ** bits),
  1n - 2n ** bits,
]
/** Values that do not fit a type wrap around. */
const INTEGERS = {
  8: [...SMALL, 3n, 4n, ...around(7n)],
  16: [...SMALL, ...around(15n)],
  32: [...SMALL, -1n, 0n, 2n ** 15n, 2n ** 31n - 1n, ...around(31n)],
  64: [...SMALL, -1n, 0n, ...around(31n), 2n ** 32n, 2n ** 53n - 1n, ...around(53n), 2n ** 63n - 1n, ...around(63n)],
}
const STRINGS = [
  ...[
    '',
    '',
    ' ',
    '.',
    '..',
    '../up',
    '-1',
    '0',
    '2147483648',
    '\0',
    'a\nb',
    '😀',
    '*',
    '(',
    '__proto__',
    'constructor',
  ],
  ...['__consumer_offsets', '__cluster_metadata', '__transaction_state', 't'.repeat(249), 't'.repeat(250)],
]
/** These are rarer, because they take most of the time. */
const LONGEST_STRINGS = [LONGEST_STRING, LONGEST_STRING, '€'.repeat(10_922)]
const BYTES = [new Uint8Array(0), Uint8Array.of(0), new Uint8Array(14).fill(0xff), new Uint8Array(70_000).fill(0x7f)]
const UUIDS = [ZERO_UUID, METADATA_TOPIC_ID, uuidFromBytes(new Uint8Array(16).fill(0xff))]

export class ExtremeValues {
  readonly dice: Dice
  /** The chance that a value is replaced, in percent. */
  readonly #percent: number
  /** How many values have been replaced. */
  replaced = 0

  constructor(dice: Dice, percent: number) {
    this.dice = dice
    this.#percent = percent
  }

  /** Decides whether the next value is replaced. */
  replacesNext(): boolean {
    if (this.#percent === 0 || this.dice.below(100) >= this.#percent) return false
    this.replaced++
    return true
  }

  /** The extremes include the neighbours of the plausible value. */
  integer(bits: keyof typeof INTEGERS, plausible: number | bigint): bigint {
    if (!this.replacesNext()) return BigInt(plausible)
    const { dice } = this
    return BigInt.asIntN(bits, dice.onceIn(6) ? BigInt(plausible) + dice.oneOf([-1n, 1n]) : dice.oneOf(INTEGERS[bits]))
  }

  string(plausible: string): string {
    return this.replacesNext() ? this.dice.oneOf(this.dice.onceIn(20) ? LONGEST_STRINGS : STRINGS) : plausible
  }

  bytes(plausible: Uint8Array): Uint8Array {
    return this.replacesNext() ? this.dice.oneOf(BYTES) : plausible
  }

  uuid(plausible: Uuid): Uuid {
    return this.replacesNext() ? this.dice.oneOf(UUIDS) : plausible
  }

  /** The extremes of an array are no elements, and repeated ones. */
  array<T>(plausible: readonly T[], anyElement: T): readonly T[] {
    if (!this.replacesNext()) return plausible
    const elements = plausible.length > 0 ? plausible : [anyElement]
    const copies = this.dice.oneOf([0, 0, 2, 2, 3, 12])
    return Array.from({ length: copies }, () => elements).flat()
  }
}
