/** The plan of the cluster on which a user's property runs. It has no operations and no faults, because the commands bring those. */

import type { TopicOptions } from '../cluster/topics/create-topics.ts'
import { parsePlan } from '../sim/parse/parse.ts'
import { PLAN_VERSION, type Plan } from '../sim/plan/plan.ts'
import { BROKERS_MAX } from '../sim/swarm/nodes.ts'
import { type FieldKinds, fieldProblem, textsProblem } from '../world/field-problem.ts'
import type { AnyProperty } from './extension.ts'

type Options = NonNullable<AnyProperty['cluster']>

const fields: FieldKinds<Options> = { brokers: 'a number', settings: 'an object', topics: 'a list or an object' }
const topicFields: FieldKinds<TopicOptions> = {
  partitions: 'a number',
  replicationFactor: 'a number',
  configs: 'an object',
}

export const BROKERS_DEFAULT = 3

/** Failures are noticed within seconds, so that a case needs few events. */
const QUICK = {
  'broker.heartbeat.interval.ms': '500',
  'broker.session.timeout.ms': '2000',
  'replica.lag.time.max.ms': '2000',
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '100',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.session.timeout.ms': '100',
  'group.consumer.session.timeout.ms': '3000',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

/** Returns the plan with the seed 0, or the first problem of the options. */
export function propertyPlan(options: Options): { readonly plan: Plan } | { readonly problem: string } {
  const wrongField = fieldProblem(options, 'cluster', fields) ?? textsProblem(options.settings ?? {}, 'the settings')
  if (wrongField !== undefined) return { problem: wrongField }
  const { brokers = BROKERS_DEFAULT, settings = {}, topics: given = [] } = options
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > BROKERS_MAX)
    return { problem: `brokers must be a whole number from 1 to ${BROKERS_MAX}, not ${brokers}` }
  const topics: readonly [string, TopicOptions][] = Array.isArray(given)
    ? given.map((name) => [name, {}])
    : Object.entries(given)
  const problem = topics.map(([name, topic]) => topicProblem(name, topic, brokers)).find((each) => each !== undefined)
  if (problem !== undefined) return { problem }
  return parsePlan({
    version: PLAN_VERSION,
    // The commands may lose more than the durability contract covers.
    profile: 'beyond-the-promise',
    seed: 0,
    mutant: null,
    extension: { file: 'a property', isAlone: true },
    nodes: Array.from({ length: brokers + 1 }, (_, index) => ({
      id: index + 1,
      roles: [index < brokers ? 'broker' : 'controller'],
    })),
    settings: { ...QUICK, ...replicationSettings(Math.min(brokers, 3)), ...settings },
    network: {},
    disk: {},
    clock: {},
    workload: 'messaging',
    topics: topics.map(([name, { partitions = 1, replicationFactor = Math.min(brokers, 3), configs = {} }]) => ({
      name,
      partitions,
      replicas: replicationFactor,
      settings: configs,
    })),
    operations: [],
    faults: [],
  })
}

function topicProblem(name: string, topic: TopicOptions, brokers: number): string | undefined {
  const problem = fieldProblem(topic, `the topic ${name}`, topicFields)
  if (problem !== undefined || (topic.replicationFactor ?? 1) <= brokers) return problem
  return `replicationFactor of the topic ${name} must be at most the number of brokers, ${brokers}`
}

function replicationSettings(replicas: number): Readonly<Record<string, string>> {
  return {
    'default.replication.factor': String(replicas),
    'offsets.topic.replication.factor': String(replicas),
    'transaction.state.log.replication.factor': String(replicas),
    'transaction.state.log.min.isr': String(Math.min(replicas, 2)),
  }
}
