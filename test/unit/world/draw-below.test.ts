import { expect, test } from 'vitest'
import { drawBelow, type Random } from '../../../src/world/random.ts'

function giving(...words: number[]): Random {
  return { u32: () => words.shift() ?? expect.unreachable('it draws more words than it needs') }
}

test('a bound up to 2^32 takes one word', () => {
  expect(drawBelow(giving(0xffff_ffff), 2 ** 32)).toBe(0xffff_ffff)
})

test('a larger bound, such as an election timeout of two hours in microseconds, takes two', () => {
  expect(drawBelow(giving(1 << 11, 5), 7_200_000_000)).toBe(2 ** 32 + 5)
  expect(drawBelow(giving(0xffff_ffff, 0xffff_ffff, 0, 7), 7_200_000_000)).toBe(7)
})
