/**
 * The inspector's tasks of administration. Its single requests are random, so few of them succeed. Each task is a short sequence of
 * valid changes, with the requests that show their effects.
 */

import type { Inspect } from '../inspection.ts'
import { administerAcls } from './acls.ts'
import { moveLeader, unregisterController } from './cluster.ts'
import { administerGroups } from './groups.ts'
import { configureWorkload, replaceTopic } from './topics.ts'
import { abortTransaction } from './transactions.ts'
import { administerCredentials, administerQuotas } from './users.ts'

export const administration = {
  'administer-topic': replaceTopic,
  'administer-settings': configureWorkload,
  'administer-leader': moveLeader,
  'administer-controller': unregisterController,
  'administer-groups': administerGroups,
  'administer-transaction': abortTransaction,
  'administer-acls': administerAcls,
  'administer-quotas': administerQuotas,
  'administer-credentials': administerCredentials,
} satisfies Record<string, Inspect>
