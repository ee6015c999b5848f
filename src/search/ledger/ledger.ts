/**
 * The memory of a search, as one process uses it. The process replays the `earlier` failures, claims seeds, counts each one that it
 * finishes, and saves a shrunk case for each cause.
 *
 * A call that changes the ledger resolves once the change is on the disk, so a kill loses only the cases that are running.
 */

import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { type Cause, causeId, isSameCause } from './cause.ts'
import { newRunName, SearchFolder } from './folder.ts'
import { LedgerError } from './ledger-error.ts'
import { withoutLocalPaths } from './local-paths.ts'
import {
  FORMAT,
  type Occurrence,
  type ReplayOutcome,
  RUN_CAUSES_MAX,
  type RunRecord,
  type SavedCase,
  type Seeds,
} from './records.ts'
import { firstFree, united } from './seed-ranges.ts'
import { type LedgerSummary, type OtherSearch, summaryOf } from './summary.ts'

export interface LedgerOptions {
  readonly folder: string
  /** The command with the options that decide its cases, such as `chaos --brokers 3`. Searches that differ in it share nothing. */
  readonly search: string
  readonly build: string
  /** Default: those of this process. */
  readonly meters?: Meters
}

interface Meters {
  /** Since 1970. */
  nowMs(): number
  cpuMs(): number
}

/** Where to find a cause again. */
export interface EarlierFailure {
  readonly cause: Cause
  readonly lane: string
  readonly seed: number
  /** Undefined if it was never shrunk. */
  readonly saved: SavedCase | undefined
}

export interface FinishedSeed {
  readonly lane: string
  readonly seed: number
  readonly failure?: Failure | undefined
}

interface Failure {
  readonly cause: Cause
  readonly message: string
}

export interface Claim {
  readonly count: number
  /** The lowest seed that may be taken. Default: a random one, so that copies of a ledger on other machines take other seeds. */
  readonly from?: number | undefined
  /** From this seed on, the product would repeat its cases. */
  readonly endExclusive: number
}

const FURTHER_CAUSES: Cause = { check: `further causes, after ${RUN_CAUSES_MAX} in one run`, clause: null }
const CLAIMS_MAX = 50
const CLAIM_PAUSE_MS_MAX = 100
const MESSAGE_LENGTH_MAX = 500

const processMeters: Meters = {
  nowMs: Date.now,
  cpuMs() {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1000
  },
}

export class Ledger {
  /** One for each cause that the ledger had when it was opened. */
  readonly earlier: readonly EarlierFailure[]
  readonly #folder: SearchFolder
  readonly #otherSearches: readonly OtherSearch[]
  readonly #meters: Meters
  readonly #name: string
  #run: RunRecord
  #cpuMsAtClaim = 0
  #lastWrite = Promise.resolve()
  /** The write that has not begun, and so will have every change until then. */
  #nextWrite: Promise<void> | undefined

  private constructor(
    folder: SearchFolder,
    earlier: readonly EarlierFailure[],
    others: readonly OtherSearch[],
    options: LedgerOptions,
  ) {
    const { search, build, meters = processMeters } = options
    this.earlier = earlier
    this.#folder = folder
    this.#otherSearches = others
    this.#meters = meters
    const now = this.#now()
    this.#name = newRunName(now)
    const nothing = { cpuMs: 0, claimed: [0, 0], finished: {}, causes: [], replays: [] } as const
    this.#run = { format: FORMAT, search, build, startedAt: now, updatedAt: now, ...nothing }
  }

  /** The folder may be missing. @throws {LedgerError} */
  static async open(options: LedgerOptions): Promise<Ledger> {
    const folder = await SearchFolder.of(options.folder, options.search)
    const earlier = new Map<string, EarlierFailure>()
    for (const { causes } of (await folder.readRuns()).values())
      for (const { cause, last } of causes)
        earlier.set(causeId(cause), { cause, lane: last.lane, seed: last.seed, saved: undefined })
    for (const [id, saved] of await folder.readCases())
      earlier.set(id, { cause: saved.cause, lane: saved.lane, seed: saved.seed, saved })
    return new Ledger(folder, [...earlier.values()], await failedSearchesBeside(folder, options.folder), options)
  }

  /** The replay's `failures` of other causes are listed, but do not count, because no new seed has found them. */
  replayed({ cause, lane, seed }: EarlierFailure, outcome: ReplayOutcome, failures: readonly Failure[]): Promise<void> {
    const at = this.#now()
    const causes = failures
      .filter((failure) => !isSameCause(failure.cause, cause))
      .reduce((all, failure) => withFailure(all, failure, { at, cpuMs: 0, lane, seed }, 0), this.#run.causes)
    return this.#change({ causes, replays: [...this.#run.replays, { cause, at, outcome }] })
  }

  /**
   * Reserves consecutive seeds that no run has used, and starts to count CPU time.
   *
   * A run writes its claim, and then reads those of the others. Of two runs that want the same seeds, at least one therefore sees
   * the other, and chooses again. @throws {LedgerError}
   */
  async claim({ count, from, endExclusive }: Claim): Promise<Seeds> {
    for (let claims = 0; claims < CLAIMS_MAX; claims++) {
      const start = from ?? randomInt(1, Math.max(endExclusive - count, 2))
      const claimed = firstFree(await this.#claimsOfOthers(), start, count)
      if (claimed[1] > endExclusive) continue
      await this.#change({ claimed, startedAt: this.#now() })
      if (firstFree(await this.#claimsOfOthers(), claimed[0], count)[0] === claimed[0]) {
        this.#cpuMsAtClaim = this.#meters.cpuMs()
        return claimed
      }
      await this.#change({ claimed: [0, 0] })
      await setTimeout(randomInt(CLAIM_PAUSE_MS_MAX))
    }
    const where = from === undefined ? '' : ` from ${from}`
    throw new LedgerError(
      `${this.#folder.path} has no ${count} unused seeds in a row${where} below ${endExclusive}; ask for a shorter search, or use a new ledger`,
    )
  }

  /** Counts seeds of the claim, and the CPU time until now. */
  count(seeds: readonly FinishedSeed[]): Promise<void> {
    const cpuMs = Math.round(this.#meters.cpuMs() - this.#cpuMsAtClaim)
    const at = this.#now()
    const finished = new Map(Object.entries(this.#run.finished))
    let { causes } = this.#run
    for (const { lane, seed, failure } of seeds) {
      finished.set(lane, united([...(finished.get(lane) ?? []), [seed, seed + 1]]))
      if (failure !== undefined) causes = withFailure(causes, failure, { at, cpuMs, lane, seed }, 1)
    }
    return this.#change({ cpuMs, finished: Object.fromEntries(finished), causes })
  }

  /** Gives back the seeds after the last one that was finished. No case may be running. */
  release(): Promise<void> {
    const [from] = this.#run.claimed
    const end = united(Object.values(this.#run.finished).flat()).at(-1)?.[1] ?? from
    return this.#change({ claimed: [from, end] })
  }

  /** Replaces an earlier case of the cause, and keeps its note. */
  async save(found: Omit<SavedCase, 'format' | 'build' | 'note'>): Promise<void> {
    const { cause, message, story, ...rest } = found
    const note = (await this.#folder.readCases()).get(causeId(cause))?.note
    const told = { message: withoutLocalPaths(message), story: story.map(withoutLocalPaths) }
    const head = { format: FORMAT, cause, ...(note !== undefined && { note }), build: this.#run.build } as const
    await this.#folder.writeCase({ ...head, ...told, ...rest })
  }

  caseFile(cause: Cause): string {
    return this.#folder.caseFile(cause)
  }

  /** Includes what other processes have added meanwhile. @throws {LedgerError} */
  async summary(): Promise<LedgerSummary> {
    const runs = await this.#folder.readRuns()
    const summary = summaryOf(this.#folder, [...runs.values()], await this.#folder.readCases(), this.#run)
    return { ...summary, otherSearches: this.#otherSearches }
  }

  async #claimsOfOthers(): Promise<readonly Seeds[]> {
    return [...(await this.#folder.readRuns())].flatMap(([name, { claimed }]) => (name === this.#name ? [] : [claimed]))
  }

  #change(changed: Partial<RunRecord>): Promise<void> {
    this.#run = { ...this.#run, ...changed, updatedAt: this.#now() }
    this.#nextWrite ??= this.#lastWrite.then(() => {
      this.#nextWrite = undefined
      return this.#folder.writeRun(this.#name, this.#run)
    })
    this.#lastWrite = this.#nextWrite
    return this.#nextWrite
  }

  #now(): string {
    return new Date(this.#meters.nowMs()).toISOString()
  }
}

async function failedSearchesBeside(own: SearchFolder, ledger: string): Promise<readonly OtherSearch[]> {
  const found: OtherSearch[] = []
  for (const folder of existsSync(ledger) ? await SearchFolder.allIn(ledger) : []) {
    const runs = folder.name === own.name ? [] : [...(await folder.readRuns()).values()]
    const causes = new Set(runs.flatMap((run) => run.causes.map(({ cause }) => causeId(cause)))).size
    if (causes > 0) found.push({ search: runs[0]!.search, causes })
  }
  return found
}

function withFailure(causes: RunRecord['causes'], failure: Failure, last: Occurrence, count: number) {
  const entryOf = (cause: Cause) => causes.find((each) => isSameCause(each.cause, cause))
  const cause = entryOf(failure.cause) !== undefined || causes.length < RUN_CAUSES_MAX ? failure.cause : FURTHER_CAUSES
  const before = entryOf(cause)
  if (before !== undefined)
    return causes.with(causes.indexOf(before), { ...before, failures: before.failures + count, last })
  const message = withoutLocalPaths(failure.message).slice(0, MESSAGE_LENGTH_MAX)
  return [...causes, { cause, message, failures: count, first: last, last }]
}
