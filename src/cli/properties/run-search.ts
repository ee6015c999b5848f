/** Runs the rounds of `samsa properties` in workers, and shrinks the failures. It prints only the header and the progress. */

import { type Description, guarantees } from '../../properties/harness/property.ts'
import type { PropertiesReport, SearchChoice } from '../../properties/report/properties-report.ts'
import { propertyCount, summaryOf } from '../../properties/report/verdict.ts'
import { allProperties, isOfCluster } from '../../properties/runner/catalog.ts'
import { explained } from '../../properties/runner/explain.ts'
import { ExtendedPool } from '../../properties/runner/extended-pool.ts'
import type { PropertyResult } from '../../properties/runner/result.ts'
import { openRoundPool } from '../../properties/runner/round-pool.ts'
import { type Failed, search } from '../../properties/runner/search.ts'
import { samsaCommand } from '../../real/samsa-command.ts'
import { counted, duration } from '../../render/figures.ts'
import { causeId } from '../../search/ledger/cause.ts'
import type { Claim, Ledger } from '../../search/ledger/ledger.ts'
import type { Shard } from '../../search/shard.ts'
import { mutantNames } from '../../sim/mutants/combined.ts'
import type { Provenance } from '../../sim/report/chaos-report.ts'
import { Interruption } from '../process/interruption.ts'
import { print } from '../process/standard-output.ts'
import { startDisplay } from '../search/progress.ts'
import { refusal } from '../user-files.ts'
import { showingShrinks } from './shrinking-pool.ts'
import { propertiesLedger, replayEarlier, SEEDS_END_EXCLUSIVE, saveCase } from './with-ledger.ts'

export interface SearchRun {
  readonly choice: SearchChoice
  readonly properties: readonly Description[]
  readonly shard?: Shard | undefined
  readonly jobs: number
  readonly shrinks: boolean
  /** Otherwise a ledger chooses the first seed. */
  readonly isSeedGiven?: boolean
  readonly provenance: Provenance
}

const DEFAULT_TIME_MS = 30_000
/** No round is quicker on average, so a claim of seeds lasts for the whole time. */
const ROUND_MS_MIN = 10

interface Running extends SearchRun {
  readonly pool: ExtendedPool
  readonly interruption: Interruption
  readonly ledger: Ledger | undefined
}

export async function runSearch(asked: SearchRun): Promise<PropertiesReport> {
  const { properties, shard, shrinks, provenance } = asked
  const { rounds, extension, state, mutant } = asked.choice
  const ledger = state === undefined ? undefined : await propertiesLedger(state, asked.choice)
  const jobs = Math.min(asked.jobs, properties.length * (rounds ?? Number.POSITIVE_INFINITY))
  const pool = new ExtendedPool(showingShrinks(openRoundPool(jobs)), extension?.file)
  using interruption = new Interruption(undefined, { repeatMs: 50 })
  try {
    const failed = ledger ? await replayEarlier(ledger, { properties, mutant, shrinks, pool, interruption }) : []
    const seeds = await ledger?.claim(claimOf(asked, pool.jobs))
    const choice = { ...asked.choice, seed: seeds?.[0] ?? asked.choice.seed }
    const run = { ...asked, choice, pool, interruption, ledger }
    print(`${headerOf(run, pool.jobs)}\n`)
    const startedMs = performance.now()
    const found = await searchWithProgress(run, failed, seeds && seeds[1] - seeds[0])
    const wallMs = performance.now() - startedMs
    await ledger?.release()
    const results = pool.mistake === undefined ? await withStories(found, run) : []
    if (pool.mistake !== undefined) throw refusal(pool.mistake)
    const whole = guarantees.filter((guarantee) =>
      allProperties().every((each) => !each.guarantees.includes(guarantee) || properties.includes(each)),
    )
    const ending = { wallMs, wasInterrupted: interruption.wasAsked, ledger: await ledger?.summary() }
    return { choice, shard, guarantees: whole, results, ...ending, provenance, samsa: samsaCommand() }
  } finally {
    await pool.close()
  }
}

function claimOf({ choice, properties, isSeedGiven }: SearchRun, jobs: number): Claim {
  const { seed, rounds, timeMs = DEFAULT_TIME_MS } = choice
  const byTime = Math.ceil((timeMs * jobs) / (ROUND_MS_MIN * properties.length))
  const count = rounds ?? Math.min(byTime, SEEDS_END_EXCLUSIVE / 64)
  return { count, from: isSeedGiven ? seed : undefined, endExclusive: SEEDS_END_EXCLUSIVE }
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

async function searchWithProgress(run: Running, failed: readonly Failed[], claimedSeeds: number | undefined) {
  const { properties, shard, pool, interruption, ledger } = run
  const { seed, rounds, timeMs, mutant, keepsGoing } = run.choice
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
      rounds: claimedSeeds ?? rounds,
      shard,
      mutant,
      untilFailure: mutantNames(mutant).length === 1 && rounds === undefined,
      keepsGoing,
      failed,
      async onRound({ property: lane, seed }, { failure, mistake }) {
        if (mistake === undefined) await ledger?.count([{ lane, seed, failure }])
      },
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
  const causes = new Set(results.flatMap(({ causes = [] }) => causes.map(({ failure }) => causeId(failure.cause))))
  const ofCauses = causes.size === 0 ? '' : ` for ${counted(causes.size, 'cause')}`
  return results.length === 0 ? 'starting' : `${counted(cases, 'case')}, ${states} states, ${failed} failed${ofCauses}`
}

function withStories(found: readonly PropertyResult[], { choice, shrinks, pool, interruption, ledger }: Running) {
  return explained(found, {
    pool,
    shrinks,
    byCause: choice.keepsGoing === true || ledger !== undefined,
    stop: interruption,
    onShrinking: ({ property, failure }) =>
      process.stderr.write(`${property} failed with seed ${failure.seed}; shrinking its case.\n`),
    onShrunk: async (failed) => (ledger && pool.mistake === undefined ? await saveCase(ledger, failed) : undefined),
  })
}
