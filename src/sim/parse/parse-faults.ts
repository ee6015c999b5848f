/** Checks the faults of a plan: their triggers, their targets, and the fields that the catalogue declares. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { namedStates } from '../../broker/observe/states.ts'
import { checksIn, isKind, kindsIn, refusalIn } from '../../faults/catalogue.ts'
import type { Ranges } from '../../faults/field.ts'
import { apiByKey } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import {
  type Check,
  checkedElsewhere,
  integer,
  isObject,
  type Json,
  listOf,
  must,
  object,
  oneKindOf,
  oneOf,
  optional,
  problemOf,
  refined,
} from '../../world/checks.ts'
import { first, type JsonPath, type Problem, placeOf, wrong } from '../../world/problem.ts'
import { itemId, milliseconds, text } from '../checks/checks.ts'
import { planLimits } from '../checks/limits.ts'
import { diskOperations } from '../devices/sim-disk/disk-faults.ts'
import { logDefects } from '../faults/backup/log-defects.ts'
import { defects } from '../faults/backup/metadata-restorer.ts'
import type { Fault, Trigger } from '../faults/fault.ts'
import { faultKinds, kindOf } from '../faults/kinds/table.ts'
import { stepKinds } from '../faults/step.ts'
import { invalidRequests } from '../faults/stranger/stranger.ts'

/** Every field of `Kind`, so that none is forgotten here. */
type ChecksOf<Kind> = { readonly [Field in Exclude<keyof Kind, 'on'>]-?: Check }

/** Every trace event of a broker. The type keeps the list complete. */
const events: Readonly<Record<BrokerEvent['type'], true>> = {
  BrokerStarting: true,
  BrokerReady: true,
  BrokerStopping: true,
  ComponentsStopping: true,
  LogsClosing: true,
  BrokerStopped: true,
  LogLoaded: true,
  LogDamaged: true,
  BatchAppended: true,
  BatchDecompressed: true,
  BatchValidated: true,
  LogFlushed: true,
  SegmentRolled: true,
  SegmentDeleted: true,
  ProducerExpired: true,
  CleaningBegun: true,
  SegmentsRetiring: true,
  SegmentsCleaned: true,
  LogCleaned: true,
  LogStartMoved: true,
  LogTruncated: true,
  SegmentsCut: true,
  TransactionsRebuilt: true,
  LogBegunAnew: true,
  HighWatermarkMoved: true,
  ReplicaRoleChanged: true,
  IsrChangeAsked: true,
  IsrAdopted: true,
  FollowerFetched: true,
  ReplicaConfigured: true,
  ControllerRequestStarted: true,
  ControllerRequestAnswered: true,
  QuorumHighWatermarkMoved: true,
  VotersAdopted: true,
  VotersCommitted: true,
  VoterCalled: true,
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
  BrokerRegistering: true,
  BrokerRegistered: true,
  BrokerFencingChanged: true,
  SharePartitionLoaded: true,
  SharePartitionUnloaded: true,
  ShareRecordsAcquired: true,
  ShareLocksRenewed: true,
  ShareRecordsSettled: true,
  ShareAcknowledgementEnded: true,
  ShareStartMoved: true,
  ShareSessionEnded: true,
  ShareStateRequestStarted: true,
  ShareStateRequestAnswered: true,
  CoordinatorLoading: true,
  CoordinatorLoaded: true,
  CoordinatorLoadFailed: true,
  CoordinatorResigned: true,
  CoordinatorWrote: true,
  CoordinatorSettled: true,
  OffsetsExpired: true,
  ShareStateDecided: true,
  ShareStatePruned: true,
  OffsetsVerified: true,
  MemberIdIssued: true,
  MemberIdDropped: true,
  MemberJoined: true,
  MemberRemoved: true,
  RebalanceBegun: true,
  GenerationBegun: true,
  GenerationCompleted: true,
  MemberReconciled: true,
  GroupEmptied: true,
  GroupConverted: true,
  TopicPublished: true,
  StateEntered: true,
  RequestStarted: true,
  RequestAnswered: true,
  SessionExpired: true,
  DiskFilled: true,
  DiskHasRoom: true,
  ProblemLogged: true,
  DiskFailed: true,
}

export const brokerEventTypes: readonly string[] = Object.keys(events)

const nth = integer(1)
const api = must(
  'the key of a Kafka API that samsa serves',
  (key) => typeof key === 'number' && apiByKey(key) !== undefined,
)
const eventType = oneOf(...brokerEventTypes)
const state = oneOf(...Object.keys(namedStates))
const diskOperation = oneOf(...Object.keys(diskOperations))
const target = must("a node's number, leader or same", (value) => {
  return value === 'leader' || value === 'same' || Number.isSafeInteger(value)
})

const message = { api, nth, client: optional(text), node: optional(target) }

const triggers: { readonly [On in Trigger['on']]: ChecksOf<Trigger & { on: On }> } = {
  time: { atMs: milliseconds },
  event: {
    type: eventType,
    nth,
    partition: optional(text),
    api: optional(api),
    client: optional(text),
    node: optional(target),
  },
  state: { state, nth, partition: optional(text), node: optional(target) },
  disk: { operation: diskOperation, nth, path: optional(text), afterState: optional(state), node: optional(target) },
  request: message,
  response: message,
  step: {
    step: oneOf(...stepKinds),
    when: oneOf('before', 'after'),
    nth,
    name: optional(text),
    process: optional(text),
  },
}

const ranges: Ranges = {
  duration: { maximum: planLimits.timeMs },
  node: { minimum: 0 },
  error: { enum: Object.keys(errorCode).filter((name) => name !== 'NONE'), expected: 'the name of a Kafka error' },
  defect: { enum: Object.keys(defects) },
  'log-defect': { enum: Object.keys(logDefects) },
  'invalid-request': { enum: Object.keys(invalidRequests) },
}

type SimulatedMode = 'plan' | 'application'

const faultIn = (mode: SimulatedMode): Check =>
  object({
    id: itemId,
    after: optional(itemId),
    waitMs: optional(milliseconds),
    trigger: oneKindOf('on', triggers),
    node: optional(target),
    client: optional(text),
    strike: strikeIn(mode),
  })

/** Returns the first problem in the faults of a plan with these nodes, or undefined. */
export function faultsProblem(
  faults: unknown,
  mode: SimulatedMode,
  nodes: readonly number[],
  hasServices: boolean,
): Problem | undefined {
  const ids = new Set<number>()
  return (
    problemOf(listOf(faultIn(mode), planLimits.faults), faults, ['faults']) ??
    first(faults as readonly Fault[], (each, index) => {
      const at = ['faults', index]
      if (ids.has(each.id)) return wrong(each.id, [...at, 'id'], 'unique among the faults')
      ids.add(each.id)
      return clientProblem(each, at, hasServices) ?? triggerProblem(each, at) ?? unknownNodeProblem(each, at, nodes)
    })
  )
}

function strikeIn(mode: SimulatedMode): Check {
  const check = oneKindOf('kind', Object.fromEntries(kindsIn(mode).map((kind) => [kind, checksIn(mode, kind, ranges)])))
  return refined(checkedElsewhere, (value, at) => {
    const refusal = isObject(value) && isKind(value['kind']) ? refusalIn(mode, value['kind']) : undefined
    if (refusal === undefined) return problemOf(check, value, at)
    return { at: [...at, 'kind'], problem: `${placeOf(at)}: ${refusal}` }
  })
}

function clientProblem({ client, node, strike }: Fault, at: JsonPath, hasServices: boolean): Problem | undefined {
  if (client === undefined) return undefined
  const place = [...at, 'client']
  if (node !== undefined)
    return { at: place, problem: `${placeOf(place)} and node cannot both be given: a fault has one target` }
  const { targets } = kindOf(strike)
  const isAtProcess = targets.includes('process') || (strike.kind === 'outage' && strike.dependency !== undefined)
  if (targets.includes('client') || (isAtProcess && hasServices)) return undefined
  const ofClients = faultKinds.filter((each) => each.targets.includes('client')).map(({ kind }) => kind)
  return {
    at: place,
    problem: `${placeOf(place)} is allowed only with ${ofClients.join(', ')}, not with ${strike.kind}`,
  }
}

/** A kind that only acts on the disk operation, message or effect that triggers it would do nothing with another trigger. */
function triggerProblem({ trigger, strike, client }: Fault, at: JsonPath): Problem | undefined {
  const { inject, onDisk, onCall, onRequest } = kindOf(strike)
  if (strike.kind === 'outage' && strike.dependency !== undefined) {
    if (trigger.on !== 'time') return wrong(trigger.on, [...at, 'trigger', 'on'], 'time for the outage of a dependency')
    return client === undefined ? wrong(client, [...at, 'client'], 'the instance that meets the outage') : undefined
  }
  const ofMessage = onRequest === undefined ? ['request', 'response'] : ['request']
  const needed = onDisk !== undefined ? ['disk'] : onCall !== undefined ? ['step'] : ofMessage
  const precedes = strike.kind === 'held-call' || strike.kind === 'refused-call' || strike.kind === 'outage'
  if (precedes && trigger.on === 'step' && trigger.when !== 'before')
    return wrong(trigger.when, [...at, 'trigger', 'when'], `before for ${strike.kind}`)
  if ((inject !== undefined && onCall === undefined) || needed.includes(trigger.on)) return undefined
  return wrong(trigger.on, [...at, 'trigger', 'on'], `${needed.join(' or ')} for ${strike.kind}`)
}

/** The first node that a fault names and the plan does not have. */
function unknownNodeProblem(
  { node, trigger, strike }: Fault,
  at: JsonPath,
  nodes: readonly number[],
): Problem | undefined {
  const fields = strike as unknown as Json
  const named: readonly (readonly [unknown, JsonPath])[] = [
    [node, [...at, 'node']],
    ['node' in trigger ? trigger.node : undefined, [...at, 'trigger', 'node']],
    ...Object.entries(kindOf(strike).fields).flatMap(([field, { items }]) => {
      const set = items?.role === 'node' ? ((fields[field] ?? []) as readonly unknown[]) : []
      return set.map((one, index) => [one, [...at, 'strike', field, index]] as const)
    }),
  ]
  return first(named, ([one, place]) => {
    const isThere = typeof one !== 'number' || nodes.includes(one)
    return isThere ? undefined : wrong(one, place, `a node of the plan (${nodes.join(', ')})`)
  })
}
