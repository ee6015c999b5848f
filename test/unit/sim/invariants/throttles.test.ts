import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { REPLICA_ID } from '../../../../src/protocol/constants.ts'
import { throttlesHaveACause } from '../../../../src/sim/invariants/security/quotas.ts'

test.each([apis.listOffsets, apis.offsetForLeaderEpoch])(
  'the $name of a node may be throttled only if it asks as a consumer',
  (api) => {
    const violationsOf = (replicaId: number) => {
      const cluster = new ObservedCluster({ invariants: [throttlesHaveACause], nodes: [1, 2], security: 'quotas' })
      const entity = [{ entityType: 'client-id', entityName: null }]
      const quota = { entity, key: 'request_percentage', value: 0.01, remove: false }
      cluster.commitMetadata({ type: 'ClientQuotaRecord', version: 0, ...quota })
      cluster.request(1, api, { replicaId, topics: [] }, { client: 2 })({ throttleTimeMs: 100, topics: [] })
      return cluster.violations
    }
    expect(violationsOf(REPLICA_ID.consumer)).toEqual([])
    expect(violationsOf(2)).toEqual([expect.stringContaining('was throttled, but no quota limits it')])
  },
)
