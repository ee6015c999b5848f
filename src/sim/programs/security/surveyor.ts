/**
 * One survey: a user with a few fixed ACLs asks what it may do. Each response has the decisions on many permissions, so a survey
 * tests the authorizer's rules in few events. It checks nothing itself, and changes nothing.
 */

import { outcomeOf } from '../../../protocol/response-outcome.ts'
import { BROKER_PORT } from '../../devices/ports.ts'
import type { Plan } from '../../plan/plan.ts'
import { credentialsOf, SURVEYED_NAMES, type SurveyStep, surveyorOf } from '../../plan/security.ts'
import { hostNameOf } from '../../plan/topology.ts'
import type { Machine } from '../program.ts'
import { probes } from './probes.ts'
import { RawConnection } from './raw-connection.ts'
import { absentTarget } from './tenant.ts'

/** The last version of Metadata that has the operations on the cluster. */
const WITH_CLUSTER_OPERATIONS = 10
const questions = [
  'Metadata',
  'DescribeTopicPartitions',
  'InitProducerIdIdempotent',
  'DescribeConfigsOfGroup',
  'MetadataOfAll',
]

export async function survey(machine: Machine, plan: Plan, step: SurveyStep): Promise<void> {
  const user = surveyorOf(step)
  const [short, long] = SURVEYED_NAMES
  // One name is shorter than every pattern, and one has a character that a shell would expand.
  const target = { ...absentTarget(machine, long), others: [short.slice(0, -1), short, `${long}$`] }
  await RawConnection.use(machine, { host: hostNameOf(plan, step.broker), port: BROKER_PORT }, async (connection) => {
    if (!(await connection.logIn(credentialsOf(user, 'OAUTHBEARER')))) return
    for (const name of questions) {
      const { request, versions } = probes[name]!
      const version = name === 'Metadata' ? WITH_CLUSTER_OPERATIONS : versions.max
      const asked = name === 'DescribeConfigsOfGroup' ? { ...target, others: [] } : target
      const response = await connection.request(request(asked, version))
      machine.log(`sends ${name} v${version} as ${user}: ${outcomeOf(response)}`)
      if (response === undefined) return
    }
  })
}
