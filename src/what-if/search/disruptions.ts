/** The things that can happen to a broker, a controller, a consumer or a message, each at the moment that matters. */

import { type Api, apis } from '../../protocol/apis.ts'
import type { Fault, Strike, Trigger } from '../../sim/plan/plan.ts'
import { type Burst, PRODUCER } from '../../sim/plan/what-if.ts'
import type { RunEntry } from '../../sim/run/verdict.ts'
import type { IncidentKind } from '../scope.ts'
import type { Setup } from '../setup.ts'
import { type Disruption, type Incident, START_MS, TOPIC } from './plan-of.ts'
import type { RackRole, Role } from './roles.ts'

/** One of the search's own disruptions. */
export interface Named extends Disruption {
  readonly kind: IncidentKind
  /** Its kind, and what tells it from the others of that kind, such as `kill:leader`. */
  readonly id: string
}

/** Disruptions, each with the time for which it lasts unless it is brief. */
export type Lasting = readonly (readonly [disruption: Named, forMs: number])[]

export interface Backlog {
  readonly count: number
  readonly workMs: number
}

/** A process that is back after this time has not been missed by the controller or by its group. */
export const BRIEF_MS = 2000
/** Requests are in flight from this long before a disruption. */
const LEAD_MS = 100
const LAG_MS = 300
const LATE_MS = 60

const at = (atMs: number): Trigger => ({ on: 'time', atMs })
const stream = (atMs: number): readonly Burst[] => [{ kind: 'stream', atMs: atMs - LEAD_MS, count: 16, everyMs: 20 }]

/** A consumer has records left to handle and to commit. */
const inWork = (atMs: number): Burst => ({ kind: 'backlog', atMs: atMs - 2 * LEAD_MS, count: 3, workMs: 3 * LEAD_MS })

/** A disruption whose faults fire at its beginning, while requests are in flight. */
export function ofCluster(
  kind: IncidentKind,
  variant: string,
  words: string,
  faults: (forMs: number) => readonly Omit<Fault, 'id' | 'trigger'>[],
): Named {
  return {
    kind,
    id: `${kind}:${variant}`,
    words,
    faults: (atMs, forMs) => faults(forMs).map((fault) => ({ trigger: at(atMs), ...fault })),
    bursts: stream,
  }
}

const ofNode = (kind: IncidentKind, does: string, strike: (forMs: number) => Strike) => {
  return ({ node, id, name, isCoordinator }: Role): Named => ({
    ...ofCluster(kind, id, `${name} ${does}`, (forMs) => [{ node, strike: strike(forMs) }]),
    ...(isCoordinator && { bursts: (atMs) => [...stream(atMs), inWork(atMs)] }),
  })
}

const isolation = (forMs: number): Strike => ({ kind: 'partition', direction: 'both', forMs })

export const cleanRestart = ofNode('rolling-restart', 'is restarted cleanly', (downMs) => ({
  kind: 'clean-restart',
  downMs,
}))
export const processKill = ofNode('kill', 'is killed', (downMs) => ({ kind: 'process-kill', downMs }))
export const powerLoss = ofNode('power-loss', 'loses its power', (downMs) => ({ kind: 'power-loss', downMs }))
export const pause = ofNode('pause', 'is paused', (forMs) => ({ kind: 'pause', forMs }))
export const networkPartition = ofNode('network-loss', 'loses its network', isolation)
export const cutOff = ofNode('partial-cut', 'is cut off from the other nodes, but not from the clients', (forMs) => ({
  kind: 'cut-off',
  forMs,
}))
export const wipedDisk = ofNode('lost-disk', 'loses its disk', (downMs) => ({ kind: 'wiped-disk', downMs }))

export function rackDown({ id, name, nodes }: RackRole): Named {
  return ofCluster('rack-outage', `${id}:power`, `${name} loses its power`, (downMs) => [
    { strike: { kind: 'power-outage', nodes, downMs } },
  ])
}

export function rackCut({ id, name, nodes }: RackRole): Named {
  return ofCluster('rack-outage', `${id}:network`, `${name} loses its network`, (forMs) =>
    nodes.map((node) => ({ node, strike: isolation(forMs) })),
  )
}

export function brief(disruption: Named): Named {
  const { id, words } = disruption
  return { ...disruption, id: `${id}:brief`, words: `${words} and is back at once`, briefMs: BRIEF_MS }
}

/** The controllers still reach the broker, so it keeps its place and shrinks the ISR. The topic's leader comes first. */
export function cutsFromFollowers({ replicas }: Setup) {
  return (['topic', 'offsets'] as const)
    .filter((log) => replicas[log].length > 1)
    .map((log) => {
      const role = log === 'topic' ? 'leader' : 'coordinator'
      const ends = { a: replicas[log].slice(0, 1), b: replicas[log].slice(1) }
      const cut = ofCluster('partial-cut', `${role}:followers`, `the ${role} cannot reach its followers`, (forMs) => [
        { strike: { kind: 'blocked-port', listener: 'broker', forMs, ...ends } },
      ])
      return { log, cut }
    })
}

/** The next replica becomes the preferred one, and is elected. A single replica moves to another broker. */
export function leaderMove({ replicas: { topic }, simulated }: Setup): Named {
  const nodes = topic.length === 1 ? [2] : [...topic.slice(1), topic[0]!]
  const strikes = Array.from(
    { length: simulated.partitions },
    (_, partition): Strike => ({ kind: 'reassignment', topic: TOPIC, partition, nodes }),
  )
  return {
    kind: 'leader-move',
    id: 'leader-move',
    words: 'the leadership moves to another broker',
    faults: (atMs) => [
      ...strikes.map((strike) => ({ trigger: at(topic.length === 1 ? atMs : atMs - 1000), strike })),
      { trigger: at(atMs), strike: { kind: 'preferred-election' } },
    ],
    bursts: stream,
    briefMs: BRIEF_MS,
  }
}

/** The next request or response of this API is lost with its connection. */
export function lostMessage(variant: string, words: string, on: 'request' | 'response', api: Api, withinMs = 0): Named {
  const client = api === apis.produce ? { client: PRODUCER } : {}
  return {
    kind: 'lost-message',
    id: `lost-message:${variant}`,
    words,
    faults: (waitMs) => [
      { waitMs, trigger: { on, api: api.key, nth: 1, ...client }, strike: { kind: 'lost-message' } },
    ],
    bursts: stream,
    briefMs: BRIEF_MS + withinMs,
  }
}

/** It hits the consumer that works on a backlog, at a step of its work. Default: after a record and before its commit. */
export function ofConsumer(
  kind: IncidentKind,
  variant: string,
  does: string,
  strike: (forMs: number) => Strike,
  backlog: Backlog,
  moment: Pick<Extract<Trigger, { on: 'step' }>, 'step' | 'when' | 'nth'> = { step: 'effect', when: 'after', nth: 1 },
): Named {
  return {
    kind,
    id: `${kind}:${variant}`,
    words: `a consumer ${does}`,
    faults: (waitMs, forMs) => [{ waitMs, trigger: { on: 'step', ...moment }, client: 'asker', strike: strike(forMs) }],
    bursts: (atMs) => [{ kind: 'backlog', atMs, ...backlog }],
  }
}

/**
 * Followers are a little behind the leader, as they are under load: they have one record that is not committed yet, and lack the
 * later ones. The leader's next responses arrive one by one, so that a retry can overtake a request that still waits.
 */
export function worstTiming({ replicas: { topic } }: Setup): NonNullable<Incident['timing']> {
  const [node, ...followers] = topic as [number, ...number[]]
  const lag: Omit<Fault, 'id'> = {
    waitMs: START_MS - LEAD_MS,
    trigger: { on: 'event', type: 'BatchAppended', partition: `${TOPIC}-0`, nth: 1, node: followers[0]! },
    strike: { kind: 'blocked-port', a: [node], b: followers, listener: 'broker', forMs: LAG_MS },
  }
  const late = [1, 2, 3, 4, 5].map(
    (nth): Omit<Fault, 'id'> => ({
      waitMs: START_MS,
      trigger: { on: 'response', api: apis.produce.key, nth, node },
      strike: { kind: 'late-message', byMs: nth * LATE_MS },
    }),
  )
  const behind = followers.length === 0 ? '' : `the followers are up to ${LAG_MS} ms behind, and `
  return {
    words: `${behind}some of the leader's responses take up to ${late.length * LATE_MS} ms`,
    faults: [...(followers.length === 0 ? [] : [lag]), ...late],
  }
}

/** Whether a line of a timeline is one of the faults of `worstTiming`. */
export function isOfTiming({ fault, lastsUs }: RunEntry): boolean {
  return fault === 'late-message' || (fault === 'blocked-port' && lastsUs === LAG_MS * 1000)
}
