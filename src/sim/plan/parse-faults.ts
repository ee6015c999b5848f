/**
 * Checks of a plan's faults: each has a trigger and a strike with the fields of its kind, and names nodes, events and disk
 * operations that there are.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { diskOperations } from '../devices/sim-disk/disk-judge.ts'
import type { Check, Json, JsonPath, Problem } from './checks.ts'
import {
  first,
  integer,
  isObject,
  listOf,
  milliseconds,
  must,
  object,
  oneOf,
  optional,
  pathText,
  text,
  wrong,
} from './checks.ts'
import type { ClientStrikeKind, Fault, Strike, StrikeKind, Trigger } from './plan.ts'

/** Every field of `Kind`, so that none is forgotten here. */
type ChecksOf<Kind> = { readonly [Field in Exclude<keyof Kind, 'kind' | 'on'>]-?: Check }

/** Every event of a broker; its type keeps it complete. */
const events: Readonly<Record<BrokerEvent['type'], true>> = {
  BrokerStarting: true,
  BrokerReady: true,
  BrokerStopping: true,
  LogsClosing: true,
  BrokerStopped: true,
  LogLoaded: true,
  BatchAppended: true,
  LogFlushed: true,
  SegmentRolled: true,
  SegmentDeleted: true,
  CleaningBegun: true,
  SegmentsCleaned: true,
  LogCleaned: true,
  LogStartMoved: true,
  LogTruncated: true,
  LogBegunAnew: true,
  HighWatermarkMoved: true,
  ReplicaRoleChanged: true,
  IsrChangeAsked: true,
  MetadataCommitted: true,
  ImageApplied: true,
  QuorumRoleChanged: true,
  VotePersisted: true,
  VoteAnswered: true,
  ControllerElected: true,
  ControllerResigned: true,
  SnapshotWritten: true,
  SnapshotLoaded: true,
  ControllerRegistered: true,
  BrokerRegistered: true,
  BrokerFencingChanged: true,
  TopicPublished: true,
  RequestStarted: true,
  RequestAnswered: true,
  DiskFilled: true,
  DiskHasRoom: true,
  DiskFailed: true,
}

const count = integer(0)
const nth = integer(1)
const change = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER, 'a whole number of milliseconds')
const eventType = oneOf(...Object.keys(events))
const diskOperation = oneOf(...Object.keys(diskOperations))
/** That it is a node of the plan is looked at for all fields together. */
const nodeSet = listOf(count)
const target = must("a node's number, leader or same", (value) => {
  return value === 'leader' || value === 'same' || Number.isSafeInteger(value)
})

const when = optional(oneOf('before', 'during', 'after'))
const direction = oneOf('requests', 'responses')

const strikes: { readonly [Kind in StrikeKind]: ChecksOf<Extract<Strike, { kind: Kind }>> } = {
  'process-kill': { downMs: milliseconds, when },
  'power-loss': { downMs: milliseconds, when },
  'clean-restart': { downMs: milliseconds },
  pause: { forMs: milliseconds },
  'reset-connections': {},
  stall: { direction, forMs: milliseconds },
  partition: { direction: oneOf('requests', 'responses', 'both'), forMs: milliseconds },
  'refuse-connections': { forMs: milliseconds },
  'slow-disk': { byMs: milliseconds, forMs: milliseconds },
  'full-disk': { leftBytes: count, forMs: milliseconds },
  'disk-error': {},
  'torn-append': {},
  'stalled-append': { forMs: milliseconds },
  'slow-operation': { byMs: milliseconds },
  'late-message': { byMs: milliseconds },
  'clock-jump': { byMs: change },
  'failed-apply': { to: oneOf('controller', 'image'), of: optional(text) },
  rot: { path: text, at: count },
  'wiped-disk': { downMs: milliseconds },
  'network-split': { a: nodeSet, b: nodeSet, direction: optional(oneOf('both', 'aToB')), forMs: milliseconds },
  deaf: { forMs: milliseconds },
  mute: { forMs: milliseconds },
  'held-messages': { a: nodeSet, b: nodeSet, forMs: milliseconds },
  'power-outage': { nodes: nodeSet, downMs: milliseconds },
  'lost-disk': {},
  'replaced-disk': { downMs: milliseconds },
  reassignment: { topic: text, partition: count, nodes: optional(nodeSet) },
  'preferred-election': {},
  'cluster-cut': { forMs: milliseconds },
}

const message = { api: count, nth, node: optional(target) }

const triggers: { readonly [On in Trigger['on']]: ChecksOf<Trigger & { on: On }> } = {
  time: { atMs: milliseconds },
  event: {
    type: eventType,
    nth,
    partition: optional(text),
    api: optional(count),
    client: optional(text),
    node: optional(target),
  },
  disk: { operation: diskOperation, nth, path: optional(text), node: optional(target) },
  request: message,
  response: message,
}

/** What can befall the machine of a client. */
const ofClients: readonly ClientStrikeKind[] = ['pause', 'partition', 'stall', 'reset-connections']

const fault: Check = object({
  id: count,
  after: optional(count),
  trigger: oneKindOf('on', triggers),
  node: optional(target),
  client: optional(text),
  strike: oneKindOf('kind', strikes),
})

/** What is wrong with the faults of a plan that has these nodes; undefined where nothing is. */
export function faultsProblem(faults: unknown, nodes: readonly number[], hasServices: boolean): Problem | undefined {
  const ids = new Set<number>()
  return (
    listOf(fault)(faults, ['faults']) ??
    first(faults as readonly Fault[], (each, index) => {
      const at = ['faults', index]
      if (ids.has(each.id)) return wrong(each.id, [...at, 'id'], 'a number that no other fault has')
      ids.add(each.id)
      return clientProblem(each, at, hasServices) ?? strangerProblem(each, at, nodes)
    })
  )
}

function clientProblem({ client, node, strike }: Fault, at: JsonPath, hasServices: boolean): Problem | undefined {
  if (client === undefined) return undefined
  const place = [...at, 'client']
  if (node !== undefined) return { at: place, problem: `${pathText(place)} and node cannot both be struck` }
  if (hasServices && strike.kind === 'process-kill') return undefined
  if (ofClients.some((kind) => kind === strike.kind)) return undefined
  return { at: place, problem: `${pathText(place)} can be struck by ${ofClients.join(', ')}, not by ${strike.kind}` }
}

/** The first node that a fault names and the plan does not have. */
function strangerProblem(
  { node, trigger, strike }: Fault,
  at: JsonPath,
  nodes: readonly number[],
): Problem | undefined {
  const fields = strike as unknown as Json
  const named: readonly (readonly [unknown, JsonPath])[] = [
    [node, [...at, 'node']],
    ['node' in trigger ? trigger.node : undefined, [...at, 'trigger', 'node']],
    ...['nodes', 'a', 'b'].flatMap((field) => {
      const set = Array.isArray(fields[field]) ? (fields[field] as readonly unknown[]) : []
      return set.map((one, index) => [one, [...at, 'strike', field, index]] as const)
    }),
  ]
  return first(named, ([one, place]) => {
    const isThere = typeof one !== 'number' || nodes.includes(one)
    return isThere ? undefined : wrong(one, place, `a node of the plan (${nodes.join(', ')})`)
  })
}

/** An object whose field `by` says which other fields it has. */
function oneKindOf(by: string, kinds: Readonly<Record<string, Readonly<Record<string, Check>>>>): Check {
  const known = oneOf(...Object.keys(kinds))
  const checks = new Map(Object.entries(kinds).map(([kind, fields]) => [kind, object(fields)]))
  return (value, at) => {
    if (!isObject(value)) return wrong(value, at, 'an object')
    return known(value[by], [...at, by]) ?? checks.get(value[by] as string)!(value, at)
  }
}
