/**
 * The faults of an application's child processes as data, and an arbitrary of them. They have the simulator's names.
 * `processes/processes.ts` injects them.
 */

import fc from 'fast-check'
import { checkFields, type FieldKinds } from '../../../cluster/checked-fields.ts'
import type { ApiName } from '../../../cluster/client-requests.ts'
import { ClusterError } from '../../../cluster/cluster-error.ts'
import { checkScript } from '../../../cluster/scripted-answers.ts'

/** Which process gets a signal, and when. Without `before` and `after` it gets it at once. */
export interface SignalMoment {
  /** The number of the process, from 1. Default: the sender of the request, or otherwise 1. */
  readonly process?: number
  /** The signal is sent when this request arrives. After a kill the broker does not execute it. */
  readonly before?: ApiName
  /** The signal is sent when the broker has executed this request, and before it responds. */
  readonly after?: ApiName
  /** Which of these requests, counted from this step. Default 1. */
  readonly nth?: number
}

export type SignalFault = SignalMoment &
  (
    | {
        /** `process-kill` sends SIGKILL, and `clean-restart` sends SIGTERM. */
        readonly fault: 'process-kill' | 'clean-restart'
        /** How long after its exit the process is restarted, in ms. Default 0. */
        readonly downMs?: number
      }
    /** SIGSTOP, and SIGCONT after `forMs`. The process's group sessions expire meanwhile. */
    | { readonly fault: 'pause'; readonly forMs: number }
  )

/** A fault of the processes that `command` starts. */
export type ProcessFault =
  | SignalFault
  /** One more process is started, as in a rolling deployment. It gets SIGTERM `forMs` after it is ready. */
  | { readonly fault: 'second-instance'; readonly forMs: number }
  /** The requests of a process to one broker are lost for `forMs`. Then their connections close. */
  | { readonly fault: 'broker-cut'; readonly process?: number; readonly broker: number; readonly forMs: number }
  /** Every open connection of a process closes at its next request, which is not executed. */
  | { readonly fault: 'reset-connections'; readonly process?: number }

export type ProcessFaultKind = ProcessFault['fault']

/** What a search knows about the application. */
export interface ProcessScope {
  readonly kinds: readonly string[]
  /** The requests at which signals are sent. */
  readonly apis: readonly ApiName[]
  readonly count: number
  readonly brokers: number
}

const ofMoments = { process: 'a number', before: 'text', after: 'text', nth: 'a number' } as const
const fieldsOfFaults: Readonly<Record<ProcessFaultKind, FieldKinds<Record<string, unknown>>>> = {
  'process-kill': { ...ofMoments, downMs: 'a number' },
  'clean-restart': { ...ofMoments, downMs: 'a number' },
  pause: { ...ofMoments, forMs: 'a number' },
  'second-instance': { forMs: 'a number' },
  'broker-cut': { process: 'a number', broker: 'a number', forMs: 'a number' },
  'reset-connections': { process: 'a number' },
}

export const processKinds = Object.keys(fieldsOfFaults) as readonly ProcessFaultKind[]
/** Brokers have faults of the same names, which have the field `broker`. */
const signalKinds: readonly string[] = ['process-kill', 'clean-restart', 'pause']
/** The requests between which an application does its work. */
export const momentApis: readonly ApiName[] = ['OffsetCommit', 'EndTxn', 'TxnOffsetCommit', 'Produce', 'Fetch']

/** How long generated faults last, in ms. */
const LASTING_MS = 500
/** Another member takes over from a paused one within this many ms. It learns of the rebalance by a heartbeat, every 3 s. */
const TAKEOVER_MS = 4000
/** An hour. */
const DURATION_MS_MAX = 3_600_000

export function isProcessFault(fault: { readonly fault: string }): fault is ProcessFault {
  if (signalKinds.includes(fault.fault)) return !('broker' in fault)
  return processKinds.some((kind) => kind === fault.fault)
}

export function isSignalFault(fault: ProcessFault): fault is SignalFault {
  return signalKinds.includes(fault.fault)
}

/** `count` is 0 if the test has no command. @throws {ClusterError} if a hand-written fault is invalid */
export function checkProcessFault(
  fault: ProcessFault,
  { count, brokers }: Pick<ProcessScope, 'count' | 'brokers'>,
): void {
  const refuse = (why: string): never => {
    throw new ClusterError(`the fault ${fault.fault} ${why}`)
  }
  if (count === 0) refuse(`needs ${isSignalFault(fault) ? 'the field broker, or ' : ''}the option command`)
  const own = fieldsOfFaults[fault.fault]
  const given: Record<string, unknown> = { ...fault }
  checkFields(given, `the fault ${fault.fault}`, { fault: 'text', ...own })
  for (const name of ['forMs', 'broker'])
    if (name in own && given[name] === undefined) refuse(`needs the field ${name}`)
  const ranges = {
    process: [1, count],
    broker: [1, brokers],
    nth: [1, Number.MAX_SAFE_INTEGER],
    forMs: [0, DURATION_MS_MAX],
    downMs: [0, DURATION_MS_MAX],
  } as const
  for (const [name, [min, max]] of Object.entries(ranges)) {
    const value = (given[name] ?? min) as number
    if (Number.isInteger(value) && value >= min && value <= max) continue
    refuse(
      `needs a whole number ${name === 'nth' ? 'of at least 1' : `from ${min} to ${max}`} as ${name}, not ${value}`,
    )
  }
  if (!isSignalFault(fault)) return
  const api = fault.before ?? fault.after
  if (fault.before !== undefined && fault.after !== undefined) refuse('takes either before or after, not both')
  if (api === undefined && fault.nth !== undefined) refuse('needs before or after to count requests with nth')
  if (api !== undefined) checkScript(api, { closeConnection: true })
}

/** The faults of the systematic runs, the most revealing first. The faults of one entry are injected together. */
export function singleProcessFaults({ kinds, apis, count }: ProcessScope): readonly (readonly ProcessFault[])[] {
  const writes = apis.filter((api) => api !== 'Fetch')
  const [first] = writes
  const moment = first === undefined ? {} : { after: first }
  // A process that is paused in the middle of its work continues after another one has taken over.
  const frozen: ProcessFault = {
    fault: 'pause',
    forMs: TAKEOVER_MS,
    ...(apis.length === 0 ? {} : { after: apis.includes('Produce') ? 'Produce' : apis.at(-1)! }),
  }
  const alone: readonly ProcessFault[] = [
    ...writes.flatMap((api) => [
      { fault: 'process-kill', after: api } as const,
      { fault: 'process-kill', before: api } as const,
    ]),
    { fault: 'clean-restart', ...moment },
    { ...frozen, forMs: count > 1 ? TAKEOVER_MS : LASTING_MS },
    // A consumer sends its next fetch when it has received records.
    { fault: 'process-kill', ...(apis.includes('Fetch') ? { before: 'Fetch' } : {}) },
    { fault: 'second-instance', forMs: LASTING_MS },
    { fault: 'reset-connections' },
    { fault: 'broker-cut', broker: 1, forMs: LASTING_MS },
  ]
  const takeover: readonly ProcessFault[] = [{ fault: 'second-instance', forMs: 2 * TAKEOVER_MS }, frozen]
  const entries = [...alone.map((fault) => [fault]), ...(count === 1 && apis.includes('Fetch') ? [takeover] : [])]
  return entries.filter((faults) => faults.every(({ fault }) => kinds.includes(fault)))
}

/** An arbitrary of one fault. Most are kills at requests. Returns undefined if the kinds leave none. */
export function processFaults({ kinds, apis, count, brokers }: ProcessScope): fc.Arbitrary<ProcessFault> | undefined {
  const upTo = (max: number) => fc.integer({ min: 1, max })
  const atRequests = apis.flatMap((api) => [{ after: api }, { before: api }])
  const atOnce = upTo(count).map((process) => ({ process }))
  const atRequest = () =>
    fc.tuple(fc.constantFrom(...atRequests), upTo(2)).map(([at, nth]) => (nth === 1 ? at : { ...at, nth }))
  const moments: fc.Arbitrary<SignalMoment> =
    apis.length === 0 ? atOnce : fc.oneof({ arbitrary: atRequest(), weight: 4 }, { arbitrary: atOnce, weight: 1 })
  const forMs = upTo(LASTING_MS)
  const ofKinds: Readonly<Record<ProcessFaultKind, fc.Arbitrary<ProcessFault>>> = {
    'process-kill': moments.map((moment) => ({ fault: 'process-kill', ...moment })),
    'clean-restart': moments.map((moment) => ({ fault: 'clean-restart', ...moment })),
    pause: fc.tuple(moments, forMs).map(([moment, ms]) => ({ fault: 'pause', ...moment, forMs: ms })),
    'second-instance': forMs.map((ms) => ({ fault: 'second-instance', forMs: ms })),
    'broker-cut': fc
      .tuple(atOnce, upTo(brokers), forMs)
      .map(([target, broker, ms]) => ({ fault: 'broker-cut', ...target, broker, forMs: ms })),
    'reset-connections': atOnce.map((target) => ({ fault: 'reset-connections', ...target })),
  }
  const weighted = processKinds
    .filter((kind) => kinds.includes(kind))
    .map((kind) => ({ arbitrary: ofKinds[kind], weight: kind === 'process-kill' ? 5 : 1 }))
  return weighted.length === 0 ? undefined : fc.oneof(...weighted)
}
