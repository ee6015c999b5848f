import { expect, test } from 'vitest'
import { encodeMetaProperties } from '../../../../src/broker/log/directory/meta-properties.ts'
import { CLIENT, ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { peersAreUnderstood } from '../../../../src/sim/invariants/responses/refusals.ts'
import { uuid } from './cluster-script.ts'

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

test.each([
  ['its former directory', 'F', 0],
  ['not for its new one', 'N', 1],
])('a voter with a new disk may refuse a request for %s', (_, named, violations) => {
  const initialVoters = new Map([[1, uuid('F')]])
  const cluster = new ObservedCluster({ invariants: [peersAreUnderstood], nodes: [1, 2], initialVoters })
  cluster.model.apply({ type: 'ProcessEnded', node: 1, how: 'power-loss' })
  cluster.model.apply({ type: 'DiskReplaced', node: 1, isCovered: true })
  cluster.filesOf(1).set('meta.properties', encodeMetaProperties({ clusterId: 'c', nodeId: 1, directoryId: uuid('N') }))
  const topics = [{ partitions: [{ voterDirectoryId: uuid(named) }] }]
  const respond = cluster.request(1, apis.vote, { topics }, { client: 2 })
  respond({ errorCode: errorCode.NONE, topics: [{ partitions: [{ errorCode: errorCode.INVALID_VOTER_KEY }] }] })
  expect(cluster.violations).toHaveLength(violations)
})
