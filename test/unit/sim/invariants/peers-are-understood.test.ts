import { expect, test } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { peersAreUnderstood } from '../../../../src/sim/invariants/responses/refusals.ts'
import { CLIENT, ObservedCluster } from '../../../support/sim/observed-cluster.ts'

function violationsOf(client: number, code: number): readonly string[] {
  const cluster = new ObservedCluster({ invariants: [peersAreUnderstood], nodes: [1, 2] })
  const respond = cluster.request(1, apis.endQuorumEpoch, { topics: [] }, { client })
  respond({ errorCode: errorCode.NONE, topics: [{ partitions: [{ errorCode: code }] }] })
  return cluster.violations
}

test('a node must not refuse a voter as foreign', () => {
  expect(violationsOf(2, errorCode.INCONSISTENT_VOTER_SET)).toEqual([
    'S24 peers are understood: node 1 refuses the EndQuorumEpoch of node 2 with INCONSISTENT_VOTER_SET',
  ])
})

test('a node may refuse a stale request of a voter, and any request of a client', () => {
  expect(violationsOf(2, errorCode.FENCED_LEADER_EPOCH)).toEqual([])
  expect(violationsOf(CLIENT, errorCode.INCONSISTENT_VOTER_SET)).toEqual([])
})
