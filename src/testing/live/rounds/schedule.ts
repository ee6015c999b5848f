/** The cells of a test, and the rounds that are still to be played. Both grow when a round shows a site that the warm-up has not. */

import { leadsToId, namesCell } from '../../../verdicts/findings/finding-id.ts'
import type { SiteFault } from '../../../verdicts/sites/site-table.ts'
import { holdMsFor } from '../processes/output-hold.ts'
import type { Service } from './service.ts'
import {
  cellIn,
  inPlayingOrder,
  isRound,
  lateCells,
  type PlannedCell,
  type PlannedRound,
  plannedCells,
} from './sites/cells.ts'
import { chosenIds, isOfShard } from './sites/chosen-cells.ts'
import { STARTING_APIS } from './sites/kafka-steps.ts'
import { NO_REPLICAS_MS, OUTAGE_MS } from './strikes/failures.ts'
import type { Pace } from './warm-up/warm-up.ts'

/** What a round takes on average besides starts, commits and the length of its fault, in ms. */
const ROUND_MS = 400
/** The usual time of an election or a rebalance, in ms. */
const TAKEOVER_MS = 4000
const LATE_SITES_MAX = 12
/** A late site gets as many inputs as came before it, within these bounds. */
export const LATE_INPUTS = { min: 12, max: 100 } as const
/** At most this many faults in a row lead to a site. */
const CAUSES_MAX = 2
/** During the other faults, the process cannot be struck again. */
const combinable: readonly SiteFault[] = [
  'refuse',
  'outage',
  'error',
  'lose-response',
  'lose-retries',
  'kill-before',
  'kill-after',
  'hold-and-kill',
]

export class Schedule {
  /** In the order of the table. */
  readonly cells: PlannedCell[]
  /** The cells of the warm-up, including those of other shards. A late site stays with the shard that has found it. */
  readonly seen: readonly PlannedCell[]
  readonly #service: Service
  #queue: PlannedRound[]
  #lateSites = 0

  constructor(service: Service) {
    this.#service = service
    this.seen = plannedCells(service.test, service.programs)
    this.cells = this.seen.filter((each) => isOfShard(service.test, cellIn(each)))
    this.#queue = inPlayingOrder(service.test, this.cells.filter(isRound))
  }

  /** The remaining rounds that can be played. */
  get open(): readonly PlannedRound[] {
    return this.#queue.filter(({ obstacle, late }) => (obstacle ?? late?.obstacle) === undefined)
  }

  get warnings(): readonly string[] {
    const rounds = this.cells.filter(isRound)
    const ofRaces = rounds
      .filter(({ name }) => name === 'race' || name === 'second-instance')
      .filter(({ program }) => program.activity.hasGroup && !program.canShareWork)
      .map(({ program: { label, awaitedTopics } }) => {
        const advice = `Give the topic two partitions, as in ${awaitedTopics[0]}:2, and the inputs different keys.`
        return `Races between two processes of ${label} were not tried, because all its inputs are in one partition. ${advice}`
      })
    const ofLate = rounds.flatMap(({ cell, late }) =>
      late?.obstacle === undefined
        ? []
        : `The site "${cell.site}" first appeared in the round ${late.after.at(-1)}, and was not fully tried: ${late.obstacle}.`,
    )
    return [...ofRaces, ...ofLate]
  }

  take(): PlannedRound | undefined {
    return this.#queue.shift()
  }

  /** Whether this round should have led to the site of an id, and has not. */
  missesSiteAfter({ cell }: PlannedRound): boolean {
    return chosenIds(this.#service.test).some(
      (id) => leadsToId(id, cell) && !this.cells.some((each) => namesCell(id, cellIn(each))),
    )
  }

  /** Plans the sites that have appeared during this round. */
  addLateSites(played: PlannedRound): void {
    const { test, programs, ledger } = this.#service
    const after = [...(played.late?.after ?? []), played.name]
    const leading = [...(played.late?.leading ?? []), played.cell]
    const cause = combinable.includes(played.cell.fault) && after.length <= CAUSES_MAX ? played : undefined
    const inputs = Math.max(LATE_INPUTS.min, Math.min(LATE_INPUTS.max, ledger.inputs.length))
    const ofOdd = played.entry && 'no other fault follows odd inputs'
    const cells = programs.flatMap((program) =>
      program.steps.takeLate().flatMap((site) => {
        const obstacle = ++this.#lateSites > LATE_SITES_MAX ? `only ${LATE_SITES_MAX} such sites are struck` : ofOdd
        return lateCells(test, program, site, { after, leading, cause, inputs, needsCause: false, obstacle })
      }),
    )
    if (cells.length === 0) return
    this.cells.push(...cells)
    this.#queue = inPlayingOrder(test, [...this.#queue, ...cells.filter(isRound)])
  }
}

/** Unless `needsCommits`, only the rounds that strike a commit or an input wait for one. */
export function estimateMs(
  rounds: readonly PlannedRound[],
  { startMs, commitMs }: Pace,
  needsCommits: boolean,
): number {
  const waitsMs: Partial<Record<PlannedRound['name'], number>> = {
    'hold-output': holdMsFor(commitMs),
    'hold-dependency': holdMsFor(commitMs),
    'output-down': NO_REPLICAS_MS,
    'dependency-down': OUTAGE_MS,
    'second-instance': 2 * TAKEOVER_MS,
    race: 2 * TAKEOVER_MS,
    failover: TAKEOVER_MS,
    'coordinator-failover': TAKEOVER_MS,
  }
  const msOf = ({ name, at, entry, subject = '' }: PlannedRound): number => {
    const starts =
      /^(hold|kill)-|restart|second|pause|race|deployment/.test(name) ||
      (name === 'kafka-error' && STARTING_APIS.test(subject))
    const commits = needsCommits || at?.kind === 'commit' || subject === 'OffsetCommit' || entry !== undefined
    return ROUND_MS + (commits ? commitMs : 0) + (starts ? startMs : 0) + (waitsMs[name] ?? 0)
  }
  return Math.ceil(rounds.reduce((sum, round) => sum + msOf(round), 0) / 10_000) * 10_000
}
