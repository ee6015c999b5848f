/**
 * The faults of a running cluster as data, and an arbitrary of them. A fault is plain JSON, so that a counterexample can be
 * pasted into a test. `trouble.ts` injects them.
 */

import fc from 'fast-check'
import { checkFields, type FieldKinds } from '../../../cluster/checked-fields.ts'
import type { ApiName } from '../../../cluster/client-requests.ts'
import { ClusterError } from '../../../cluster/cluster-error.ts'
import { checkScript } from '../../../cluster/scripted-answers.ts'
import type { ErrorName } from '../../../protocol/errors.ts'
import { type ProcessFault, type ProcessFaultKind, processKinds } from './process-faults.ts'
import { transientErrors } from './transient-errors.ts'

/** A fault that moves the leadership of a partition to another broker. It needs at least three brokers. */
export interface LeaderFault {
  /**
   * - `failover`: the leader crashes, and stays down until the next broker fault or the end of the run.
   * - `isolate-leader`: the other brokers cannot reach the leader until they have elected a new one. Clients still reach it.
   * - `move-leader`: the leader shuts down cleanly and returns as a follower, as in a rolling restart.
   */
  readonly fault: 'failover' | 'isolate-leader' | 'move-leader'
  /** The fault hits the leader of this topic's fullest partition. Default: any topic. */
  readonly topic?: string
  /** The fault hits the coordinator of the first consumer group instead, or with `transactions` that of the first transactional id. */
  readonly coordinator?: boolean | 'transactions'
}

/** A fault of a cluster. A fault with an `api` affects the next request of that API from a client. */
export type ClusterFault =
  /** The request is executed, and its connection closes before the response. The client cannot know the outcome. */
  | { readonly fault: 'lost-answer'; readonly api: ApiName }
  /** The connection closes, and the request is not executed. */
  | { readonly fault: 'lost-request'; readonly api: ApiName }
  /** The response has a Kafka error. The request is executed if the error implies that. */
  | { readonly fault: 'error'; readonly api: ApiName; readonly error: Exclude<ErrorName, 'NONE'> }
  /** The simulator's name for a `lost-answer`, or with `direction: 'request'` for a `lost-request`. */
  | { readonly fault: 'lost-message'; readonly api: ApiName; readonly direction?: 'request' | 'response' }
  /** The request is executed, and the response is delayed. `late-message` is its name in the simulator. */
  | { readonly fault: 'late-answer' | 'late-message'; readonly api: ApiName; readonly delayMs: number }
  /**
   * A broker is killed after `afterMs` and restarted `downMs` later, while the next steps run. If both are absent, the next
   * step waits for the restart. `process-kill` is its name in plans, and means the same.
   */
  | {
      readonly fault: 'restart' | 'process-kill'
      readonly broker: number
      readonly afterMs?: number
      readonly downMs?: number
    }
  /** The other brokers cannot reach this one for `forMs`, while the next steps run. Clients still reach it. */
  | { readonly fault: 'cut-off'; readonly broker: number; readonly forMs: number }
  /** A broker shuts down cleanly, and is restarted `downMs` later. If that is absent, the next step waits for the restart. */
  | { readonly fault: 'clean-restart'; readonly broker: number; readonly downMs?: number }
  /** A broker is frozen for `forMs`, as with `broker.pause`, while the next steps run. */
  | { readonly fault: 'pause'; readonly broker: number; readonly forMs: number }
  /** The brokers `a` and the brokers `b` cannot reach each other for `forMs`, while the next steps run. Clients reach both. */
  | {
      readonly fault: 'network-split'
      readonly a: readonly number[]
      readonly b: readonly number[]
      readonly forMs: number
    }
  /** Each partition goes back to its preferred leader. It takes effect only after another fault has moved a leadership. */
  | { readonly fault: 'preferred-election' }
  /** The brokers' wall clock moves forward, as with `cluster.advance`. */
  | { readonly fault: 'time-passes'; readonly minutes: number }
  | LeaderFault

export type ClusterFaultKind = ClusterFault['fault']

/** A fault of the cluster or of the application's processes. */
export type Fault = ClusterFault | ProcessFault

export type FaultKind = ClusterFaultKind | ProcessFaultKind

/** Which faults are generated. */
export interface FaultOptions {
  /**
   * Default: all kinds that the number of brokers allows, except for `network-split`, `preferred-election`, and the `pause` and
   * `clean-restart` of a broker. Leader faults are included only if `topics` is given, and those of processes only with `command`.
   */
  readonly kinds?: readonly FaultKind[]
  /** The requests that are affected: `['Produce', 'Fetch']`. Default: those for which Kafka has transient errors. */
  readonly apis?: readonly ApiName[]
  /** The errors of an API, instead of its transient ones: `{ Produce: ['MESSAGE_TOO_LARGE'] }`. */
  readonly errors?: Readonly<Partial<Record<ApiName, readonly Exclude<ErrorName, 'NONE'>[]>>>
  /** The topics whose leaders are affected by leader faults. `assertUnderFaults` takes those that the application uses. */
  readonly topics?: readonly string[]
  /** How many brokers the cluster has. Default 1. */
  readonly brokers?: number
  /** The longest delay of a response, in ms. Default 50. */
  readonly delayMsMax?: number
  /** The longest time that a broker is down, paused or cut off, in ms. Default 100. */
  readonly downMsMax?: number
  /** The longest jump of the wall clock, in minutes. Default 60, after which Kafka's defaults delete nothing. */
  readonly minutesMax?: number
}

const fields: FieldKinds<FaultOptions> = {
  kinds: 'a list',
  apis: 'a list',
  errors: 'an object',
  topics: 'a list',
  brokers: 'a number',
  delayMsMax: 'a number',
  downMsMax: 'a number',
  minutesMax: 'a number',
}

export const faultDefaults = { delayMsMax: 50, downMsMax: 100, minutesMax: 60 } as const

/** The fewest brokers of which a majority survives the loss of one. */
export const FAILOVER_BROKERS = 3

/** The longest delay before a broker is killed, in ms. It is about the duration of a request. */
const KILL_AFTER_MS_MAX = 10

const ofLeaders = { topic: 'text', coordinator: [true, false, 'transactions'] } as const
const ofRestarts = { broker: 'a number', afterMs: 'a number', downMs: 'a number' } as const
const fieldsOfFaults: Readonly<Record<ClusterFaultKind, FieldKinds<Record<string, unknown>>>> = {
  'lost-answer': { api: 'text' },
  'lost-request': { api: 'text' },
  error: { api: 'text', error: 'text' },
  'late-answer': { api: 'text', delayMs: 'a number' },
  restart: ofRestarts,
  'process-kill': ofRestarts,
  'cut-off': { broker: 'a number', forMs: 'a number' },
  'time-passes': { minutes: 'a number' },
  failover: ofLeaders,
  'isolate-leader': ofLeaders,
  'move-leader': ofLeaders,
  'lost-message': { api: 'text', direction: ['request', 'response'] },
  'late-message': { api: 'text', delayMs: 'a number' },
  'clean-restart': { broker: 'a number', downMs: 'a number' },
  pause: { broker: 'a number', forMs: 'a number' },
  'network-split': { a: 'a list', b: 'a list', forMs: 'a number' },
  'preferred-election': {},
}
const OPTIONAL_FIELDS = ['afterMs', 'downMs', 'topic', 'coordinator', 'direction']

const faultKinds = [...new Set([...Object.keys(fieldsOfFaults), ...processKinds])] as readonly FaultKind[]
/** The faults of brokers that are generated only if `kinds` names them. */
const optionalKinds: readonly FaultKind[] = ['clean-restart', 'pause', 'network-split', 'preferred-election']
/** The names under which the simulator's kinds are generated, if they differ. */
const generatedNames: Readonly<Partial<Record<FaultKind, readonly FaultKind[]>>> = {
  'process-kill': ['restart'],
  'lost-message': ['lost-answer', 'lost-request'],
  'late-message': ['late-answer'],
}
export const leaderKinds = ['failover', 'isolate-leader', 'move-leader'] as const
const requestKinds = ['lost-answer', 'lost-request', 'error', 'late-answer'] as const

/** The kinds of cluster faults that the options allow, by the names under which they are generated. */
export function kindsIn(options: FaultOptions): readonly FaultKind[] {
  const { kinds = faultKinds.filter((kind) => !optionalKinds.includes(kind)) } = options
  return kinds.flatMap((kind) => generatedNames[kind] ?? kind)
}

export function isLeaderFault(fault: Fault): fault is LeaderFault {
  return leaderKinds.some((kind) => kind === fault.fault)
}

/** @throws {ClusterError} if a hand-written fault has an unknown kind or field, or lacks a field */
export function checkFault(fault: ClusterFault): void {
  checkKind(fault.fault)
  if (!Object.hasOwn(fieldsOfFaults, fault.fault)) {
    throw new ClusterError(`${fault.fault} is a fault of processes; it needs assertUnderFaults with the option command`)
  }
  const own = fieldsOfFaults[fault.fault]
  const given: Record<string, unknown> = { ...fault }
  checkFields(given, `the fault ${fault.fault}`, { fault: 'text', ...own })
  const missing = Object.keys(own).find((name) => given[name] === undefined && !OPTIONAL_FIELDS.includes(name))
  if (missing !== undefined) throw new ClusterError(`the fault ${fault.fault} needs the field ${missing}`)
}

/** @throws {ClusterError} on an unknown option, kind, API or error */
export function checkFaultOptions(options: FaultOptions): void {
  checkFields(options, 'the options object of faults', fields)
  for (const kind of options.kinds ?? []) checkKind(kind)
  for (const api of options.apis ?? []) checkScript(api, { closeConnection: true })
  for (const [api, errors] of Object.entries(options.errors ?? {})) {
    for (const error of errors) checkScript(api, { error })
  }
}

/**
 * An arbitrary of one fault. Faults of requests are more frequent than those of brokers. It shrinks towards a lost response to
 * the same request, and towards shorter times. @throws {ClusterError} on invalid options, or if they leave no fault
 */
export function faults(options: FaultOptions = {}): fc.Arbitrary<ClusterFault> {
  const arbitrary = faultsIfAny(options)
  if (arbitrary === undefined) throw new ClusterError('these options leave no fault; give more kinds, apis or brokers')
  return arbitrary
}

/** As `faults`, but returns undefined if the options leave no fault. */
export function faultsIfAny(options: FaultOptions): fc.Arbitrary<ClusterFault> | undefined {
  checkFaultOptions(options)
  const kinds = kindsIn(options)
  const weighted = [
    ...requestFaults(options, kinds).map((arbitrary) => ({ arbitrary, weight: 4 })),
    ...[...brokerFaults(options, kinds), ...leaderFaults(options)].map((arbitrary) => ({ arbitrary, weight: 1 })),
  ]
  // fc.record generates objects without a prototype, which would show in the printed steps.
  return weighted.length === 0 ? undefined : fc.oneof(...weighted).map((fault) => ({ ...fault }))
}

type Faults = fc.Arbitrary<ClusterFault>

function requestFaults(options: FaultOptions, kinds: readonly FaultKind[]): readonly Faults[] {
  const errors = { ...transientErrors, ...options.errors }
  const { apis = Object.keys(errors) as ApiName[], delayMsMax = faultDefaults.delayMsMax } = options
  const ofApis = apis.flatMap((api) => {
    const failed = (errors[api] ?? []).map((error) => ({ fault: 'error' as const, api, error }))
    const ofKinds: Readonly<Record<(typeof requestKinds)[number], Faults | undefined>> = {
      'lost-answer': fc.constant({ fault: 'lost-answer', api }),
      'lost-request': fc.constant({ fault: 'lost-request', api }),
      error: failed.length === 0 ? undefined : fc.constantFrom(...failed),
      'late-answer': upTo(delayMsMax).map((delayMs) => ({ fault: 'late-answer', api, delayMs })),
    }
    const chosen = requestKinds.flatMap((kind) => (kinds.includes(kind) ? (ofKinds[kind] ?? []) : []))
    return chosen.length === 0 ? [] : fc.oneof({ withCrossShrink: true }, ...chosen)
  })
  return ofApis.length === 0 ? [] : [fc.oneof(...ofApis)]
}

function brokerFaults(options: FaultOptions, kinds: readonly FaultKind[]): readonly Faults[] {
  const { brokers = 1, downMsMax = faultDefaults.downMsMax, minutesMax = faultDefaults.minutesMax } = options
  const broker = fc.integer({ min: 1, max: brokers })
  const restart = fc.record(
    { fault: fc.constant('restart' as const), broker, afterMs: upTo(KILL_AFTER_MS_MAX), downMs: upTo(downMsMax) },
    { requiredKeys: ['fault', 'broker'] },
  )
  const cutOff = fc.record({ fault: fc.constant('cut-off' as const), broker, forMs: upTo(downMsMax) })
  const timePasses = upTo(minutesMax).map((minutes) => ({ fault: 'time-passes' as const, minutes }))
  const cleanRestart = fc.record({ fault: fc.constant('clean-restart' as const), broker, downMs: upTo(downMsMax) })
  const pause = fc.record({ fault: fc.constant('pause' as const), broker, forMs: upTo(downMsMax) })
  const split = fc.tuple(broker, upTo(downMsMax)).map(([first, forMs]) => networkSplit(first, brokers, forMs))
  return [
    ...(kinds.includes('restart') ? [restart] : []),
    ...(kinds.includes('cut-off') && brokers > 1 ? [cutOff] : []),
    ...(kinds.includes('time-passes') ? [timePasses] : []),
    ...(kinds.includes('clean-restart') ? [cleanRestart] : []),
    ...(kinds.includes('pause') ? [pause] : []),
    ...(kinds.includes('network-split') && brokers > 1 ? [split] : []),
    ...(kinds.includes('preferred-election') && brokers > 1
      ? [fc.constant({ fault: 'preferred-election' as const })]
      : []),
  ]
}

/** Splits off the largest minority of the brokers, from the id `first` on, or one of two. */
export function networkSplit(first: number, brokers: number, forMs: number): ClusterFault {
  const ids = Array.from({ length: brokers }, (_, index) => ((first - 1 + index) % brokers) + 1)
  const size = Math.max(1, (brokers - 1) >> 1)
  return { fault: 'network-split', a: ids.slice(0, size), b: ids.slice(size), forMs }
}

/** Unless the cluster has short broker sessions, a failover takes 9 s. So these are generated only on request. */
function leaderFaults({ kinds, topics, brokers = 1, apis = [] }: FaultOptions): readonly Faults[] {
  const chosen = leaderKinds.filter((kind) => kinds?.includes(kind) ?? topics !== undefined)
  if (brokers < FAILOVER_BROKERS || chosen.length === 0) return []
  const targets = [
    ...(topics === undefined || topics.length === 0 ? [{}] : topics.map((topic) => ({ topic }))),
    ...coordinatorsOf(apis),
  ]
  return [fc.constantFrom(...chosen.flatMap((fault) => targets.map((target) => ({ fault, ...target }))))]
}

/** The coordinators that an application with these APIs uses, as targets of leader faults. */
export function coordinatorsOf(apis: readonly ApiName[]): readonly Pick<LeaderFault, 'coordinator'>[] {
  return [
    ...(apis.includes('FindCoordinator') ? [{ coordinator: true }] : []),
    ...(apis.includes('EndTxn') ? [{ coordinator: 'transactions' as const }] : []),
  ]
}

function upTo(max: number): fc.Arbitrary<number> {
  return fc.integer({ min: 1, max })
}

function checkKind(kind: FaultKind): void {
  if (!faultKinds.includes(kind)) {
    throw new ClusterError(`no fault is called ${kind}; there are: ${faultKinds.join(', ')}`)
  }
}
