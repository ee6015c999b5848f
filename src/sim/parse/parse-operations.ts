/** Checks of a plan's topics, and of the operations of its workload. */

import { topicSettingProblem } from '../../broker/config/topic-settings.ts'
import { topicNameProblem } from '../../broker/controller/topic-name.ts'
import { COMPRESSIONS } from '../../protocol/record-batch.ts'
import { inspectedApis } from '../../workloads/inspector/inspector.ts'
import type { PlannedTopic } from '../../workloads/workload.ts'
import {
  type Check,
  integer,
  listOf,
  MILLISECONDS,
  must,
  object,
  oneOf,
  optional,
  refined,
} from '../../world/checks.ts'
import { first, wrong } from '../../world/problem.ts'
import { re2Patterns } from '../../world/re2-patterns.ts'
import { itemId, milliseconds, orNull, settingsShape, text } from '../checks/checks.ts'
import { planLimits } from '../checks/limits.ts'
import { NODE_ID_MAX } from '../plan/topology.ts'

const name = must("a topic's name: 1 to 249 of a-z, A-Z, 0-9, '.', '_' and '-'", isTopicName)
const topic = object({
  name,
  partitions: integer(1, planLimits.partitions),
  replicas: optional(integer(1, NODE_ID_MAX)),
  settings: settingsShape,
})

/** The topics of a plan or of a service. */
export const topicsShape = refined(listOf(topic, planLimits.topics), (given, path) => {
  const planned = given as readonly PlannedTopic[]
  const names = planned.map((each) => each.name)
  return first(planned, ({ settings }, index) => {
    const at = [...path, index]
    if (names.indexOf(names[index]!) !== index) return wrong(names[index], [...at, 'name'], 'unique among the topics')
    return first(Object.entries(settings), ([setting, value]) => {
      const refused = topicSettingProblem(setting, value)
      return refused === undefined ? undefined : { at: [...at, 'settings', setting], problem: refused }
    })
  })
})

/** The name of a client, a group or a machine. */
export const nonEmptyName = refined(text, (value, at) => (value === '' ? wrong(value, at, 'a name') : undefined))

const timeout = integer(1, planLimits.timeMs, MILLISECONDS)

const pattern = refined(text, (value, at) => {
  const compiled = re2Patterns.compile(value)
  return typeof compiled === 'string' ? wrong(value, at, `a valid RE2 pattern (${compiled})`) : undefined
})

const memberFields = object({
  group: nonEmptyName,
  commits: oneOf('before', 'after'),
  protocol: optional(oneOf('consumer')),
  assignor: oneOf('cooperative-sticky', 'range', 'uniform'),
  pattern: optional(pattern),
  isolation: optional(oneOf('read_committed')),
  instance: optional(nonEmptyName),
  sessionMs: timeout,
  pollMs: timeout,
  workMs: optional(milliseconds),
})

/** Each group protocol has its own assignors. */
const member = refined(memberFields, ({ protocol, assignor }, at) => {
  const [own, foreign] = protocol === undefined ? ['cooperative-sticky', 'uniform'] : ['uniform', 'cooperative-sticky']
  const expected = `range or ${own} with the ${protocol ?? 'classic'} protocol`
  return assignor === foreign ? wrong(assignor, [...at, 'assignor'], expected) : undefined
})

const transaction = object({
  transactionalId: nonEmptyName,
  protocol: optional(oneOf('old')),
  timeoutMs: timeout,
  pauseMs: milliseconds,
  end: oneOf('commit', 'abort', 'abandon'),
})

/** Like the settings of a topic, but null is allowed. The cluster decides whether it accepts the names and values. */
const settingChanges: Check = { ...settingsShape, additionalProperties: optional(orNull(text)) }

/** A list of operations of these kinds. */
export function operationsOf(allowed: readonly string[]): Check {
  const operation = object({
    id: itemId,
    atMs: milliseconds,
    actor: nonEmptyName,
    kind: oneOf(...allowed),
    topic: must("a topic's name, or empty", (value) => value === '' || isTopicName(value)),
    partition: integer(0, planLimits.partitions - 1),
    count: integer(0, planLimits.count),
    compression: optional(oneOf(...COMPRESSIONS)),
    member: optional(member),
    transaction: optional(transaction),
    settings: optional(settingChanges),
    request: optional(object({ api: oneOf(...inspectedApis), variant: integer(0, 2 ** 31 - 1) })),
    step: optional(text),
  })
  return listOf(operation, planLimits.operations)
}

function isTopicName(value: unknown): boolean {
  return typeof value === 'string' && topicNameProblem(value) === undefined
}
