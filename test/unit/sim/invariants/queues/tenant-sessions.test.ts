import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { encodeResponse } from '../../../../../src/protocol/headers.ts'
import { shareErrorsHaveACause } from '../../../../../src/sim/invariants/queues/sessions.ts'

function open(cluster: ObservedCluster, clientId: string, error: keyof typeof errorCode): void {
  const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 1, maxRecords: 1, batchSize: 1, shareAcquireMode: 0 }
  const session = { groupId: 'billers', memberId: clientId, shareSessionEpoch: 0 }
  const request = { version: 1, body: { ...session, ...limits, topics: [], forgottenTopicsData: [] } }
  const told = { api: apis.shareFetch.key, clientId, correlationId: 1, request }
  cluster.trace(1, { type: 'RequestStarted', ...told })
  const empty = { throttleTimeMs: 0, errorMessage: null, acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] }
  const response = encodeResponse(apis.shareFetch, 1, 1, { ...empty, errorCode: errorCode[error] })
  cluster.trace(1, { type: 'RequestAnswered', ...told, response })
}

test.each([
  ['is open', 'NONE', false, 0],
  ['has ended', 'NONE', true, 1],
  ['was denied', 'GROUP_AUTHORIZATION_FAILED', false, 1],
] as const)('a member is refused for the limit on sessions, while that of a tenant %s', (_, error, ends, count) => {
  const settings = { 'group.share.max.share.sessions': '1' }
  const cluster = new ObservedCluster({ invariants: [shareErrorsHaveACause], settings, security: 'quotas' })
  cluster.commitMetadata({ type: 'FeatureLevelRecord', version: 0, name: 'share.version', featureLevel: 1 })
  open(cluster, 'tenant-1', error)
  if (ends) cluster.trace(1, { type: 'ShareSessionEnded', group: 'billers', member: 'tenant-1' })
  open(cluster, 'biller', 'SHARE_SESSION_LIMIT_REACHED')
  expect(cluster.violations).toEqual(Array(count).fill(expect.stringContaining('LIMIT_REACHED instead of NONE')))
})
