import { expect, test } from 'vitest'
import { configRecord, ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { encodeResponse } from '../../../../../src/protocol/headers.ts'
import { threadCounts } from '../../../../../src/sim/invariants/responses/node-settings.ts'

/** Node 1 starts a request that sets or deletes its number of threads. Returns the function that responds. */
function ask(cluster: ObservedCluster, value: string | null): (error: keyof typeof errorCode) => void {
  const api = apis.incrementalAlterConfigs
  const resource = { resourceType: 4, resourceName: '1' }
  const configs = [{ name: 'num.io.threads', configOperation: value === null ? 1 : 0, value }]
  const request = { version: 1, body: { resources: [{ ...resource, configs }], validateOnly: false } }
  const told = { api: api.key, clientId: null, correlationId: 1, request }
  cluster.trace(1, { type: 'RequestStarted', ...told })
  return (error) => {
    const response = encodeResponse(api, 1, 1, {
      responses: [{ ...resource, errorCode: errorCode[error], errorMessage: null }],
    })
    cluster.trace(1, { type: 'RequestAnswered', ...told, response })
  }
}

test.each([
  [12, undefined, 'leader', 'NONE', 0],
  [12, undefined, 'leader', 'INVALID_REQUEST', 1],
  [12, 4, 'leader', 'NONE', 0],
  [12, 4, 'leader', 'INVALID_REQUEST', 0],
  [12, 4, 'unattached', 'INVALID_REQUEST', 1],
  [20, 16, 'leader', 'NONE', 1],
] as const)(
  'a change from 8 to %i threads, while they become %s and the node %s, gets %s',
  (count, meanwhile, role, error, violations) => {
    const cluster = new ObservedCluster({ invariants: [threadCounts] })
    const respond = ask(cluster, `${count}`)
    cluster.trace(1, { type: 'QuorumRoleChanged', role, epoch: 1, leaderId: role === 'leader' ? 1 : -1 })
    if (meanwhile !== undefined) cluster.commitMetadata(configRecord('num.io.threads', meanwhile))
    respond(error)
    expect(cluster.violations).toHaveLength(violations)
  },
)

test.each([
  [16, 'NONE', 0],
  [16, 'INVALID_REQUEST', 1],
  [32, 'NONE', 1],
  [32, 'INVALID_REQUEST', 0],
] as const)('a deletion that goes from %i to 8 threads gets %s', (count, error, violations) => {
  const cluster = new ObservedCluster({ invariants: [threadCounts] })
  const own = { resourceType: 4, resourceName: '1', name: 'num.io.threads' }
  cluster.commitMetadata({ type: 'ConfigRecord', version: 0, ...own, value: `${count}` })
  ask(cluster, null)(error)
  expect(cluster.violations).toHaveLength(violations)
})
