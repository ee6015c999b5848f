/**
 * A member of a consumer group that subscribes to a pattern, as a user from whom one topic is hidden. It joins and leaves. It is no
 * tenant, because the model must see its group: `L6 patterns are matched` checks the topics that the pattern gets.
 */

import { apis } from '../../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { outcomeOf } from '../../../protocol/response-outcome.ts'
import { BROKER_PORT } from '../../devices/ports.ts'
import { MATCHER } from '../../facts/tenants.ts'
import type { Plan } from '../../plan/plan.ts'
import { credentialsOf, type SecurityStep } from '../../plan/security.ts'
import { hostNameOf } from '../../plan/topology.ts'
import type { Machine } from '../program.ts'
import { RawConnection, rawRequest } from './raw-connection.ts'

/** The first attempt may have to create the topic of the offsets. */
const ATTEMPTS_MAX = 4
const PAUSE_MS = 200
/** The last version of FindCoordinator that has one key. */
const ONE_KEY = 3

export async function matchPattern(machine: Machine, plan: Plan, { atMs, broker }: SecurityStep): Promise<void> {
  const at = <Result>(node: number, use: (connection: RawConnection) => Promise<Result>) =>
    RawConnection.use(machine, { host: hostNameOf(plan, node), port: BROKER_PORT }, async (connection) =>
      (await connection.logIn(credentialsOf(MATCHER, 'OAUTHBEARER'))) ? use(connection) : undefined,
    )
  await machine.sleepUntil(atMs)
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const found = await at(broker, (one) => one.request(rawRequest(apis.findCoordinator, { key: MATCHER }, ONE_KEY)))
    if (found?.errorCode === errorCode.NONE && (await at(found.nodeId, (one) => joinAndLeave(machine, one)))) return
    await machine.sleep(PAUSE_MS)
  }
}

/** Returns whether it has joined. */
async function joinAndLeave(machine: Machine, connection: RawConnection): Promise<boolean> {
  const member = { groupId: MATCHER, memberId: MATCHER }
  const subscription = { subscribedTopicRegex: '[a-z].*', rebalanceTimeoutMs: 1000, topicPartitions: [] }
  const join = { ...member, ...subscription, memberEpoch: MEMBER_EPOCH.join }
  const joined = await connection.request(rawRequest(apis.consumerGroupHeartbeat, join))
  machine.log(`subscribes to ${subscription.subscribedTopicRegex} as ${MATCHER}: ${outcomeOf(joined)}`)
  if (joined?.errorCode !== errorCode.NONE) return false
  await machine.sleep(PAUSE_MS)
  await connection.request(rawRequest(apis.consumerGroupHeartbeat, { ...member, memberEpoch: MEMBER_EPOCH.leave }))
  return true
}
