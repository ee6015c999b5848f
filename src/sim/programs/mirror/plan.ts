/**
 * The mirror's part of a plan. The first cluster is `east`, the second `west`. A group reads `invoices` in the east, fails over
 * to its copy in the west, and fails back. If a second mirror runs the other way, the west has a topic of its own too.
 */

import { COMPRESSIONS } from '../../../protocol/record-batch.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import { type Checks, integer, oneOf as isOneOf, optional } from '../../../world/checks.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { PlannedService } from '../../plan/plan.ts'
import type { ClusterIndex } from '../program.ts'

export const ALIASES = ['east', 'west'] as const
/** The topic that each cluster's own producers write. */
export const TOPICS = ['invoices', 'refunds'] as const
export const GROUP = 'billing'

/**
 * - `send`: records to the topic of the user's cluster. `intrude`: another producer's records to the copy in the west.
 * - `send-varied`: the same with null and empty fields, unusual headers and old timestamps. `transact`: a transaction in the east.
 * - `process`: the group reads and commits at the user's cluster, which is a failover if it last used the other one.
 * - `grow`: the east's topic gets partitions up to this one. `configure`: it gets another setting.
 */
export const operationKinds = ['send', 'send-varied', 'transact', 'intrude', 'process', 'grow', 'configure']

const interval = integer(10, 5000)
export const settingChecks: Checks = {
  policy: isOneOf('default', 'identity'),
  offsetLagMax: integer(0),
  batchBytes: integer(1),
  deliveryTimeoutMs: integer(100, 120_000),
  heartbeatIntervalMs: integer(0, 5000),
  refreshIntervalMs: interval,
  checkpointIntervalMs: interval,
  saveIntervalMs: interval,
  compression: optional(isOneOf(...COMPRESSIONS)),
}

/** A machine's name starts with the alias of its cluster. A mirror runs at its target. */
export function homeOf(machine: string): ClusterIndex {
  return machine.startsWith(ALIASES[1]) ? 1 : 0
}

const LAST_MS = 5000

/** The kinds that a plan uses in place of `send`. */
const SEND_MIXES = [['send'], ['send', 'send-varied'], ['send-varied', 'transact']]

const TOPIC_SETTINGS: readonly Readonly<Record<string, string>>[] = [
  {},
  {},
  { 'message.timestamp.type': 'LogAppendTime' },
  { 'compression.type': 'lz4' },
  { 'segment.ms': '300', 'index.interval.bytes': '1' },
]

export function generateMirror(draw: PlanDraw): Omit<PlannedService, 'kind'> {
  const partitions = 1 + draw('partitions', 0, 2)
  const isTwoWay = draw('two-way', 0, 3) === 0
  const failoverMs = Math.max(draw('failover', 0, LAST_MS), draw('failover', 1, LAST_MS))
  const failbackMs = failoverMs + draw('failback', 0, LAST_MS)
  const rare = ['intrude', 'grow', 'configure'].filter((_, ordinal) => draw('rare', ordinal, 2) === 0)
  const intrusions = oneOf(draw, 'intrusions', [[], ['intrude'], ['intrude']])
  const kinds = ['send', 'send', 'send', 'send', 'process', 'process', 'process', ...rare, ...intrusions]
  const sends = oneOf(draw, 'send-mix', SEND_MIXES)
  const compression = oneOf(draw, 'user-codec', COMPRESSIONS)
  const operations = Array.from({ length: 25 + draw('size', 0, 20) }, (_, id): PlannedOperation => {
    const kind = oneOf(draw, 'kind', kinds, id)
    const atMs = draw('time', id, LAST_MS)
    const isInWest =
      kind === 'intrude' ||
      (kind === 'process' && atMs >= failoverMs && atMs < failbackMs) ||
      (kind === 'send' && isTwoWay && draw('side', id, 4) === 0)
    const actor = `${ALIASES[isInWest ? 1 : 0]}-${kind === 'process' ? 'reader' : 'writer'}`
    const partition = kind === 'grow' ? partitions : draw('partition', id, partitions + (rare.includes('grow') ? 1 : 0))
    // The group usually keeps up, so it is ahead of a mirror that falls behind.
    const count = 1 + draw('count', id, kind === 'process' ? 24 : 8)
    const variant = kind === 'send' && !isInWest ? oneOf(draw, 'send', sends, id) : kind
    // A transaction would only be aborted if its partition did not exist yet.
    const target = variant === 'transact' ? partition % partitions : partition
    return { id, atMs, actor, kind: variant, topic: '', partition: target, count, compression }
  })
  return {
    nodes: isTwoWay ? ['west-mirror', 'east-mirror'] : ['west-mirror'],
    settings: {
      policy: oneOf(draw, 'policy', ['default', 'default', 'identity']),
      offsetLagMax: oneOf(draw, 'lag', [0, 3, 100]),
      batchBytes: oneOf(draw, 'batch', [1, 300, 16_384]),
      deliveryTimeoutMs: oneOf(draw, 'delivery', [500, 2000, 30_000]),
      heartbeatIntervalMs: oneOf(draw, 'heartbeat', [0, 0, 2000]),
      refreshIntervalMs: oneOf(draw, 'refresh', [1000, 3000]),
      checkpointIntervalMs: oneOf(draw, 'checkpoint', [300, 1000]),
      saveIntervalMs: oneOf(draw, 'save', [100, 1000, 5000, 5000]),
      compression: oneOf(draw, 'codec', COMPRESSIONS),
    },
    topics: [{ name: TOPICS[0], partitions, settings: oneOf(draw, 'topic', TOPIC_SETTINGS) }],
    operations: operations.sort((a, b) => a.atMs - b.atMs),
  }
}
