/**
 * Runs the rounds of many properties on many cores. Round r of each property has the seed `seed + r`, and a property ends at its
 * first failure, unless the search keeps going. With a number of rounds, the failures therefore depend neither on the machine nor on the number of jobs.
 *
 * A round that hangs, or whose worker dies, is a failure of its property.
 */

import { withoutParticulars } from '../../campaign/violation-cause.ts'
import { EndlessLoop } from '../../campaign/workers/endless-loop.ts'
import type { Shard } from '../../search/shard.ts'
import { messageOf } from '../../world/message-of.ts'
import type { Description } from '../harness/property.ts'
import { nextInTurn } from '../harness/turns.ts'
import { isOfCluster } from './catalog.ts'
import {
  emptyResult,
  type PropertyResult,
  type RoundFailure,
  type Tally,
  tallyOfFailure,
  withCause,
  withTally,
} from './result.ts'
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
  /** Whether a property goes on after a failure. Its result then has the failures by cause. Default: false. */
  readonly keepsGoing?: boolean | undefined
  /** What is known to fail before the first round. Default: nothing. */
  readonly failed?: readonly Failed[]
  /** Called after each round. The job's next round waits for it. */
  readonly onRound?: ((task: RoundTask, tally: Tally) => Promise<void>) | undefined
  readonly pool: RoundPool
  /** Called before each round, with whether each property has had its first. True starts no further round. */
  readonly shouldStop: (hasTriedAll: boolean) => boolean
  readonly onProgress?: (results: readonly PropertyResult[]) => void
}

export interface Failed {
  readonly property: string
  readonly failure: RoundFailure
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
  const { keepsGoing = false, failed = [] } = options
  const added = (result: PropertyResult, tally: Tally) => withTally(result, keepsGoing ? withCause(tally) : tally)
  const hasEnded = ({ result }: Lane) => !keepsGoing && result.failure !== undefined
  const lanes = properties
    .map((property, place): Lane => {
      const result = failed
        .filter((each) => each.property === property.name)
        .map(({ failure }) => tallyOfFailure(failure))
        .reduce(added, emptyResult(property, isOfCluster(property)))
      return { result, nextRound: firstRoundOf(place, shard), started: 0 }
    })
    .filter(({ nextRound }) => nextRound < rounds)
  const results = () => lanes.map(({ result }) => result)
  const nextLane = (): Lane | undefined => {
    if (options.shouldStop(lanes.every((lane) => lane.started > 0 || hasEnded(lane)))) return undefined
    if (untilFailure && lanes.some(hasEnded)) return undefined
    return chosenOf(lanes.filter((lane) => !hasEnded(lane) && lane.nextRound < rounds))
  }
  const work = async (): Promise<void> => {
    for (let lane = nextLane(); lane !== undefined; lane = nextLane()) {
      const task = { property: lane.result.name, seed: seed + lane.nextRound, mutant, shrinks: false }
      lane.nextRound += shard?.count ?? 1
      lane.started++
      const tally = await tallyOf(task, pool)
      lane.result = added(lane.result, tally)
      await options.onRound?.(task, tally)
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
    const { property, seed, mutant } = task
    const what: Pick<RoundFailure, 'kind' | 'cause' | 'message'> =
      error instanceof EndlessLoop
        ? { kind: 'liveness', cause: { check: 'a case ends', clause: property }, message: `a case ${error.what}` }
        : {
            kind: 'simulator',
            cause: { check: 'a round finishes', clause: withoutParticulars(messageOf(error)) },
            message: `the round did not finish: ${messageOf(error)}`,
          }
    return { ...tallyOfFailure({ seed, mutant, story: [], wasAborted: true, ...what }), rounds: 1 }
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
