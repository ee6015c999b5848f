import { property as adminRequests } from '../../../src/properties/controller/admin-requests.property.ts'
import { property as controllerLimits } from '../../../src/properties/controller/controller-limits.property.ts'
import { property as partitionLeaders } from '../../../src/properties/controller/partition-leaders.property.ts'
import { testProperty, testRound } from './in-vitest.ts'

testProperty(partitionLeaders, [
  'kip-966-the-last-replica-standing',
  'jepsen-2013-any-replica-may-lead',
  'kafka-16952-registered-anew-with-every-request',
  'kafka-7235-a-request-of-an-earlier-life',
  'kafka-15586-an-unclean-stop-taken-for-clean',
  'kip-497-a-change-of-an-older-state',
  'kip-497-refusal-overtakes-its-request',
  'kip-903-in-sync-by-an-earlier-life',
  'redpanda-2023-nobody-noticed-the-restart',
  'kip-966-shrunk-with-an-old-minimum',
])
testProperty(adminRequests, [
  'kip-546-quota-outlives-its-removal',
  'kip-290-deletion-takes-covering-acls',
  'kip-546-validation-changes-quotas',
  'kip-868-goes-on-in-a-transaction-of-another',
])
testProperty(controllerLimits)

testRound('a broker is not silent while its heartbeat waits for a commit', partitionLeaders, 925_967_712)
