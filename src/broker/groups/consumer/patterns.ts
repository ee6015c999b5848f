/**
 * Validates subscription patterns (`SubscribedTopicRegex`) and matches them against topics.
 *
 * Kafka accepts patterns of any size and matches them in a separate thread. samsa has one thread, so it limits their
 * size and matches topics in slices.
 */

import { PATTERN_SIZE_MAX, patternSize } from '../../../world/pattern-size.ts'
import type { Patterns } from '../../../world/patterns.ts'
import { isSameList } from '../../../world/same-list.ts'
import { matcherOf } from '../../delayed/matching.ts'
import type { ConsumerGroup, ConsumerGroupRecordInput } from './consumer-group.ts'
import { groupRecord, patternRecord } from './group-records.ts'
import type { Change, TopicsOfCluster } from './group-step.ts'
import { topicsReadBy } from './subscriptions.ts'
import { hashOf } from './target.ts'

/** The maximum number of distinct patterns in a group. Each is matched against every topic. */
const PATTERNS_MAX = 100

/** The error message for a pattern that is not accepted, if any. The message for a syntax error is Kafka's. */
export function patternProblem(pattern: string, group: ConsumerGroup, patterns: Patterns): string | undefined {
  if (pattern === '' || group.patterns.has(pattern)) return undefined
  if (patternSize(pattern) > PATTERN_SIZE_MAX) {
    return `SubscribedTopicRegex is longer than ${PATTERN_SIZE_MAX} characters, with its repetitions expanded.`
  }
  if (group.patterns.size >= PATTERNS_MAX) {
    return `SubscribedTopicRegex is new to the group, which already has the maximum of ${PATTERNS_MAX} distinct patterns.`
  }
  const compiled = patterns.compile(pattern)
  if (typeof compiled !== 'string') return undefined
  return `SubscribedTopicRegex \`${pattern}\` is not a valid regular expression: ${compiled}.`
}

/**
 * Finds the sorted topics of each pattern, and yields after each slice. It skips patterns that are too large, which
 * another implementation may have stored.
 */
export function* matchTopics(
  wanted: Iterable<string>,
  names: readonly string[],
  patterns: Patterns,
): Generator<void, ReadonlyMap<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>()
  for (const text of wanted) {
    const matcher = matcherOf(text, patterns)
    yield
    if (matcher !== undefined) found.set(text, (yield* matcher(names, (name) => name)).sort())
  }
  return found
}

/** Stores the matches that have changed, and bumps the epoch if a new target assignment is needed. */
export function onMatched(
  group: ConsumerGroup,
  found: ReadonlyMap<string, readonly string[]>,
  looked: { readonly version: number; readonly timestamp: number },
  topics: TopicsOfCluster,
): Change {
  const records: ConsumerGroupRecordInput[] = []
  const matches = new Map(group.matches)
  let readsOthers = false
  for (const [pattern, names] of found) {
    const before = matches.get(pattern)
    // The last member with the pattern may have left during the matching.
    if (!group.patterns.has(pattern) || (before !== undefined && isSameList(before, names))) continue
    records.push(patternRecord(group.id, pattern, names, looked))
    matches.set(pattern, names)
    readsOthers ||= names.length > 0 || (before !== undefined && before.length > 0)
    readsOthers ||= hasUnreadTarget(group, pattern, topics)
  }
  const hash = hashOf(topicsReadBy(group.members.values(), matches), topics)
  if (!readsOthers && hash === group.topicsHash) return { records }
  const epoch = group.epoch + 1
  const reason = 'the topics that match its patterns changed'
  return {
    records: [...records, groupRecord(group.id, epoch, hash)],
    reports: [{ type: 'RebalanceBegun', groupType: 'consumer', generation: epoch, reason }],
  }
}

/**
 * Whether a member that switched to a pattern without matches still has partitions in its target, which no member would
 * consume.
 */
function hasUnreadTarget(group: ConsumerGroup, pattern: string, topics: TopicsOfCluster): boolean {
  return [...group.members.values()].some((member) => {
    if (member.pattern !== pattern || group.targetOf(member.id).size === 0) return false
    const named = new Set(member.topics.map((name) => topics.topic(name)?.id))
    return [...group.targetOf(member.id).keys()].some((topicId) => !named.has(topicId))
  })
}
