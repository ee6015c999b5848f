/** Assigns each followed partition to the fetcher for its leader. A fetcher stops when it has no partitions left. */

import { assert } from '../../world/assert.ts'
import { type FetcherOptions, LeaderFetcher } from './leader-fetcher.ts'
import type { Partition } from './partition.ts'

export class Followers {
  readonly #options: FetcherOptions
  readonly #fetchers = new Map<number, LeaderFetcher>()
  readonly #leaders = new Map<Partition, number>()
  /** Nothing is fetched before `start` and after `stop`. */
  #state: 'held' | 'running' | 'over' = 'held'

  constructor(options: FetcherOptions) {
    this.#options = options
  }

  /** Starts fetching the partitions passed to `follow`. Call it after the logs are loaded. */
  start(): void {
    this.#state = 'running'
    for (const partition of [...this.#leaders.keys()]) this.follow(partition)
  }

  stop(): void {
    this.#state = 'over'
    for (const fetcher of this.#fetchers.values()) fetcher.stop()
    this.#fetchers.clear()
    this.#leaders.clear()
  }

  /** Called when a partition's leader has changed or it can fetch again. */
  follow(partition: Partition): void {
    if (this.#state === 'over') return
    const leader = partition.asFollower.leaderId
    const before = this.#leaders.get(partition)
    if (before !== undefined && before !== leader) this.#leave(partition, before)
    if (leader === undefined) return
    this.#leaders.set(partition, leader)
    if (this.#state === 'running') this.#fetcherOf(leader).follow(partition)
  }

  /** Asserts that a partition is assigned to the fetcher for its leader, and to no other. */
  check(partition: Partition): void {
    if (this.#state !== 'running') return
    const leader = partition.asFollower.leaderId
    assert(this.#leaders.get(partition) === leader, 'a partition is assigned to its leader')
    assert(leader === undefined || this.#fetchers.has(leader), 'each followed leader has a fetcher')
    for (const [id, fetcher] of this.#fetchers) {
      assert(!fetcher.isEmpty, 'a fetcher without partitions is stopped')
      assert(fetcher.follows(partition) === (id === leader), 'a partition is fetched from its leader only')
    }
  }

  checkBetweenEvents(): void {
    const followed = new Set(this.#leaders.values())
    for (const [partition, leader] of this.#leaders) {
      assert(partition.asFollower.leaderId === leader, 'only a follower is assigned to a leader')
    }
    for (const leader of this.#fetchers.keys()) assert(followed.has(leader), 'a fetcher ends with its last partition')
  }

  checkStopped(): void {
    assert(this.#state === 'over' && this.#fetchers.size + this.#leaders.size === 0, 'a stopped broker follows nobody')
  }

  #leave(partition: Partition, leader: number): void {
    this.#leaders.delete(partition)
    const fetcher = this.#fetchers.get(leader)
    fetcher?.forget(partition)
    if (fetcher?.isEmpty !== true) return
    fetcher.stop()
    this.#fetchers.delete(leader)
  }

  #fetcherOf(leader: number): LeaderFetcher {
    const known = this.#fetchers.get(leader)
    if (known !== undefined) return known
    const fetcher = new LeaderFetcher(this.#options, leader)
    this.#fetchers.set(leader, fetcher)
    return fetcher
  }
}
