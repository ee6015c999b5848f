/** Checks the part of a plan that `samsa what-if` writes. */

import { REMEMBERED_BATCHES } from '../../protocol/record-batch.ts'
import {
  anyText,
  checkedElsewhere,
  integer,
  listOf,
  mapOf,
  object,
  oneKindOf,
  oneOf,
  optional,
  trueOrFalse,
} from '../../world/checks.ts'
import { first, type Problem, wrong } from '../../world/problem.ts'
import { milliseconds, text } from '../checks/checks.ts'
import { planLimits } from '../checks/limits.ts'
import type { Plan } from '../plan/plan.ts'
import { NODE_ID_MAX, nodesIn } from '../plan/topology.ts'
import { CONSUMERS, commitStyles, questions, WHAT_IF } from '../plan/what-if.ts'

const INT_MAX = 2 ** 31 - 1
const BURSTS_MAX = 10
const positive = integer(1, INT_MAX)
const long = integer(0, planLimits.whatIfMs)
const burst = { atMs: milliseconds, count: integer(1, planLimits.countTotal) }

export const whatIfShape = object({
  client: optional(oneOf('kafkajs')),
  producer: object({
    acks: oneOf(0, 1, 'all'),
    idempotent: trueOrFalse,
    maxInFlight: positive,
    retries: integer(0, INT_MAX),
    deliveryTimeoutMs: positive,
    transactionTimeoutMs: optional(positive),
    changesId: optional(trueOrFalse),
  }),
  consumer: object({
    commits: oneOf(...commitStyles),
    commitIntervalMs: positive,
    storesEarly: trueOrFalse,
    retries: optional(integer(0, INT_MAX)),
    isFedByAllBrokers: optional(trueOrFalse),
    maxPollRecords: positive,
    maxPollIntervalMs: positive,
    reset: oneOf('earliest', 'latest', 'error'),
    isolationLevel: oneOf('read_uncommitted', 'read_committed'),
    isStatic: trueOrFalse,
    protocol: oneOf('classic', 'consumer'),
    sessionTimeoutMs: positive,
    heartbeatIntervalMs: positive,
    assignors: listOf(oneOf('range', 'roundrobin', 'cooperative-sticky'), 3),
  }),
  placement: mapOf(listOf(integer(1, NODE_ID_MAX), NODE_ID_MAX), text),
  bursts: listOf(
    oneKindOf('kind', {
      backlog: { ...burst, workMs: long, partition: optional(integer(0, CONSUMERS.length - 1)) },
      stream: { ...burst, everyMs: milliseconds },
    }),
    BURSTS_MAX,
  ),
  endMs: long,
  outageFromMs: optional(milliseconds),
  patienceMs: long,
  question: optional(oneOf(...questions)),
  origin: optional(
    object({
      setup: checkedElsewhere,
      id: optional(anyText),
      level: text,
      incident: anyText,
      isProlonged: trueOrFalse,
    }),
  ),
})

/** Returns the first conflict between the parts of a plan that are each valid. */
export function whatIfProblem(plan: Plan): Problem | undefined {
  const { whatIf, workload, topics } = plan
  if (whatIf === undefined)
    return workload === WHAT_IF ? wrong(undefined, ['whatIf'], `an object in the workload ${WHAT_IF}`) : undefined
  if (workload !== WHAT_IF) return wrong(workload, ['workload'], `${WHAT_IF}, because the plan has whatIf`)
  const other = (['services', 'secondCluster', 'security'] as const).find((name) => plan[name] !== undefined)
  if (other !== undefined) return { at: [other], problem: `a plan with whatIf cannot have ${other}` }
  if (topics.length === 0) return wrong(topics, ['topics'], 'a list that begins with the topic of the load')
  const { producer, consumer, placement } = whatIf
  const isIdempotent = producer.idempotent || producer.transactionTimeoutMs !== undefined
  if (isIdempotent && (producer.acks !== 'all' || producer.maxInFlight > REMEMBERED_BATCHES)) {
    const problem = `an idempotent producer needs acks all, and at most ${REMEMBERED_BATCHES} requests in flight`
    return { at: ['whatIf', 'producer'], problem }
  }
  if (consumer.assignors.length === 0 || consumer.heartbeatIntervalMs >= consumer.sessionTimeoutMs)
    return { at: ['whatIf', 'consumer'], problem: 'a consumer needs an assignor, and heartbeats within its session' }
  if (consumer.commits === 'after-batch' && whatIf.client === undefined)
    return { at: ['whatIf', 'consumer'], problem: 'only the client kafkajs commits after a batch' }
  if (whatIf.bursts.some((each) => each.kind === 'backlog' && (each.partition ?? 0) >= topics[0]!.partitions))
    return { at: ['whatIf', 'bursts'], problem: 'a backlog needs a partition that the topic has' }
  const brokers = nodesIn(plan, 'broker')
  return first(topics, ({ name }) => {
    const nodes = Object.hasOwn(placement, name) ? placement[name]! : []
    const isValid = nodes.length > 0 && nodes.every((id, at) => brokers.includes(id) && nodes.indexOf(id) === at)
    return isValid ? undefined : wrong(nodes, ['whatIf', 'placement', name], 'one or more different brokers')
  })
}
