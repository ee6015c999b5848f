/** Validates the operations of a plan against its workload and its topics. */

import { isForJanitor, janitorKinds } from '../../workloads/cleanup/janitor.ts'
import { REQUEST_KIND } from '../../workloads/inspector/inspector.ts'
import { isOfReader, READER_KIND, readerProblem } from '../../workloads/readers/readers.ts'
import type { Workload } from '../../workloads/workload.ts'
import { integer, problemOf } from '../../world/checks.ts'
import { similar } from '../../world/nearest-name.ts'
import { first, type JsonPath, type Problem, wrong } from '../../world/problem.ts'
import type { Plan } from '../plan/plan.ts'

/** Topics that workloads create during a run. Shrinking may have removed the operation that creates one. */
const createdOnTheWay = /^(campaign-\d+-kind-\d+|orders-late-\d+-\d+)$/

/** Returns the first problem of operations that have the right shape. */
export function workloadOperationsProblem(
  workload: Workload,
  { topics, operations: planned }: Pick<Plan, 'topics' | 'operations'>,
  path: JsonPath,
): Problem | undefined {
  const { operationProblem, usesAnyTopic = false } = workload
  const ids = new Set<number>()
  const partitions = new Map(topics.map((each) => [each.name, each.partitions]))
  const created = new Set(planned.flatMap((each) => (each.kind === 'create-topic' ? [each.topic] : [])))
  return first(planned, (operation, index) => {
    const { id, topic: used, partition } = operation
    const at = [...path, 'operations', index]
    if (ids.has(id)) return wrong(id, [...at, 'id'], 'unique among the operations')
    ids.add(id)
    const isRequest = operation.kind === REQUEST_KIND
    if (isRequest !== (operation.request !== undefined)) {
      return wrong(
        operation.request,
        [...at, 'request'],
        `an object if the kind is ${REQUEST_KIND}, and otherwise absent`,
      )
    }
    const isReader = isOfReader(operation)
    if (!isReader && operation.step !== undefined)
      return wrong(operation.step, [...at, 'step'], `absent, because the kind is not ${READER_KIND}`)
    const firstKind = planned.find(({ actor }) => actor === operation.actor)!.kind
    const mixed = [REQUEST_KIND, READER_KIND].find((kind) => (operation.kind === kind) !== (firstKind === kind))
    if (mixed !== undefined)
      return wrong(operation.actor, [...at, 'actor'], `an actor with only operations of the kind ${mixed}, or none`)
    if (isRequest) return undefined
    const isOfJanitor = isForJanitor(workload, operation)
    if (isOfJanitor !== isForJanitor(workload, planned.find(({ actor }) => actor === operation.actor)!)) {
      const expected = `an actor with only operations of the kinds ${janitorKinds.join(' and ')}, or none`
      return wrong(operation.actor, [...at, 'actor'], expected)
    }
    if (isOfJanitor && used === '') return wrong(used, [...at, 'topic'], 'a topic of the plan')
    const invalid = isOfJanitor
      ? undefined
      : isReader
        ? readerProblem(operation, planned)
        : operationProblem?.(operation)
    if (invalid !== undefined) return wrong(operation[invalid.field], [...at, invalid.field], invalid.expected)
    if (usesAnyTopic || isReader || used === '') return undefined
    const count = partitions.get(used)
    if (count !== undefined)
      return problemOf(integer(0, count - 1, `a partition of ${used}`), partition, [...at, 'partition'])
    if (created.has(used) || createdOnTheWay.test(used)) return undefined
    const names = [...partitions.keys()]
    return wrong(
      used,
      [...at, 'topic'],
      `a topic of the plan (${names.join(', ') || 'it has none'})`,
      similar(used, names),
    )
  })
}
