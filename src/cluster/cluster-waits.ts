/** The waits of a test: for the records of a topic, a group's commits and its assignment. A timeout explains what is missing. */

import { inspect } from 'node:util'
import type { Client } from '../client/client.ts'
import { readFields } from '../client/option-fields.ts'
import type { ReadOptions } from '../client/options.ts'
import type { Clock } from '../world/clock.ts'
import { checkFields, WAIT_MS } from './checked-fields.ts'
import { ClusterError } from './cluster-error.ts'
import type { StatusSubject } from './cluster-status.ts'
import type { ClusterView } from './cluster-view.ts'
import {
  type AssignedMember,
  type AssignmentOptions,
  assignmentOf,
  checkAssignmentWait,
  missingStart,
} from './groups/group-assignment.ts'
import { groupLag } from './groups/group-lag.ts'
import type { ClientRequests } from './requests/client-requests.ts'
import { compareTopic, equalsDeeply } from './topics/compare-topic.ts'
import type { ExpectedRecord } from './topics/expected-record.ts'
import { suggestingTopic } from './topics/suggest-topic.ts'

/** The polling interval of a wait, in ms. */
const POLL_MS = 20
/** While a broker is paused, a request is sent again after this many ms, and a wait takes at most this much longer. */
export const PAUSED_MS = 1000
/** A member sends two JoinGroup requests to join a group. Many more in one wait mean a rebalance loop. */
const JOINS_OF_A_LOOP = 6

interface DescribedCluster extends ClusterView {
  status(subject: StatusSubject): Promise<readonly string[]>
}

interface WaitsOptions {
  readonly clock: Clock
  readonly requests: ClientRequests
  readonly groupWaitMs: number | undefined
  /** The client for the cluster's own requests. It changes when a broker is paused. */
  readonly client: () => Client
  readonly pause: (ms: number) => Promise<void>
  /** Throws if the cluster is closed or a broker has failed. */
  readonly assertUsable: () => void
}

/** See the methods of `Cluster` whose names start with `waitFor`. */
export class ClusterWaits {
  readonly #cluster: DescribedCluster
  readonly #options: WaitsOptions

  constructor(cluster: DescribedCluster, options: WaitsOptions) {
    this.#cluster = cluster
    this.#options = options
  }

  async forRecords(
    topic: string,
    expected: readonly ExpectedRecord[],
    options: ReadOptions & { readonly withinMs?: number },
  ): Promise<void> {
    checkFields(options, 'the options object of waitForRecords', { withinMs: 'a number', ...readFields })
    const { withinMs = WAIT_MS, ...reading } = options
    const problem = await this.#until(withinMs, async () => {
      const { isAsExpected, sight, actual } = await compareTopic(this.#cluster, topic, expected, {
        ...reading,
        equals: equalsDeeply,
      })
      if (isAsExpected) return undefined
      const shown = inspect(actual, { depth: 5, maxArrayLength: 20 })
      return `the topic ${topic} did not get these ${expected.length} records within ${withinMs} ms; ${sight}: ${shown}`
    })
    if (problem !== undefined) throw new ClusterError([problem, ...(await this.#cluster.status({ topic }))].join('\n'))
  }

  async forGroup(group: string, topic: string, options: { readonly withinMs?: number }): Promise<void> {
    checkFields(options, 'the options object of waitForGroup', { withinMs: 'a number' })
    const { requests, groupWaitMs = WAIT_MS } = this.#options
    const { withinMs = groupWaitMs } = options
    const joinsBefore = requests.joinsOf(group)
    const lag = await this.#until(withinMs, () =>
      suggestingTopic(this.#cluster, topic, groupLag(this.#options.client(), group, topic)),
    )
    if (lag === undefined) return
    const joins = requests.joinsOf(group) - joinsBefore
    const lines = [
      `the group ${group} did not commit all of the topic ${topic} within ${withinMs} ms: ${lag}`,
      ...(await this.#cluster.status({ group, topic })),
      ...(joins < JOINS_OF_A_LOOP
        ? []
        : [`It got ${joins} JoinGroup requests during the wait, so it may be in a rebalance loop.`]),
    ]
    throw new ClusterError(lines.join('\n'))
  }

  async forAssignment(group: string, topic: string, options: AssignmentOptions): Promise<readonly AssignedMember[]> {
    checkAssignmentWait(group, topic, options)
    const { withinMs = WAIT_MS } = options
    let members: readonly AssignedMember[] = []
    const problem = await this.#until(withinMs, async () => {
      // A consumer may create the topic when it subscribes.
      const found = (await this.#cluster.topics()).find(({ name }) => name === topic)
      if (found === undefined) return 'the topic does not exist'
      const described = await this.#options.client().describeGroup(group)
      if (described.kind === 'failed') return described.message
      const assignment = assignmentOf(described.value, found, this.#options.requests, options)
      if (typeof assignment === 'string') return assignment
      members = assignment
      const needsStart = described.value.type === 'share' && options.fetching !== false
      return needsStart ? missingStart(this.#options.client(), group, found) : undefined
    })
    if (problem === undefined) return members
    const headline = `the group ${group} was not assigned the topic ${topic} within ${withinMs} ms: ${problem}`
    throw new ClusterError([headline, ...(await this.#cluster.status({ group, topic }))].join('\n'))
  }

  /** Polls until `look` returns undefined. Returns the last problem that it reported if the time runs out. */
  async #until(withinMs: number, look: () => Promise<string | undefined>): Promise<string | undefined> {
    const { clock } = this.#options
    const untilUs = clock.monotonicUs() + withinMs * 1000
    for (;;) {
      this.#options.assertUsable()
      const missing = await this.#unlessPaused(look(), untilUs + PAUSED_MS * 1000)
      if (missing === undefined || clock.monotonicUs() >= untilUs) return missing
      await this.#options.pause(POLL_MS)
    }
  }

  /** Gives up a look that has not ended by `untilUs` while a broker is paused. */
  #unlessPaused(looking: Promise<string | undefined>, untilUs: number): Promise<string | undefined> {
    const { clock } = this.#options
    return new Promise((resolve, reject) => {
      const timer = clock.setTimer(
        Math.min(Math.max(0, Math.ceil(untilUs - clock.monotonicUs())), Number.MAX_SAFE_INTEGER),
        () => {
          if (this.#cluster.brokers.some(({ isPaused }) => isPaused)) resolve('the cluster did not respond in time')
        },
      )
      looking.then(resolve, reject).finally(() => timer.cancel())
    })
  }
}
