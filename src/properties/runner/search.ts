/**
 * Runs the rounds of many properties on many cores. Round r of each property has the seed `seed + r`, and a property ends at its
 * first failure. With a number of rounds, the failures therefore depend neither on the machine nor on the number of jobs.
 *
 * A round that hangs, or whose worker dies, is a failure of its property.
 */

import { EndlessLoop } from '../../campaign/workers/endless-loop.ts'
import type { Shard } from '../../search/shard.ts'
import { messageOf } from '../../world/message-of.ts'
import type { Description } from '../harness/property.ts'
import { nextInTurn } from '../harness/turns.ts'
import { isOfCluster } from './catalog.ts'
import { emptyResult, type PropertyResult, type RoundFailure, type Tally, withTally } from './result.ts'
import type { RoundTask } from './round.ts'
import type { RoundPool } from './round-pool.ts'

export interface SearchOptions {
  readonly properties: readonly Description[]
  readonly seed: number
  /** For each property, in all shards together. Undefined if `shouldStop` decides. */
  readonly rounds: number | undefined
  readonly shard?: Shard | undefined
  readonly mutant: string | null
  /** Whether the first failure ends the search for all properties. */
  readonly untilFailure: boolean
  readonly pool: RoundPool
  /** Called before each round, with whether each property has had its first. True starts no further round. */
  readonly shouldStop: (hasTriedAll: boolean) => boolean
  readonly onProgress?: (results: readonly PropertyResult[]) => void
}

interface Lane {
  result: PropertyResult
  /** Counted from 0. */
  nextRound: number
  started: number
}

/** Returns the results in the order of the properties, without those of which the shard has no round. Failures are not shrunk. */
export async function search(options: SearchOptions): Promise<readonly PropertyResult[]> {
  const { properties, seed, rounds = Number.POSITIVE_INFINITY, shard, mutant, untilFailure, pool } = options
  const lanes = properties
    .map((property, place): Lane => {
      const result = emptyResult(property, isOfCluster(property))
      return { result, nextRound: firstRoundOf(place, shard), started: 0 }
    })
    .filter(({ nextRound }) => nextRound < rounds)
  const results = () => lanes.map(({ result }) => result)
  const nextLane = (): Lane | undefined => {
    if (options.shouldStop(lanes.every(({ started }) => started > 0))) return undefined
    if (untilFailure && lanes.some(({ result }) => result.failure !== undefined)) return undefined
    return chosenOf(lanes.filter(({ result, nextRound }) => result.failure === undefined && nextRound < rounds))
  }
  const work = async (): Promise<void> => {
    for (let lane = nextLane(); lane !== undefined; lane = nextLane()) {
      const task = { property: lane.result.name, seed: seed + lane.nextRound, mutant, shrinks: false }
      lane.nextRound += shard?.count ?? 1
      lane.started++
      const tally = await tallyOf(task, pool)
      lane.result = withTally(lane.result, tally)
      options.onProgress?.(results())
    }
  }
  await Promise.all(Array.from({ length: pool.jobs }, work))
  return results()
}

/** The shards take a property's rounds in turn. Each property starts at another shard, so that even single rounds are split. */
function firstRoundOf(place: number, { index, count }: Shard = { index: 1, count: 1 }): number {
  return (index - 1 + count - (place % count)) % count
}

/** With more shards, one would have no round, and would pass without having tried anything. */
export function shardsMax(propertyCount: number, rounds: number): number {
  return propertyCount + rounds - 1
}

/** Never rejects. */
export async function tallyOf(task: RoundTask, pool: RoundPool): Promise<Tally> {
  try {
    return await pool.runRound(task)
  } catch (error) {
    const cause: Pick<RoundFailure, 'kind' | 'message'> =
      error instanceof EndlessLoop
        ? { kind: 'liveness', message: `a case ${error.what}` }
        : { kind: 'simulator', message: `the round did not finish: ${messageOf(error)}` }
    const failure: RoundFailure = { seed: task.seed, mutant: task.mutant, story: [], wasAborted: true, ...cause }
    return { rounds: 1, cases: 0, busyMs: 0, states: [], failure }
  }
}

/** A round that is still running is assumed to cost as much as the earlier ones. */
function chosenOf(open: readonly Lane[]): Lane | undefined {
  const measured = open.filter(({ result }) => result.rounds > 0)
  const untried = open.find(({ started }) => started === 0)
  if (untried !== undefined || measured.length === 0)
    return untried ?? open.toSorted((a, b) => a.started - b.started)[0]
  const efforts = measured.map((lane) => {
    const { rounds, cases, busyMs, states } = lane.result
    const scale = lane.started / rounds
    const reached = new Map(states.map(({ name, cases }) => [name, cases]))
    return { lane, cpuSeconds: (scale * busyMs) / 1000, cases: scale * cases, reached }
  })
  return nextInTurn(efforts).lane
}
