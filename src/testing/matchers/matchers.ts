/**
 * The matchers: for the topics, records, leaders and offsets of a cluster, and for the result of a simulated run.
 *
 * Those for a cluster send requests, so they must be awaited. Each checks once. With `withinMs` it polls until the
 * assertion passes, with or without `.not`.
 */

import { readFields } from '../../client/option-fields.ts'
import type { ReadOptions } from '../../client/options.ts'
import { checkFields, type FieldKinds } from '../../cluster/checked-fields.ts'
import type { Cluster } from '../../cluster/cluster.ts'
import { type StatusSubject, suggestion } from '../../cluster/cluster-status.ts'
import { compareTopic } from '../../cluster/topics/compare-topic.ts'
import type { Equals, ExpectedRecord } from '../../cluster/topics/expected-record.ts'
import { nativeMonotonicMs, nativeSetTimeout } from '../../real/native-timers.ts'
import type { RunResult } from '../../sim/run/verdict.ts'

/** How long a matcher waits. */
export interface Patience {
  /** In ms of real time. Default 0, which checks once. */
  readonly withinMs?: number
}

/** What `expect` gets from `import 'samsa/vitest'` and `import 'samsa/jest'`. */
export interface SamsaMatchers<Result = unknown> {
  /** The cluster has this topic, and this number of partitions if one is given. Must be awaited. */
  toHaveTopic(name: string, options?: Patience & { readonly partitions?: number }): Promise<Result>
  /**
   * The topic has these records and no others. The order matters only if it has one partition, because records of
   * different partitions have no order. Records of aborted and open transactions count, unless `isolationLevel` is
   * `read_committed`. Must be awaited.
   */
  toHaveRecords(topic: string, expected: readonly ExpectedRecord[], options?: Patience & ReadOptions): Promise<Result>
  /** The partition has a running leader, which is `broker` if that is given. Must be awaited. */
  toHaveLeader(topic: string, partition: number, options?: Patience & { readonly broker?: number }): Promise<Result>
  /**
   * The consumer group has committed these offsets, one for each partition of the topic. `null` means none. Must be
   * awaited.
   */
  toHaveCommitted(
    group: string,
    topic: string,
    offsets: readonly (number | null)[],
    options?: Patience,
  ): Promise<Result>
  /** A simulated run violated no invariant. */
  toHold(): Result
}

export interface Verdict {
  readonly pass: boolean
  readonly message: () => string
  readonly actual?: unknown
  readonly expected?: unknown
}

/** The context that a test framework passes to a matcher. */
interface MatcherState {
  /** Undefined without `.not`, in some versions. */
  readonly isNot: boolean | undefined
  readonly equals: Equals
}

const ROUND_MS = 20

/** For `expect.extend`. */
export const samsaMatchers = {
  toHaveTopic(this: MatcherState, received: unknown, name: string, options: Patience & { partitions?: number } = {}) {
    const wait = { matcher: 'toHaveTopic', received, options, fields: { partitions: 'a number' } } as const
    return poll(this, wait, async (cluster) => {
      const topics = await cluster.topics()
      const names = topics.map((topic) => topic.name)
      const found = topics.find((topic) => topic.name === name)?.partitions.length
      const { partitions } = options
      const wish = `a topic ${name}${partitions === undefined ? '' : ` of ${partitions} partitions`}`
      const sight = found === undefined ? `there are: ${listed(names)}${suggestion(name, names)}` : `it has ${found}`
      const pass = found !== undefined && (partitions === undefined || found === partitions)
      return { pass, message: () => `the cluster ${wasExpected(this)} ${wish}; ${sight}` }
    })
  },

  toHaveRecords(
    this: MatcherState,
    received: unknown,
    topic: string,
    expected: readonly ExpectedRecord[],
    options: Patience & ReadOptions = {},
  ) {
    const { equals } = this
    const wait = { matcher: 'toHaveRecords', received, options, fields: readFields, subject: { topic } }
    return poll(this, wait, async (cluster) => {
      const { withinMs: _, ...reading } = options
      const compared = await compareTopic(cluster, topic, expected, { ...reading, equals })
      return {
        pass: compared.isAsExpected,
        message: () => `the topic ${topic} ${wasExpected(this)} these ${expected.length} records; ${compared.sight}`,
        actual: compared.actual,
        expected: compared.expected,
      }
    })
  },

  toHaveLeader(
    this: MatcherState,
    received: unknown,
    topic: string,
    partition: number,
    options: Patience & { broker?: number } = {},
  ) {
    const fields = { broker: 'a number' } as const
    return poll(this, { matcher: 'toHaveLeader', received, options, fields, subject: { topic } }, async (cluster) => {
      const found = (await cluster.topics()).find(({ name }) => name === topic)
      const leader = found?.partitions.find((each) => each.partition === partition)?.leader ?? -1
      const isUp = cluster.brokers.some(({ id, isRunning }) => id === leader && isRunning)
      const { broker } = options
      const whom = broker === undefined ? 'a running leader' : `broker ${broker} as its leader`
      const sight = isUp ? `it is broker ${leader}` : leader < 0 ? 'there is none' : `broker ${leader} is not running`
      return {
        pass: isUp && (broker === undefined || broker === leader),
        message: () => `${topic}-${partition} ${wasExpected(this)} ${whom}; ${sight}`,
      }
    })
  },

  toHaveCommitted(
    this: MatcherState,
    received: unknown,
    group: string,
    topic: string,
    offsets: readonly (number | null)[],
    options: Patience = {},
  ) {
    const { equals } = this
    return poll(this, { matcher: 'toHaveCommitted', received, options, subject: { group, topic } }, async (cluster) => {
      const groups = await cluster.groups()
      const partitions = (await cluster.topics()).find(({ name }) => name === topic)?.partitions ?? []
      const committed = groups.find(({ name }) => name === group)?.committed.filter((one) => one.topic === topic) ?? []
      const actual = partitions.map(
        ({ partition }) => committed.find((one) => one.partition === partition)?.offset ?? null,
      )
      return {
        pass: equals(actual, offsets),
        message: () =>
          `the group ${group} ${wasExpected(this)} ${shownOffsets(offsets)} committed in ${topic}; it has ${shownOffsets(actual)}`,
        actual,
        expected: offsets,
      }
    })
  },

  toHold(this: MatcherState, received: unknown): Verdict {
    const { violations, unused = [] } = received as RunResult
    if (!Array.isArray(violations)) throw new TypeError('toHold() expects the result of simulate()')
    const [first] = violations as RunResult['violations']
    // It throws, so that it also fails with `.not`.
    if (first === undefined && unused.length > 0) throw new Error(`the run gives no verdict: ${unused.join('; ')}`)
    const sight = first === undefined ? 'none was violated' : `${first.invariant}: ${first.message}`
    return {
      pass: first === undefined,
      message: () =>
        `the run was expected to ${this.isNot ? 'violate an invariant' : 'satisfy every invariant'}; ${sight}`,
    }
  },
}

/** A call of a matcher that waits for a cluster. */
interface Wait {
  readonly matcher: string
  readonly received: unknown
  readonly options: Patience
  /** The options that the matcher takes besides `withinMs`. */
  readonly fields?: FieldKinds<Record<string, unknown>>
  /** If the matcher fails, its message ends with the status of this topic or group. */
  readonly subject?: StatusSubject
}

/** Checks the cluster until the assertion passes or `withinMs` has elapsed. */
async function poll(
  { isNot }: MatcherState,
  { matcher, received, options, fields, subject }: Wait,
  check: (cluster: Cluster) => Promise<Verdict>,
): Promise<Verdict> {
  checkFields<Patience>(options, 'the options object of the matcher', { withinMs: 'a number', ...fields })
  const cluster = clusterOf(received, matcher)
  const untilMs = nativeMonotonicMs() + (options.withinMs ?? 0)
  for (;;) {
    const verdict = await check(cluster)
    if (verdict.pass === !isNot) return verdict
    if (nativeMonotonicMs() >= untilMs) {
      const status = subject === undefined ? [] : await cluster.status(subject)
      return { ...verdict, message: () => [verdict.message(), ...status].join('\n') }
    }
    await new Promise<void>((resolve) => void nativeSetTimeout(resolve, ROUND_MS))
  }
}

function clusterOf(received: unknown, matcher: string): Cluster {
  // `instanceof` would fail if a test framework has loaded the module twice.
  const isCluster = typeof received === 'object' && received !== null && 'records' in received && 'topics' in received
  if (isCluster) return received as Cluster
  throw new TypeError(`${matcher}() expects a cluster that startCluster() has started`)
}

function wasExpected({ isNot }: MatcherState): string {
  return isNot ? 'was expected not to have' : 'was expected to have'
}

function shownOffsets(offsets: readonly (number | null)[]): string {
  return `[${offsets.map((offset) => offset ?? 'none').join(', ')}]`
}

function listed(names: readonly string[]): string {
  return names.length === 0 ? 'none' : names.join(', ')
}
