/** Plans the rounds from the sites of the warm-up: each fault that applies at each site, the likeliest first. */

import { fitsProtocol, waysToFail } from '../../../../faults/possible-errors.ts'
import { hasSignals } from '../../../../real/processes/process-tree.ts'
import { faultsAt, onlyIn } from '../../../../verdicts/sites/site-cells.ts'
import type { Cell, CellResult, SiteFault } from '../../../../verdicts/sites/site-table.ts'
import type { Program } from '../program.ts'
import { type RoundName, roundNames } from '../round-names.ts'
import type { ServiceTest } from '../service-test.ts'
import { requestsSite, STARTING_APIS } from './kafka-steps.ts'
import type { Site, Step } from './sites.ts'

export interface PlannedRound {
  readonly name: RoundName
  readonly cell: Cell
  readonly program: Program
  /** Where its trap is, if it has one. */
  readonly at?: Step & { readonly nth: number }
  /** The API of an error, the dependency of an outage, or the topic of a failover. */
  readonly subject?: string
  /** Why it cannot run here. */
  readonly obstacle?: string | undefined
}

/** A cell of the table: its round, or its result if it has no round. */
export type PlannedCell = PlannedRound | CellResult

const FIXED_PORT = 'on Windows, samsa cannot distinguish processes with the same --port'

const ofWrites = {
  'hold-and-kill': 'hold-dependency',
  refuse: 'refuse-dependency',
  'kill-before': 'kill-before-dependency',
  'kill-after': 'kill-after-dependency',
  'lose-response': 'lost-dependency',
  'lose-retries': 'lost-dependency',
  'outlast-session': 'pause',
} as const

/** The round that injects each fault. */
const roundsAt: Readonly<Record<Step['kind'], Partial<Record<SiteFault, RoundName>>>> = {
  send: {
    'hold-and-kill': 'hold-output',
    refuse: 'refuse-output',
    'kill-before': 'kill-before-produce',
    'kill-after': 'kill-after-produce',
    'lose-response': 'lost-answer',
    outage: 'output-down',
    'outlast-session': 'pause',
  },
  commit: {
    'hold-and-kill': 'hold-commit',
    refuse: 'refuse-commit',
    'kill-before': 'kill-before-commit',
    'kill-after': 'kill-after-commit',
    'lose-response': 'lost-commit',
    'outlast-session': 'pause',
  },
  write: ofWrites,
  exchange: ofWrites,
  read: { refuse: 'refuse-dependency' },
  response: { 'kill-after': 'kill-after-response', 'lose-response': 'lost-response' },
}

/** All cells in the order of the table, whose sites are in the order in which an input reaches them. */
export function plannedCells(test: ServiceTest, programs: readonly Program[]): readonly PlannedCell[] {
  const all = [...programs.flatMap(roundsOf), ...roundsOfBrokers(test, programs)]
  return all.filter((each) => test.only === undefined || (isRound(each) && test.only.includes(each.name)))
}

export function isRound(planned: PlannedCell): planned is PlannedRound {
  return 'cell' in planned
}

/** The first two are the likeliest to find what the test looks for, because they run however slow it is. */
export function inPlayingOrder({ expect, check, outputs }: ServiceTest, rounds: readonly PlannedRound[]) {
  const order: readonly RoundName[] = [
    ...(expect === 'exactly-once' ? (['kill-after-produce'] as const) : []),
    'hold-output',
    'hold-dependency',
    ...(check === undefined ? [] : (['kill-after-commit', 'kill-before-commit'] as const)),
    ...roundNames,
  ]
  const isMinor = ({ name, at, subject = '' }: PlannedRound) =>
    (name === 'kafka-error' && STARTING_APIS.test(subject)) ||
    at?.kind === 'read' ||
    (at?.kind === 'send' && !outputs.includes(at.subject))
  const rank = (round: PlannedRound) => 2 * order.indexOf(round.name) + Number(isMinor(round))
  return rounds.toSorted((a, b) => rank(a) - rank(b))
}

function roundsOf(program: Program): readonly PlannedCell[] {
  const { activity, relays, sites, settings } = program
  const cell = (site: string, fault: SiteFault) => ({ site: program.siteName(site), fault })
  const busiest = sites.find(({ kind }) => kind === 'send') ?? sites.find(({ kind }) => kind !== 'response')
  const ofProcess = (name: RoundName, fault: SiteFault) => ({ name, program, cell: cell('process', fault) })
  const noSecond = settings.port === undefined || hasSignals ? undefined : FIXED_PORT
  return [
    ...sites.flatMap((site) => roundsAtSite(program, site)),
    ...relays.map(({ dependency: { name: subject } }): PlannedRound => {
      return { name: 'dependency-down', program, subject, cell: cell(`${subject}, all requests`, 'outage') }
    }),
    {
      ...ofProcess('clean-restart', 'stop'),
      ...(busiest && { at: { ...busiest, nth: 1 } }),
      obstacle: hasSignals ? undefined : 'Windows has no SIGTERM',
    },
    ...(activity.hasGroup ? [{ ...ofProcess('second-instance', 'second-instance'), obstacle: noSecond }] : []),
    ...errorRounds(program),
  ]
}

function roundsAtSite(program: Program, site: Site): readonly PlannedCell[] {
  const { activity } = program
  // Without a session or a transaction, nothing can expire.
  const applies = (name: RoundName) =>
    activity.hasGroup || (name !== 'pause' && (name !== 'refuse-commit' || site.subject === 'EndTxn'))
  return Array.from({ length: site.times }, (_, index) => index + 1).flatMap((nth) =>
    faultsAt({ ...site, kind: site.kind === 'exchange' ? 'write' : site.kind }).flatMap((fault): PlannedCell | [] => {
      const name = roundsAt[site.kind][fault]
      const text = program.siteName(site.times === 1 ? site.site : `${site.site} (${nth} of ${site.times})`)
      const obstacle = name === 'pause' && !hasSignals ? 'Windows has no SIGSTOP' : undefined
      const cell = { site: text, fault }
      if (name === undefined) return { ...cell, state: 'excluded', reason: onlyIn.simulator }
      const isRepeat = name === 'output-down' && nth > 1
      return applies(name) && !isRepeat ? { name, program, at: { ...site, nth }, obstacle, cell } : []
    }),
  )
}

function errorRounds(program: Program): readonly PlannedRound[] {
  const protocol = program.activity.apis.has('ConsumerGroupHeartbeat') ? 'consumer' : 'classic'
  return [...program.errors].flatMap(([api, errors]) =>
    [...errors]
      .filter((error) => fitsProtocol(error, api, protocol))
      .flatMap((error) => waysToFail(api, error))
      .map((way): PlannedRound => {
        const cell = { site: program.siteName(requestsSite(api.name)), fault: 'error', ...way } as const
        return { name: 'kafka-error', program, subject: api.name, cell }
      }),
  )
}

function roundsOfBrokers({ outputs, inputs }: ServiceTest, programs: readonly Program[]): readonly PlannedRound[] {
  const committer = programs.find(({ sites }) => sites.some(({ kind }) => kind === 'commit'))
  const written = programs.flatMap(({ sites }) => sites).find(({ kind }) => kind === 'send')?.subject
  const topics = new Set([outputs[0] ?? written, inputs[0]].flatMap((topic) => topic ?? []))
  const round = (name: RoundName, site: string, program: Program) => ({
    name,
    program,
    cell: { site, fault: 'failover' as const },
  })
  return [
    ...[...topics].map((subject) => ({ ...round('failover', `leader of ${subject}`, programs[0]!), subject })),
    ...(committer === undefined ? [] : [round('coordinator-failover', 'coordinator', committer)]),
  ]
}
