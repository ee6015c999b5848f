/** Checks whether a topic has the records that a test expects, and no others. */

import { isDeepStrictEqual } from 'node:util'
import type { ReadOptions } from '../../client/options.ts'
import type { ClusterView } from '../cluster-view.ts'
import { checkExpected, type Equals, type ExpectedRecord, isMatcher, shownAs, wanted } from './expected-record.ts'
import { pairUp } from './pair-up.ts'

export interface TopicComparison {
  readonly isAsExpected: boolean
  /** What was found, for messages: `it has 3`. */
  readonly sight: string
  /** The actual records in the form of the expected ones, so that a diff can be shown. */
  readonly actual: readonly object[]
  readonly expected: readonly object[]
}

/** The order matters only if the topic has one partition. A missing topic never matches. @throws {ClusterError} */
export async function compareTopic(
  cluster: ClusterView,
  topic: string,
  expected: readonly ExpectedRecord[],
  { equals, ...reading }: ReadOptions & { readonly equals: Equals },
): Promise<TopicComparison> {
  checkExpected(expected)
  const partitions = (await cluster.topics()).find(({ name }) => name === topic)?.partitions.length
  const records = partitions === undefined ? [] : await cluster.records(topic, reading)
  const pairs = pairUp(records, expected, equals, partitions === 1)
  const isAll = partitions !== undefined && pairs.every((index) => index !== undefined)
  return {
    isAsExpected: isAll && records.length === expected.length,
    sight: partitions === undefined ? 'there is no such topic' : `it has ${records.length}`,
    actual: records.map((record, index) => shownAs(record, expected[pairs.indexOf(index)] ?? expected[index])),
    expected: expected.map(wanted),
  }
}

/** Deep equality like that of test frameworks, as far as records need it. */
export function equalsDeeply(actual: unknown, expected: unknown): boolean {
  if (isMatcher(expected)) return expected.asymmetricMatch(actual)
  if (actual instanceof Uint8Array && expected instanceof Uint8Array) return Buffer.compare(actual, expected) === 0
  if (typeof actual !== 'object' || typeof expected !== 'object' || actual === null || expected === null) {
    return isDeepStrictEqual(actual, expected)
  }
  const names = Object.keys(actual)
  const others = Object.keys(expected)
  return (
    Array.isArray(actual) === Array.isArray(expected) &&
    names.length === others.length &&
    names.every((name) => Object.hasOwn(expected, name) && equalsDeeply(actual[name as never], expected[name as never]))
  )
}
