/** Runs the rounds of `samsa properties` in workers, and shrinks the failures. It prints only the header and the progress. */

import { type Description, guarantees } from '../../properties/harness/property.ts'
import type { PropertiesReport, SearchChoice } from '../../properties/report/properties-report.ts'
import { propertyCount, summaryOf } from '../../properties/report/verdict.ts'
import { allProperties, isOfCluster } from '../../properties/runner/catalog.ts'
import { confirmed, shrunk } from '../../properties/runner/explain.ts'
import { ExtendedPool } from '../../properties/runner/extended-pool.ts'
import type { PropertyResult } from '../../properties/runner/result.ts'
import { openRoundPool, type RoundPool } from '../../properties/runner/round-pool.ts'
import { search } from '../../properties/runner/search.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { counted, duration } from '../../render/figures.ts'
import type { Shard } from '../../search/shard.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { Interruption } from '../process/interruption.ts'
import { print } from '../process/standard-output.ts'
import { startDisplay } from '../search/progress.ts'
import { refusal } from '../user-files.ts'

export interface SearchRun {
  readonly choice: SearchChoice
  readonly properties: readonly Description[]
  readonly shard?: Shard | undefined
  readonly jobs: number
  readonly shrinks: boolean
  readonly provenance: Provenance
}

const DEFAULT_TIME_MS = 30_000

export async function runSearch(run: SearchRun): Promise<PropertiesReport> {
  const { choice, properties, shard, provenance } = run
  const jobs = Math.min(run.jobs, properties.length * (choice.rounds ?? Number.POSITIVE_INFINITY))
  const pool = new ExtendedPool(openRoundPool(jobs), choice.extension?.file)
  const interruption = new Interruption(undefined, { repeatMs: 50 })
  try {
    print(`${headerOf(run, pool.jobs)}\n`)
    const startedMs = performance.now()
    const found = await searchWithProgress(run, pool, interruption)
    const wallMs = performance.now() - startedMs
    const results = pool.mistake === undefined ? await explained(found, run, pool, interruption) : []
    if (pool.mistake !== undefined) throw refusal(pool.mistake)
    const whole = guarantees.filter((guarantee) =>
      allProperties().every((each) => !each.guarantees.includes(guarantee) || properties.includes(each)),
    )
    const wasInterrupted = interruption.wasAsked
    return { choice, shard, guarantees: whole, results, wallMs, wasInterrupted, provenance, samsa: samsaCommand() }
  } finally {
    interruption.dispose()
    await pool.close()
  }
}

function headerOf({ choice: { seed, rounds, timeMs = DEFAULT_TIME_MS }, properties, shard }: SearchRun, jobs: number) {
  const ofCluster = properties.filter(isOfCluster).length
  const ofParts = properties.length - ofCluster
  const what =
    ofParts > 0 && ofCluster > 0
      ? `${propertyCount(ofParts)} of parts and ${ofCluster} of the whole cluster`
      : propertyCount(properties.length)
  const budget = rounds === undefined ? duration(timeMs) : `${counted(rounds, 'round')} each`
  const part = shard === undefined ? '' : `, shard ${shard.index}/${shard.count}`
  return `Checking ${what}: from seed ${seed}, ${budget}, ${counted(jobs, 'job')}${part}.`
}

async function searchWithProgress(run: SearchRun, pool: ExtendedPool, interruption: Interruption) {
  const { properties, shard } = run
  const { seed, rounds, timeMs, mutant } = run.choice
  const limitMs = rounds === undefined ? (timeMs ?? DEFAULT_TIME_MS) : Number.POSITIVE_INFINITY
  const startedMs = performance.now()
  const nowMs = () => performance.now() - startedMs
  let latest: readonly PropertyResult[] = []
  const total = rounds === undefined ? limitMs : (rounds * properties.length) / (shard?.count ?? 1)
  const display = startDisplay({ total, stream: process.stderr, nowMs, text: () => progressText(latest) })
  try {
    return await search({
      properties,
      seed,
      rounds,
      shard,
      mutant,
      untilFailure: mutant !== null && rounds === undefined,
      pool,
      // On a busy machine, the time alone could leave a property untried.
      shouldStop: (hasTriedAll) =>
        interruption.wasAsked || pool.mistake !== undefined || (nowMs() >= limitMs && hasTriedAll),
      onProgress(results) {
        latest = results
        display.update(
          Math.min(total, rounds === undefined ? nowMs() : results.reduce((sum, each) => sum + each.rounds, 0)),
        )
      },
    })
  } finally {
    display.stop()
  }
}

function progressText(results: readonly PropertyResult[]): string {
  const { cases, states } = summaryOf(results)
  const failed = results.filter(({ failure }) => failure !== undefined).length
  return results.length === 0 ? 'starting' : `${counted(cases, 'case')}, ${states} states, ${failed} failed`
}

/** Shrinking may take minutes, so Ctrl-C abandons it, and leaves the failures as they were found. */
async function explained(
  found: readonly PropertyResult[],
  run: SearchRun,
  pool: RoundPool,
  interruption: Interruption,
) {
  const results = [...found]
  const pending = found.flatMap(({ name, failure }, at) => (failure === undefined ? [] : [{ name, failure, at }]))
  // The cluster's properties check the same invariants, so one bug often fails them all, and each takes long to shrink.
  const firstOfCluster = pending.find(({ at }) => found[at]!.isOfCluster)
  const work = async (): Promise<void> => {
    for (let next = pending.shift(); next !== undefined && !interruption.wasAsked; next = pending.shift()) {
      const { name, at } = next
      const shrinks = run.shrinks && (!found[at]!.isOfCluster || next === firstOfCluster)
      if (shrinks) process.stderr.write(`${name} failed with seed ${next.failure.seed}; shrinking its case.\n`)
      const failure = await confirmed(name, next.failure, pool)
      const told = shrinks && !interruption.wasAsked ? await shrunk(name, failure, pool) : failure
      results[at] = { ...found[at]!, failure: told }
    }
  }
  await Promise.race([Promise.all(Array.from({ length: pool.jobs }, work)), interruption.asked])
  return [...results]
}
