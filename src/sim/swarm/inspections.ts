/** Draws the operations of the inspector (`workloads/inspector`), which calls the APIs that workloads do not need. */

import { administration } from '../../workloads/inspector/administration/table.ts'
import { clientCalls } from '../../workloads/inspector/clients/table.ts'
import {
  CONFIGURE_NODE,
  inspectedApis,
  REQUEST_KIND,
  SCRATCH_AUTOMATIC,
  SCRATCH_IDLE,
  SCRATCH_LEDGER,
  SCRATCH_LOG,
  SCRATCH_TWINS,
} from '../../workloads/inspector/inspector.ts'
import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import { nodesIn } from '../plan/topology.ts'
import { type Draft, membersOf, replicationFactorOf, transactionsOf } from './draft.ts'
import { drawRefusedCalls } from './refused-calls.ts'

/** The APIs whose responses depend on the most state. The others have the weight 1. */
const weights: Readonly<Record<string, number>> = {
  ListOffsets: 6,
  Fetch: 5,
  CreateTopics: 6,
  IncrementalAlterConfigs: 5,
  CreatePartitions: 3,
  Produce: 3,
  EndTxn: 5,
  AlterConfigs: 2,
  DeleteTopics: 2,
  DescribeConfigs: 2,
  DescribeProducers: 2,
  OffsetForLeaderEpoch: 5,
}

const EARLY_TASKS = 4
const EARLY_MS = 500
const IDLE_VISITS_MAX = 20

/** The operations, numbered after those of the draft. */
export function drawInspections(choose: Chooser, draft: Draft): readonly PlannedOperation[] {
  const { operations, workload, lastMs } = draft
  if (operations.length === 0 || !draft.features?.administration) return []
  // If a workload writes no records, brokers may be lost together with the only replica of a partition.
  const excluded = [
    CONFIGURE_NODE,
    SCRATCH_AUTOMATIC,
    SCRATCH_LOG,
    SCRATCH_LEDGER,
    SCRATCH_TWINS,
    SCRATCH_IDLE,
    ...Object.keys(clientCalls),
    ...Object.keys(administration),
    ...(workload.writesRecords ? [] : ['Produce', 'EndTxn']),
  ]
  const allowed = inspectedApis.filter((api) => !excluded.includes(api))
  // A single broker handles a request in a few events.
  const isAlone = nodesIn(draft, 'broker').length === 1
  const drawRequest = (each: Chooser, actor: string, api: string) => ({
    actor,
    atMs: each.between('when', 0, lastMs),
    request: { api, variant: each.between('variant', 0, 999_999) },
  })
  // A short run ends before most calls, so half of the cheap plans begin with one call of each API.
  const round = isAlone && choose.oneIn('has-round', 2) ? allowed : []
  const calls = choose.several('count', isAlone ? 50 : 15, isAlone ? 130 : 45, (each, index) => {
    const call = drawRequest(
      each,
      'inspector',
      round[index] ?? each.weighted('api', allowed, (api) => weights[api] ?? 1),
    )
    return index < round.length ? { ...call, atMs: each.between('early', 0, Math.min(2 * EARLY_MS, lastMs)) } : call
  })
  const [logsMin, logsMax] = !workload.writesRecords ? [0, 0] : isAlone ? [2, 4] : [0, 1]
  const logs = choose.several('logs', logsMin, logsMax, (each) => drawRequest(each, 'log-inspector', SCRATCH_LOG))
  const twins = choose.several('twins', Math.min(logsMin, 1), Math.min(logsMax, 1), (each) =>
    drawRequest(each, 'log-inspector', SCRATCH_TWINS),
  )
  const [ledgersMin, ledgersMax] = transactionsOf(draft).length === 0 ? [0, 0] : [logsMin >> 1, Math.min(logsMax, 2)]
  // One takes many requests, so the first starts before most faults can interrupt it.
  const ledgers = choose.several('ledgers', ledgersMin, ledgersMax, (each, index) => ({
    ...drawRequest(each, 'ledger-inspector', SCRATCH_LEDGER),
    ...(index === 0 && { atMs: 0 }),
  }))
  const clients = clientCallsFor(draft).flatMap((api) =>
    choose.several(api, 0, 1, (each) => drawRequest(each, 'client-inspector', api)),
  )
  const tasks = tasksFor(choose, draft).map((api, index) => {
    const each = choose.within(api)
    // The first ones are done before a short run ends.
    const atMs = each.between('when', 0, index < EARLY_TASKS ? Math.min(EARLY_MS, lastMs) : lastMs)
    return { ...drawRequest(each, 'admin-inspector', api), atMs }
  })
  const refused = drawRefusedCalls(choose.within('refused'), draft)
  const automatic = choose.several('automatic-topics', 0, isAlone ? 0 : 2, (each, index) => ({
    ...drawRequest(each, 'inspector', SCRATCH_AUTOMATIC),
    ...(index === 0 && { atMs: 0 }),
  }))
  const ofNodes = choose.several('node-settings', 0, 3, (each) => drawRequest(each, 'inspector', CONFIGURE_NODE))
  const firstId = Math.max(...operations.map(({ id }) => id)) + 1
  const common = { kind: REQUEST_KIND, topic: '', partition: 0, count: 1 }
  return [
    ...calls,
    ...logs,
    ...twins,
    ...ledgers,
    ...clients,
    ...tasks,
    ...refused,
    ...automatic,
    ...ofNodes,
    ...idleVisits(choose.within('idle'), draft),
  ]
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, actor, request }, index) => ({ id: firstId + index, atMs, actor, ...common, request }))
}

/** Replicated plans have a partition that changes only at these visits. */
function idleVisits(choose: Chooser, draft: Draft) {
  if (!draft.workload.writesRecords || replicationFactorOf(draft) < 2) return []
  const stepMs = choose.pick('step', [600, 1000, 1500])
  const count = Math.min(IDLE_VISITS_MAX, Math.ceil(draft.lastMs / stepMs))
  return choose.several('visits', count, count, (each, index) => ({
    actor: 'idle-inspector',
    atMs: index * stepMs,
    request: { api: SCRATCH_IDLE, variant: each.between('variant', 0, 999_999) },
  }))
}

/** The tasks of administration that the plan's cluster can do. Few plans have an authorizer, so its task comes first. */
function tasksFor(choose: Chooser, draft: Draft): readonly string[] {
  const { features, settings, workload } = draft
  const isPossible: Readonly<Record<keyof typeof administration, boolean>> = {
    'administer-topic': true,
    'administer-settings': true,
    'administer-leader': nodesIn(draft, 'broker').length > 1,
    'administer-controller': true,
    'administer-groups': workload.writesRecords && 'offsets.topic.num.partitions' in settings,
    'administer-transaction': workload.writesRecords && transactionsOf(draft).length > 0,
    'administer-acls': features?.security === 'acls',
    'administer-quotas': true,
    'administer-credentials': true,
  }
  const possible = Object.entries(isPossible).flatMap(([task, isIn]) => (isIn ? task : []))
  const rank = (task: string) => Number(task !== 'administer-acls')
  return choose.shuffled('tasks', possible).toSorted((a, b) => rank(a) - rank(b))
}

/** Groups and transactions need the short timeouts and small internal topics that only the plans of such workloads have. */
function clientCallsFor(draft: Draft): readonly (keyof typeof clientCalls)[] {
  if (!draft.workload.writesRecords && draft.nodes.length > 1) return []
  if (membersOf(draft).some(({ isReader }) => !isReader)) return ['scratch-group']
  return [transactionsOf(draft).length > 0 ? 'scratch-transactions' : 'scratch-records']
}
