/** Pairs actual records with expected ones: by position if the order matters, and otherwise by a maximum matching. */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import { type Equals, type ExpectedRecord, isExpected } from './expected-record.ts'

/**
 * Returns the index of the matching record for each expected one, or undefined. If the order does not matter, it uses
 * augmenting paths, because one record may satisfy several expectations and a greedy choice could miss a solution.
 */
export function pairUp(
  records: readonly ConsumedRecord[],
  expected: readonly ExpectedRecord[],
  equals: Equals,
  isInOrder: boolean,
): readonly (number | undefined)[] {
  const fits = (wish: number, index: number): boolean => {
    const record = records[index]
    return record !== undefined && isExpected(record, expected[wish]!, equals)
  }
  if (isInOrder) return expected.map((_, index) => (fits(index, index) ? index : undefined))
  const takenBy = new Map<number, number>()
  const find = (wish: number, tried: Set<number>): boolean => {
    // Preferring a free record keeps many equal expectations from taking cubic time.
    const free = records.findIndex((_, index) => !takenBy.has(index) && fits(wish, index))
    for (const index of free < 0 ? takenBy.keys() : [free]) {
      if (tried.has(index) || !fits(wish, index)) continue
      tried.add(index)
      const other = takenBy.get(index)
      if (other !== undefined && !find(other, tried)) continue
      takenBy.set(index, wish)
      return true
    }
    return false
  }
  for (const wish of expected.keys()) find(wish, new Set())
  const indexOf = new Map([...takenBy].map(([index, wish]) => [wish, index]))
  return expected.map((_, wish) => indexOf.get(wish))
}
