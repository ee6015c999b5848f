/** The registry's part of a plan: its instances, their timeouts, its topic, and what users do. */

import type { PlannedOperation } from '../../../workloads/workload.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { PlannedService } from '../../plan/plan.ts'
import { fieldKinds, removableFields, subjects } from './schemas.ts'
import { SCHEMA_TOPIC } from './writers-are-fenced.ts'

/** How often each kind of operation is drawn. */
const operationWeights = { register: 12, 'register-and-delete': 3, 'look-up': 3, list: 2, restart: 1 } as const

/** Each of these uses subjects of its own. One of them takes the place of `register-and-delete`. */
const scratchKinds = ['register-and-delete', 'register-again', 'delete-referenced']

export const operationKinds = [...new Set([...Object.keys(operationWeights), ...scratchKinds])]

const USERS = 4
const SCHEMAS = 24
const EVOLUTION_STEPS = 7

/** Few subjects, so that users contend for them. */
export function generateRegistry(draw: PlanDraw): Omit<PlannedService, 'kind'> {
  const nodes = Array.from({ length: oneOf(draw, 'nodes', [1, 2, 2, 2, 3]) }, (_, index) => `registry-${index + 1}`)
  const used = [0, 1].map((ordinal) => oneOf(draw, 'subjects', subjects, ordinal))
  const kinds = Object.entries(operationWeights).flatMap(([kind, weight]) => Array<string>(weight).fill(kind))
  const operations = Array.from(
    { length: 8 + draw('operations', 0, 25) },
    (_, id): PlannedOperation => ({
      id,
      // On a coarse grid, so that requests coincide.
      atMs: 500 + 250 * draw('time', id, 18),
      actor: `schema-user-${1 + draw('user', id, USERS)}`,
      kind: oneOf(draw, 'kind', kinds, id).replace('register-and-delete', oneOf(draw, 'scratch', scratchKinds, id)),
      topic: oneOf(draw, 'subject', used, id),
      partition: draw('node', id, nodes.length),
      count: draw('schema', id, SCHEMAS),
    }),
  )
  const topicSettings = {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0.01',
    'segment.ms': oneOf(draw, 'segment-ms', ['200', '200', '200', '1000', '60000']),
  }
  return {
    nodes,
    settings: {
      sessionTimeoutMs: oneOf(draw, 'session', [600, 600, 1500]),
      // Safety must not depend on the election. With a group each, all instances believe that they are the writer.
      groups: oneOf(draw, 'groups', ['shared', 'shared', 'separate']),
      userTimeoutMs: oneOf(draw, 'user-timeout', [1500, 5000]),
      changeTimeoutMs: oneOf(draw, 'change', [3000, 10_000]),
    },
    topics: [{ name: SCHEMA_TOPIC, partitions: 1, settings: topicSettings }],
    operations: [...operations, ...evolution(draw, operations.length, nodes.length)].toSorted(
      (a, b) => a.atMs - b.atMs,
    ),
  }
}

/** One more user evolves a subject by removing its field and adding another, which only the transitive levels can refuse. */
function evolution(draw: PlanDraw, firstId: number, nodes: number): readonly PlannedOperation[] {
  const topic = oneOf(
    draw,
    'evolved',
    subjects.filter((name) => name.endsWith('TRANSITIVE')),
  )
  return Array.from({ length: EVOLUTION_STEPS }, (_, step) => ({
    id: firstId + step,
    atMs: 500 + 500 * step,
    actor: 'schema-owner',
    kind: 'register',
    topic,
    partition: draw('owner-node', step, nodes),
    count: SCHEMAS + step * fieldKinds + (step % 2 === 0 ? oneOf(draw, 'field', removableFields, step) : 0),
  }))
}
