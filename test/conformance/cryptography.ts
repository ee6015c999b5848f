/** The contract of `Cryptography`. The values of a real world are checked in `test/unit/wire/sasl/scram.test.ts`. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { HASH_BYTES } from '../../src/world/cryptography.ts'
import type { Arm, ArmKind } from '../support/worlds/arm.ts'

export function cryptographySuite(kind: ArmKind): void {
  let arm: Arm
  beforeEach(() => {
    arm = kind.begin()
  })
  afterEach(() => arm.end())

  const inputs = [[], [0], [0, 0], [1], [0, 1], [1, 0]].map((bytes) => Uint8Array.from(bytes))

  describe('cryptography', () => {
    it.each(['SHA-256', 'SHA-512'] as const)('%s has its size, and depends on its input and key alone', (algorithm) => {
      const outputs = [arm.world('a'), arm.world('b')].map(({ cryptography }) =>
        inputs.flatMap((bytes) => [
          cryptography.hash(algorithm, bytes),
          ...[1, 2].map((key) => cryptography.hmac(algorithm, Uint8Array.of(key), bytes)),
        ]),
      )
      expect(outputs[0]).toEqual(outputs[1])
      expect(new Set(outputs[0]!.map(String)).size).toBe(3 * inputs.length)
      expect(new Set(outputs[0]!.map(({ length }) => length))).toEqual(new Set([HASH_BYTES[algorithm]]))
    })

    it('compares bytes of any lengths', () => {
      const { areEqual } = arm.world().cryptography
      for (const a of inputs) for (const b of inputs) expect(areEqual(a, b.slice())).toBe(a === b)
    })
  })
}
