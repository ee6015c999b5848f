/** The plan that tries an incident on a setup. */

import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import { planLimits } from '../../sim/checks/limits.ts'
import { type Fault, PLAN_VERSION, type Plan, type PlannedNode } from '../../sim/plan/plan.ts'
import { type Burst, CONSUMERS, PRODUCER, type Question, WHAT_IF } from '../../sim/plan/what-if.ts'
import type { Level } from '../levels.ts'
import type { IncidentKind } from '../scope.ts'
import { UNLIMITED } from '../settings/client-model.ts'
import type { Setup } from '../setup.ts'

export const TOPIC = 'orders'

/** One thing that happens. */
export interface Disruption {
  /** A clause that names roles, such as `the leader is killed`. */
  readonly words: string
  /** The faults, if it begins at `atMs` and lasts `forMs`. Their ids are assigned later. */
  faults(atMs: number, forMs: number): readonly Omit<Fault, 'id'>[]
  /** The load that makes the moment a bad one. */
  bursts(atMs: number): readonly Burst[]
  /** How long it takes, if it ends by itself. Default: it lasts as long as the incident. */
  readonly briefMs?: number
  /** It leaves a transaction open for up to this time, because the next producer has another id. */
  readonly abandonedMs?: number
}

export interface Incident {
  readonly id: string
  /** One for each failure. */
  readonly kinds: readonly IncidentKind[]
  readonly level: Level
  readonly words: string
  /** Each with the time from the beginning of the first. */
  readonly parts: readonly (readonly [disruption: Disruption, afterMs: number])[]
  /** How long the lasting parts go on after the last part has begun. */
  readonly forMs: number
  readonly isProlonged?: boolean
  /** Lowers the time after which the clients refresh their metadata. */
  readonly metadataAgeMsMax?: number
  /** Short delays that put messages in the worst order, and a clause that describes them. */
  readonly timing?: { readonly words: string; readonly faults: readonly Omit<Fault, 'id'>[] }
}

/** When the first disruption begins. */
export const START_MS = 1500
/** The faults from this id on belong to the timing. */
export const FIRST_TIMING_ID = 100
/** After the healing, a client may still wait five minutes for its next refresh of metadata. */
const PATIENCE_MS = 330_000

/** A plan in which this harm, if one is given, is a violation, and which the lab can make again with other settings. */
export function planAbout(question: Question | undefined, setup: Setup, incident: Incident): Plan {
  const plan = planOf(setup, incident)
  const { id, level, words, isProlonged = false } = incident
  const origin = { setup: setup.given, id, level, incident: words, isProlonged }
  return { story: words, ...plan, whatIf: { ...plan.whatIf!, ...(question && { question }), origin } }
}

export function planOf(setup: Setup, { parts, forMs, timing, metadataAgeMsMax = UNLIMITED }: Incident): Plan {
  const { cluster, producer, consumer, replicas, simulated } = setup
  const lastMs = START_MS + Math.max(0, ...parts.map(([, afterMs]) => afterMs))
  const lasts = parts.some(([{ briefMs }]) => briefMs === undefined)
  const untilMs = Math.min(planLimits.timeMs, lastMs + forMs)
  const timed = parts.map(([disruption, afterMs]) => ({ disruption, atMs: START_MS + afterMs }))
  const faults = timed.flatMap(({ disruption, atMs }) => disruption.faults(atMs, disruption.briefMs ?? untilMs - atMs))
  const bursts = timed.flatMap(({ disruption, atMs }) => disruption.bursts(atMs))
  const backlogMs = bursts.reduce((sum, each) => sum + (each.kind === 'backlog' ? each.count * each.workMs : 0), 0)
  const abandonedMs = Math.max(0, ...parts.map(([disruption]) => disruption.abandonedMs ?? 0))
  const internal = (name: string, settings = {}) => ({
    name,
    partitions: 1,
    settings: { 'cleanup.policy': 'compact', ...settings },
  })
  const transactionsMinIsr = { 'min.insync.replicas': String(cluster.broker.value('transaction.state.log.min.isr')) }
  const clientOf = (actor: string, { connection }: Setup['producer' | 'consumer']) => {
    const ageMs = connection.timeouts.metadataMaxAgeMs
    const metadataMaxAgeMs = ageMs === UNLIMITED ? ageMs : Math.min(ageMs, metadataAgeMsMax)
    return { actor, ...connection, timeouts: { ...connection.timeouts, metadataMaxAgeMs } }
  }
  const hasTransactions = replicas.transactions.length > 0
  return {
    version: PLAN_VERSION,
    profile: 'beyond-the-promise',
    seed: 1,
    mutant: null,
    nodes: nodesOf(setup, faults),
    // The records that only keep an idle quorum's log moving would be most of a run's events.
    settings: { ...cluster.simulated, 'offsets.topic.num.partitions': '1', 'metadata.max.idle.interval.ms': '0' },
    ...(!cluster.eligibleLeaders && { eligibleLeaders: false }),
    network: { resetLosesPerMillion: 0, splitPerMillion: 0 },
    disk: { losesAllUnsynced: true },
    clock: {},
    workload: WHAT_IF,
    clients: [clientOf(PRODUCER, producer), ...CONSUMERS.map((actor) => clientOf(actor, consumer))],
    topics: [
      { name: TOPIC, partitions: simulated.partitions, settings: cluster.topicSimulated },
      internal(OFFSETS_TOPIC),
      ...(hasTransactions
        ? [internal(TRANSACTIONS_TOPIC, { ...transactionsMinIsr, 'unclean.leader.election.enable': 'false' })]
        : []),
    ],
    operations: [],
    faults: [
      ...faults.map((fault, index) => ({ id: index + 1, ...fault })),
      ...(timing?.faults ?? []).map((fault, index) => ({ id: FIRST_TIMING_ID + index, ...fault })),
    ],
    whatIf: {
      ...(setup.shape.client === 'kafkajs' && { client: 'kafkajs' }),
      producer: { ...producer.planned, ...(abandonedMs > 0 && { changesId: true }) },
      consumer: { ...consumer.planned, commitIntervalMs: Math.max(1, consumer.planned.commitIntervalMs) },
      placement: {
        [TOPIC]: replicas.topic,
        [OFFSETS_TOPIC]: replicas.offsets,
        ...(hasTransactions && { [TRANSACTIONS_TOPIC]: replicas.transactions }),
      },
      bursts,
      endMs: Math.max(
        lasts ? untilMs : START_MS,
        ...timed.map(({ disruption, atMs }) => atMs + (disruption.briefMs ?? 0)),
      ),
      ...(lasts && { outageFromMs: lastMs }),
      patienceMs: Math.min(planLimits.whatIfMs, PATIENCE_MS + 2 * setup.sessionMs + 2 * backlogMs + abandonedMs),
    },
  }
}

/**
 * One separate controller does the work of several if no fault hits them, and costs fewer events. It also replaces combined ones
 * that would lose most of their disks: that is the loss of the cluster, and says nothing about the settings.
 */
function nodesOf(setup: Setup, faults: readonly Omit<Fault, 'id'>[]): readonly PlannedNode[] {
  const { brokers } = setup.simulated
  const own = setup.controllers
  const victims = faults.flatMap(({ node, strike }): readonly unknown[] =>
    'nodes' in strike ? (strike.nodes ?? []) : [node],
  )
  const isUnharmed = faults.length > 0 && !setup.shape.combined && !own.some((id) => victims.includes(id))
  const wiped = own.filter((id) => faults.some(({ node, strike }) => node === id && strike.kind === 'wiped-disk'))
  const controllers = isUnharmed || wiped.length * 2 >= own.length ? [brokers + 1] : own
  return Array.from({ length: Math.max(brokers, ...controllers) }, (_, index) => index + 1).map((id) => ({
    id,
    roles: [
      ...(id <= brokers ? (['broker'] as const) : []),
      ...(controllers.includes(id) ? (['controller'] as const) : []),
    ],
  }))
}
