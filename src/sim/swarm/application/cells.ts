/**
 * The faults of each cell. A cell's run equals the first healthy run until its fault, so the trigger names one occurrence in
 * that run, and is sure to be reached.
 */

import { type InjectedError, possibleErrors, waysToFail } from '../../../faults/possible-errors.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { ignorable } from '../../../verdicts/report/verdict-words.ts'
import { LOST_RETRIES, type SiteFault, siteFaults } from '../../../verdicts/sites/site-table.ts'
import type { Trigger } from '../../faults/fault.ts'
import type { Strike } from '../../faults/kinds/table.ts'
import { RESPOND, type RequestStep } from '../../faults/step.ts'
import { afterMs, type Chain } from '../faults/chain.ts'
import { type Access, type ApplicationProfile, type PlannedCell, processFaults, type SiteSearch } from './profile.ts'

type StepTrigger = Extract<Trigger, { on: 'step' }>

/** One occurrence of a step in the first healthy run. */
export interface StepSite {
  readonly site: string
  readonly instance: string
  readonly before: StepTrigger
  /** Absent if the process never learns the result, as with acks=0. */
  readonly after: StepTrigger | undefined
  /** The same occurrence as a request to a broker. */
  readonly request: Trigger | undefined
  /** The commit of a statement outside a transaction. */
  readonly autocommit: StepTrigger | undefined
  readonly access: Access | undefined
  readonly canBeLost: boolean
  /** Whether clients of this kind repeat a request by themselves if its response is lost. */
  readonly isRetried: boolean
  readonly isOfConsumer: boolean
}

/** The requests of one API. */
export interface RequestSite {
  readonly site: string
  readonly api: Api
  readonly request: Trigger
  /** Each error that some of them can get, with one of those. */
  readonly errors: readonly { readonly error: InjectedError; readonly request: Trigger }[]
}

export interface Sites {
  readonly steps: readonly StepSite[]
  readonly requests: readonly RequestSite[]
  /** The topics that samsa feeds. */
  readonly fedTopics: readonly string[]
  /** The entries of `ignore`, of which some rule out faults. */
  readonly ignored: readonly string[]
}

/** The requests that get Kafka's errors. */
export const struckApis: readonly Api[] = [
  ...[apis.produce, apis.offsetCommit, apis.fetch, apis.heartbeat, apis.consumerGroupHeartbeat, apis.joinGroup],
  ...[apis.syncGroup, apis.offsetFetch, apis.listOffsets, apis.findCoordinator, apis.metadata, apis.initProducerId],
  ...[apis.addPartitionsToTxn, apis.addOffsetsToTxn, apis.txnOffsetCommit, apis.endTxn],
]

/** A client commits every 5 s by default, and gives up on a request much later. */
const KILL_AFTER_MS = 7000
const DOWN_MS = 1000
const SLOW_COMMIT_MS = 4000
const THROTTLE_MS = 2000
/** For a process without a group, whose callers and locks have timeouts too. */
const SESSION_MS_DEFAULT = 30_000
const BEYOND_SESSION_MS = 12_000

/** No client retries these. */
const refusals: Readonly<Record<RequestStep, InjectedError>> = {
  send: 'TOPIC_AUTHORIZATION_FAILED',
  commit: 'GROUP_AUTHORIZATION_FAILED',
  'send-offsets': 'GROUP_AUTHORIZATION_FAILED',
  'end-transaction': 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
}

/** The cells that find the most come first, so that a search that is cut short has tried them. */
export function cellsOf(sites: Sites, profile: ApplicationProfile): Omit<SiteSearch, 'scope'> {
  const withReason = (process?: string) => (cell: PlannedCell) => ({
    cell,
    reason: exclusionOf(cell.chain, process, profile),
  })
  const all = [
    ...inputCells(sites, profile),
    ...sites.steps.flatMap((site) => stepCells(site, profile).map(withReason(site.before.process))),
    ...sites.requests.flatMap((site) => requestCells(site).map(withReason())),
  ]
  const order: readonly string[] = [...Object.keys(siteFaults), ...possibleErrors]
  const rankOf = ({ fault, error }: PlannedCell) => order.indexOf(error ?? fault)
  return {
    sites: [...new Set(all.map(({ cell }) => cell.site))],
    cells: all.flatMap(({ cell, reason }) => (reason === undefined ? cell : [])).sort((a, b) => rankOf(a) - rankOf(b)),
    excluded: all.flatMap(({ cell: { chain: _, input: __, ...cell }, reason }) =>
      reason === undefined ? [] : { ...cell, reason },
    ),
  }
}

/** A first deployment concerns all groups at once, so only the first topic has that cell. */
function inputCells({ fedTopics, ignored }: Sites, { groups = {} }: ApplicationProfile) {
  const ofGroup = fedTopics.find((topic) => Object.values(groups).some((topics) => topics.includes(topic)))
  return fedTopics.flatMap((topic) => {
    const cell = (fault: SiteFault, input: NonNullable<PlannedCell['input']>, entry: string) => ({
      cell: { site: `input: ${topic}`, fault, chain: [], input },
      reason: ignored.includes(entry) ? `\`ignore\` has '${entry}'` : undefined,
    })
    return [
      cell('twice', { oddInput: { topic, kind: 'twice' } }, ignorable.twice),
      cell('undecodable', { oddInput: { topic, kind: 'undecodable' } }, ignorable.undecodable),
      ...(topic === ofGroup ? [cell('no-offsets', { isFirstDeployment: true }, ignorable.firstDeployment)] : []),
    ]
  })
}

function stepCells(at: StepSite, profile: ApplicationProfile): readonly PlannedCell[] {
  const { site, before, after, request, access } = at
  const kill = { kind: 'process-kill', downMs: DOWN_MS } as const
  const on = (trigger: Trigger | undefined, strike: Strike): Chain | undefined => trigger && [{ trigger, strike }]
  const isResponse = before.name === RESPOND
  const refuse =
    before.step === 'effect'
      ? on(before, { kind: 'refused-call' })
      : on(request, { kind: 'error', error: refusals[before.step] })
  // A kill or a pause around a read equals one around the write that follows.
  if (access === 'read') return [{ site, fault: 'refuse', chain: refuse! }]
  const chains: Partial<Record<SiteFault, Chain | undefined>> = {
    'kill-before': [{ trigger: before, client: 'asker', strike: kill }],
    'kill-after': after && [{ trigger: after, client: 'asker', strike: kill }],
    'hold-and-kill': isResponse
      ? undefined
      : [
          { trigger: before, strike: { kind: 'held-call', forMs: KILL_AFTER_MS + 1000 } },
          { trigger: afterMs(KILL_AFTER_MS), client: at.instance, strike: kill },
        ],
    refuse: isResponse ? undefined : refuse,
    'lose-response': at.canBeLost
      ? on(after, { kind: 'lost-call' })
      : on(after && request, { kind: 'closed-connection', isExecuted: true }),
    'lose-retries': at.isRetried ? on(after, { kind: 'lost-call', retries: LOST_RETRIES }) : undefined,
    'slow-commit': on(access === 'commit' ? before : at.autocommit, { kind: 'slow-call', byMs: SLOW_COMMIT_MS }),
    'outlast-session': outlastingSession(at, profile),
  }
  const cells = Object.entries(chains).flatMap(([fault, chain]) =>
    chain === undefined ? [] : { site, fault: fault as SiteFault, chain },
  )
  if (before.step === 'effect' || refuse === undefined || !profile.withThreads?.includes(before.process!)) return cells
  return [...cells, { site, fault: 'reorder', chain: refuse, input: { callbackOrder: 'reversed' } }]
}

/** A consumer that runs alone gets a second instance, which takes over meanwhile. */
function outlastingSession(
  { before, instance, isOfConsumer }: StepSite,
  { processes, sessionMs }: ApplicationProfile,
): Chain {
  const forMs = (sessionMs || SESSION_MS_DEFAULT) + BEYOND_SESSION_MS
  const { instances, faults } = processes.find(({ name }) => name === before.process)!
  const pause: Chain = [{ trigger: before, client: 'asker', strike: { kind: 'pause', forMs } }]
  if (!isOfConsumer || instances.length > 1 || !faults.includes('second-instance')) return pause
  return [...pause, { trigger: afterMs(0), client: instance, strike: { kind: 'second-instance', forMs: forMs + 5000 } }]
}

function requestCells({ site, api, request, errors }: RequestSite): readonly PlannedCell[] {
  const throttle: Chain = [{ trigger: request, strike: { kind: 'throttled-response', forMs: THROTTLE_MS } }]
  return [
    { site, fault: 'close', chain: [{ trigger: request, strike: { kind: 'closed-connection' } }] },
    ...(api === apis.produce || api === apis.fetch ? [{ site, fault: 'throttle', chain: throttle } as const] : []),
    ...errors.flatMap(({ error, request: trigger }) =>
      waysToFail(api, error).map((way): PlannedCell => {
        const chain: Chain = [{ trigger, strike: { kind: 'error', error, isExecuted: way.isExecuted ?? false } }]
        return { site, fault: 'error', ...way, chain }
      }),
    ),
  ]
}

function exclusionOf(
  chain: Chain,
  process: string | undefined,
  { processes, hasClusterFaults }: ApplicationProfile,
): string | undefined {
  const allowed: readonly string[] = processes.find(({ name }) => name === process)?.faults ?? []
  for (const { strike } of chain) {
    const isOfProcess = processFaults.some((kind) => kind === strike.kind)
    if (isOfProcess && !allowed.includes(strike.kind))
      return `\`faults\` or \`restart\` of ${process} rules out ${strike.kind}`
    if (!isOfProcess && !hasClusterFaults) return 'the cluster has `faults: false`'
  }
  return undefined
}
