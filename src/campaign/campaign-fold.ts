/**
 * The running totals of a campaign: counters, the combined hash and the failures. Memory does not grow with the number
 * of seeds that pass.
 *
 * Outcomes may be added in any order.
 */

import { createHash } from 'node:crypto'
import type { RunTallies, SeedDifference } from '../sim/run/verdict.ts'
import { assert } from '../world/assert.ts'
import { Histogram, type HistogramBar } from './histogram.ts'
import type { SeedFailure, SeedOutcome } from './outcome.ts'

/** The maps of counters are sorted by name. */
export interface CampaignTotals extends RunTallies {
  readonly seeds: number
  readonly hash: string
  readonly eventsPerRun: readonly HistogramBar[]
  /** In the order of seeds. */
  readonly failures: readonly SeedFailure[]
  /** In the order of seeds. */
  readonly differences: readonly SeedDifference[]
}

/** All failures up to a seed, in the order of seeds. */
export interface SettledSeeds {
  readonly failures: readonly SeedFailure[]
  readonly lastSeed: number
}

/** The hash of a campaign: SHA-256 over the runs' hashes as text, in seed order, truncated to 16 hexadecimal digits. */
export class CampaignHash {
  readonly #sha256 = createHash('sha256')

  add(runHash: string): void {
    this.#sha256.update(runHash)
  }

  digest(): string {
    return this.#sha256.copy().digest('hex').slice(0, 16)
  }
}

export class CampaignFold {
  readonly #hash = new CampaignHash()
  readonly #onRunHash: ((hash: string) => void) | undefined
  #nextSeed: number
  /** Hashes of seeds that finished before a lower seed did. */
  readonly #ahead = new Map<number, string>()
  #seeds = 0
  #events = 0
  #virtualUs = 0
  readonly #struck = new Map<string, number>()
  readonly #coverage = new Map<string, number>()
  readonly #eventsPerRun = new Histogram()
  readonly #failures: SeedFailure[] = []
  #firstFailure: number | undefined
  readonly #differences: SeedDifference[] = []

  /**
   * `from` is the first seed. Each seed must be added once, with no gaps at the end. `onRunHash` receives the hash of
   * each run in seed order.
   */
  constructor(from: number, onRunHash?: (hash: string) => void) {
    this.#nextSeed = from
    this.#onRunHash = onRunHash
  }

  get seeds(): number {
    return this.#seeds
  }

  get events(): number {
    return this.#events
  }

  get failures(): number {
    return this.#failures.length
  }

  /** The lowest seed that failed. */
  get firstFailure(): number | undefined {
    return this.#firstFailure
  }

  /** The failures up to the first seed that has not been added. */
  settled(): SettledSeeds {
    const failures = this.#failures.filter(({ seed }) => seed < this.#nextSeed).sort((a, b) => a.seed - b.seed)
    return { failures, lastSeed: this.#nextSeed - 1 }
  }

  get differences(): number {
    return this.#differences.length
  }

  add(outcome: SeedOutcome): void {
    assert(outcome.seed >= this.#nextSeed && !this.#ahead.has(outcome.seed), 'each seed is folded once')
    this.#seeds++
    this.#events += outcome.events
    this.#virtualUs += outcome.virtualUs
    addCounts(this.#struck, outcome.struck)
    addCounts(this.#coverage, outcome.coverage)
    this.#eventsPerRun.add(outcome.events)
    if (outcome.failure !== undefined) {
      this.#failures.push(outcome.failure)
      this.#firstFailure = Math.min(outcome.seed, this.#firstFailure ?? outcome.seed)
    }
    if (outcome.difference !== undefined) this.#differences.push(outcome.difference)
    this.#ahead.set(outcome.seed, outcome.hash)
    this.#foldHashes()
  }

  /** Returns the totals. Every seed that was started must have been added. */
  totals(): CampaignTotals {
    assert(this.#ahead.size === 0, 'no seed is missing before one that was folded')
    return {
      seeds: this.#seeds,
      hash: this.#hash.digest(),
      events: this.#events,
      virtualUs: this.#virtualUs,
      struck: byName(this.#struck),
      coverage: byName(this.#coverage),
      eventsPerRun: this.#eventsPerRun.bars(),
      failures: this.#failures.toSorted((a, b) => a.seed - b.seed),
      differences: this.#differences.toSorted((a, b) => a.seed - b.seed),
    }
  }

  #foldHashes(): void {
    for (;;) {
      const hash = this.#ahead.get(this.#nextSeed)
      if (hash === undefined) return
      this.#ahead.delete(this.#nextSeed)
      this.#hash.add(hash)
      this.#onRunHash?.(hash)
      this.#nextSeed++
    }
  }
}

/** Adds each count to the sum with the same name. */
export function addCounts(sums: Map<string, number>, counts: ReadonlyMap<string, number>): void {
  for (const [name, count] of counts) sums.set(name, (sums.get(name) ?? 0) + count)
}

/** Returns the counts sorted by name. */
export function byName(counts: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  return new Map([...counts].sort(([a], [b]) => (a < b ? -1 : 1)))
}
