import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { noNeedlessFailover } from '../../../../../src/sim/invariants/quorum/failovers.ts'
import { newVotersAreAsked } from '../../../../../src/sim/invariants/quorum/voter-progress.ts'
import { ClusterScript, describeCases } from '../cluster-script.ts'

/** Node 1 has led for a long time. Node 3 is only a broker. */
function calm(): ObservedCluster {
  const cluster = new ObservedCluster({ invariants: [noNeedlessFailover], nodes: [1, 2, 3], observers: [3] })
  for (const node of [1, 2, 3]) cluster.model.apply({ type: 'ProcessReady', node })
  cluster.trace(1, { type: 'QuorumRoleChanged', role: 'leader', epoch: 1, leaderId: 1 })
  cluster.pass(20_000)
  return cluster
}

test.each([
  ['a controller that is down excuses a leader that resigns', 2, 0],
  ['a broker that is down does not', 3, 1],
])('%s', (_, node, violations) => {
  const cluster = calm()
  cluster.model.apply({ type: 'ProcessEnded', node, how: 'process-kill' })
  cluster.trace(1, { type: 'QuorumRoleChanged', role: 'resigned', epoch: 1, leaderId: 1 })
  expect(cluster.violations).toHaveLength(violations)
})

test.each<[string, (cluster: ObservedCluster) => void, boolean]>([
  ['while its disk is full', ({ clock }) => clock.apply({ node: 1, resource: 'space', untilUs: 60_000_000 }), true],
  ['not for long without a fault', () => undefined, false],
  [
    'not after its process has ended',
    ({ model }) => model.apply({ type: 'ProcessEnded', node: 1, how: 'clean' }),
    false,
  ],
])('a leader that persists its next role is excused %s', (_, happen, isExcused) => {
  const cluster = calm()
  cluster.trace(1, { type: 'StateEntered', state: 'persisting-vote' })
  cluster.pass(1)
  happen(cluster)
  cluster.pass(5000)
  expect(cluster.model.quorum.isChangingRole(1)).toBe(isExcused)
})

const ignoringRestarted = (moreMs: number) => (cluster: ClusterScript) => {
  cluster.trace(2, { type: 'BrokerStarting', clean: true })
  cluster.ask(apis.addRaftVoter, { voterId: 2, listeners: [{ port: 9093 }] })
  cluster.pass(cluster.model.node(1).reconnectionUs / 1000 + moreMs)
}

describeCases(newVotersAreAsked, (invariant) => new ClusterScript(invariant), [
  ['the connection to a voter that has restarted may hang', ignoringRestarted(0), null],
  ['it does not hang for longer than its timeouts', ignoringRestarted(2000), 'neither refuses the new voter 2'],
])
