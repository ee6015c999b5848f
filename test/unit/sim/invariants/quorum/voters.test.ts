import { expect, test } from 'vitest'
import { nodeHost } from '../../../../../src/campaign/node-host.ts'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { METADATA_PARTITION } from '../../../../../src/protocol/constants.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { encodeQuorumControlBatch } from '../../../../../src/protocol/quorum-control-records.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { describedReplicas } from '../../../../../src/sim/invariants/quorum/described-replicas.ts'
import { voterCalls } from '../../../../../src/sim/invariants/quorum/voter-calls.ts'
import { voterChangesComplete } from '../../../../../src/sim/invariants/quorum/voter-progress.ts'
import { voterViews } from '../../../../../src/sim/invariants/quorum/voter-views.ts'
import type { Plan } from '../../../../../src/sim/plan/plan.ts'
import { simulate } from '../../../../../src/sim/run/simulate.ts'
import { ClusterScript, describeCases, uuid } from '../cluster-script.ts'

const create = (invariant: ConstructorParameters<typeof ClusterScript>[0]) => new ClusterScript(invariant)

const removal = (code: number) => (cluster: ClusterScript) =>
  cluster.ask(apis.removeRaftVoter, { clusterId: null, voterId: 2, voterDirectoryId: uuid('2') })({ errorCode: code })

describeCases(voterCalls, create, [
  ['a static quorum refuses a removal', removal(errorCode.UNSUPPORTED_VERSION), null],
  ['a static quorum accepts a removal', removal(errorCode.NONE), 'must get UNSUPPORTED_VERSION'],
  ['the leader claims not to lead', removal(errorCode.NOT_LEADER_OR_FOLLOWER), 'it is the active controller'],
  ['the leader waits for nothing', removal(errorCode.REQUEST_TIMED_OUT), 'nothing delays the change'],
])

const adopting = (ids: readonly number[]) => (cluster: ClusterScript) =>
  cluster.trace(2, { type: 'VotersAdopted', ids, members: [] })

describeCases(voterViews, create, [
  ['a node counts all voters', adopting([1, 2, 3]), null],
  ['a node takes itself for the only voter', adopting([2]), 'counts the voters 2, but its log has 1, 2, 3'],
])

const describing = (endOfSilentVoter: number) => (cluster: ClusterScript) => {
  const { endOffset } = cluster.model.metadata
  const never = { replicaDirectoryId: ZERO_UUID, lastFetchTimestamp: -1, lastCaughtUpTimestamp: -1 }
  const currentVoters = [endOffset, -1, endOfSilentVoter].map((logEndOffset, at) => ({
    ...never,
    replicaId: at + 1,
    logEndOffset,
  }))
  const partition = {
    errorCode: 0,
    leaderId: 1,
    leaderEpoch: 1,
    highWatermark: endOffset,
    currentVoters,
    observers: [],
  }
  const nodes = [1, 2, 3].map((nodeId) => ({ nodeId, listeners: [{ port: 9093 }] }))
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  cluster.trace(1, { type: 'QuorumHighWatermarkMoved', highWatermark: endOffset })
  cluster.ask(apis.describeQuorum, { topics })({ topics: [{ partitions: [partition] }], nodes })
}

describeCases(describedReplicas, create, [
  ['a voter that has not fetched has no log end', describing(-1), null],
  ['a voter that has not fetched has a log end', describing(3), 'for replica 3, the log end 3; expected -1'],
])

test.each([
  [true, []],
  [false, [expect.stringContaining('resigns before its removal')]],
])('a leader that has removed itself resigns at once; a stall has delayed its term: %s', (isStalled, violations) => {
  const initialVoters = new Map([1, 2].map((id) => [id, uuid(`${id}`)]))
  const cluster = new ObservedCluster({ invariants: [voterChangesComplete], nodes: [1, 2], initialVoters })
  const voter = { voterId: 2, voterDirectoryId: uuid('2'), endpoints: [{ name: 'C', host: 'node-2', port: 9093 }] }
  const voters = [{ ...voter, kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 } }]
  cluster.model.apply({ type: 'ProcessReady', node: 1 })
  cluster.appendBatch(1, METADATA_PARTITION, encodeQuorumControlBatch([{ type: 'KRAFT_VOTERS', voters }], 0, crc32c))
  cluster.nowUs = 10_000_000
  if (isStalled) cluster.clock.apply({ node: 1, resource: 'disk', isStall: true, untilUs: cluster.nowUs })
  for (const role of ['leader', 'resigned'] as const)
    cluster.trace(1, { type: 'QuorumRoleChanged', role, epoch: 1, leaderId: 1 })
  expect(cluster.violations).toEqual(violations)
})

const idle: Omit<Plan, 'nodes' | 'faults'> = {
  version: 2,
  profile: 'default',
  seed: 1,
  mutant: null,
  settings: {},
  network: {},
  disk: {},
  clock: {},
  workload: 'topic-administration',
  topics: [],
  operations: [],
  finalRestarts: [],
  eventsMax: 300,
}

test('a static quorum is upgraded, is described, and removes its leader', async () => {
  const appended = { on: 'event', type: 'VotersAdopted', nth: 1, node: 'leader' } as const
  const plan: Plan = {
    ...idle,
    nodes: [1, 2].map((id) => ({ id, roles: ['controller'] })),
    upgradesQuorum: true,
    faults: [
      { id: 1, node: 'leader', trigger: { on: 'time', atMs: 300 }, strike: { kind: 'voter-removal' } },
      { id: 2, trigger: appended, strike: { kind: 'invalid-requests', requests: ['quorum-description'] } },
    ],
  }
  const { violations, coverage } = await simulate(plan, nodeHost())
  expect(violations).toEqual([])
  expect(coverage.get('ControllerElected')).toBe(2)
  expect(coverage.get(`checked ${describedReplicas.name}`)).toBe(1)
})

test('a sole voter may restart before it has persisted that it leads', async () => {
  const kill = { kind: 'process-kill', downMs: 1 } as const
  const plan: Plan = {
    ...idle,
    nodes: [1, 2].map((id) => ({ id, roles: ['controller'] })),
    initialVoters: 1,
    faults: [
      { id: 1, node: 1, trigger: { on: 'time', atMs: 10 }, strike: kill },
      { id: 2, after: 1, trigger: { on: 'event', type: 'QuorumRoleChanged', nth: 2, node: 1 }, strike: kill },
    ],
  }
  const { violations, struck } = await simulate(plan, nodeHost())
  expect([violations, struck.get('process-kill')]).toEqual([[], 2])
})

test.each([
  [null, []],
  ['raft-overlapping-voter-changes', [expect.stringContaining('its voter set is not committed')]],
])('an unknown voter is removed before the last change is committed, with the mutant %s', async (mutant, messages) => {
  const appended = { on: 'event', type: 'VotersAdopted', nth: 1, node: 'leader' } as const
  const plan: Plan = {
    ...idle,
    mutant,
    nodes: [1, 2].map((id) => ({ id, roles: ['controller'] })),
    initialVoters: 1,
    faults: [
      { id: 1, node: 2, trigger: { on: 'time', atMs: 1000 }, strike: { kind: 'voter-addition' } },
      {
        id: 2,
        after: 1,
        trigger: appended,
        strike: { kind: 'invalid-requests', requests: ['removal-of-other-directory'] },
      },
    ],
  }
  const { violations } = await simulate(plan, nodeHost())
  expect(violations.map(({ message }) => message)).toEqual(messages)
})
