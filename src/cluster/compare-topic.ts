/** Whether a topic holds the records that a test expects, and no others. */

import { isDeepStrictEqual } from 'node:util'
import type { Cluster } from './cluster.ts'
import { checkExpected, type Equals, type ExpectedRecord, isMatcher, shownAs, wanted } from './expected-record.ts'
import { pairUp } from './pair-up.ts'

export interface TopicComparison {
  readonly isAsExpected: boolean
  /** What there is: `it has 3`. */
  readonly sight: string
  /** The records in the words of the expected ones, so that a difference can be shown. */
  readonly actual: readonly object[]
  readonly expected: readonly object[]
}

/** In order where the topic has one partition, in any order where it has several. A topic that is not there holds nothing. @throws {ClusterError} */
export async function compareTopic(
  cluster: Cluster,
  topic: string,
  expected: readonly ExpectedRecord[],
  equals: Equals,
): Promise<TopicComparison> {
  checkExpected(expected)
  const partitions = (await cluster.topics()).find(({ name }) => name === topic)?.partitions.length
  const records = partitions === undefined ? [] : await cluster.records(topic)
  const pairs = pairUp(records, expected, equals, partitions === 1)
  const isAll = partitions !== undefined && pairs.every((index) => index !== undefined)
  return {
    isAsExpected: isAll && records.length === expected.length,
    sight: partitions === undefined ? 'there is no such topic' : `it has ${records.length}`,
    actual: records.map((record, index) => shownAs(record, expected[pairs.indexOf(index)] ?? expected[index])),
    expected: expected.map(wanted),
  }
}

/** What a test framework's own comparison does, as far as records need it. */
export function equalsDeeply(actual: unknown, expected: unknown): boolean {
  if (isMatcher(expected)) return expected.asymmetricMatch(actual)
  if (actual instanceof Uint8Array && expected instanceof Uint8Array) return Buffer.compare(actual, expected) === 0
  if (typeof actual !== 'object' || typeof expected !== 'object' || actual === null || expected === null) {
    return isDeepStrictEqual(actual, expected)
  }
  const [names, others] = [Object.keys(actual), Object.keys(expected)]
  return (
    Array.isArray(actual) === Array.isArray(expected) &&
    names.length === others.length &&
    names.every((name) => Object.hasOwn(expected, name) && equalsDeeply(actual[name as never], expected[name as never]))
  )
}
