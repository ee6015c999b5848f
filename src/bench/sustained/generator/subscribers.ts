/** The consumer groups of one generator. A member commits in the background, with one commit in flight at most. */

import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '../../../client/client.ts'
import { GroupConsumer } from '../../../client/group/group-consumer.ts'
import { sumOf } from '../recording.ts'
import type { GeneratorJob } from './generator-job.ts'
import type { Ledger } from './ledger.ts'
import { NumberedRecords } from './numbered-records.ts'

const POLL_MS = 1_000
const REST_MS = 50
const LEAVE_MS_MAX = 10_000

export class Subscribers {
  isPaused = false
  readonly #ledger: Ledger
  readonly #nowMs: () => number
  readonly #records: NumberedRecords
  readonly #groups: readonly { readonly partitions: number; readonly members: readonly GroupConsumer[] }[]

  constructor(client: Client, job: GeneratorJob, ledger: Ledger, nowMs: () => number) {
    const { share, driver, workload } = job
    this.#ledger = ledger
    this.#nowMs = nowMs
    this.#records = new NumberedRecords(job.workload, job.values, job.share.header)
    // A paused member does not poll, and must stay in its group.
    const options = { ...driver.consumer, maxPollIntervalMs: Math.min(2 ** 30, 300_000 + workload.measureMs) }
    this.#groups = share.topics.flatMap(({ name, partitions, groups, consumersPerGroup: length }) =>
      groups.map((groupId, subscription) => {
        const members = Array.from({ length }, () => client.groupConsumer({ ...options, groupId, topics: [name] }))
        for (const member of members) void this.#consume(member, subscription, driver.commitIntervalMs)
        return { partitions, members }
      }),
    )
  }

  /** Whether all members have joined, and all partitions are assigned. */
  get areStable(): boolean {
    return this.#groups.every(
      ({ partitions, members }) =>
        members.every(({ generation }) => generation > 0 && generation === members[0]!.generation) &&
        sumOf(members, ({ assignment }) => assignment.length) === partitions,
    )
  }

  /** Empties the groups, so that they can be deleted. */
  async leave(): Promise<void> {
    const left = this.#groups.flatMap(({ members }) => members.map((member) => member.leave()))
    await Promise.race([Promise.all(left), sleep(LEAVE_MS_MAX)])
  }

  async #consume(member: GroupConsumer, subscription: number, commitIntervalMs: number): Promise<void> {
    /** The first and the end of each range of consecutive numbers in the current poll. */
    const ranges: number[] = []
    GroupConsumer.readInPlace(member, (cursor) => {
      const number = this.#records.numberOf(cursor)
      if (number === undefined) return
      if (ranges.length > 0 && ranges[ranges.length - 1] === number) ranges[ranges.length - 1] = number + 1
      else ranges.push(number, number + 1)
    })
    let commitAtMs = 0
    while (!member.isClosed) {
      const outcome = this.isPaused ? undefined : await member.poll(POLL_MS)
      if (outcome?.kind === 'failed') this.#ledger.note(outcome, 'consumers')
      if (outcome === undefined || outcome.kind === 'failed') await sleep(REST_MS)
      if (ranges.length === 0) continue
      const nowMs = this.#nowMs()
      for (let at = 0; at < ranges.length; at += 2)
        this.#ledger.receive(ranges[at]!, ranges[at + 1]!, subscription, nowMs)
      ranges.length = 0
      if (performance.now() < commitAtMs) continue
      commitAtMs = Number.POSITIVE_INFINITY
      void member.commit().then((committed) => {
        if (committed.kind === 'failed') this.#ledger.note(committed, 'consumers')
        commitAtMs = performance.now() + commitIntervalMs
      })
    }
  }
}
