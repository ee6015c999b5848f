import { apis } from '../../../../../src/protocol/apis.ts'
import { METADATA_TOPIC_ID } from '../../../../../src/protocol/uuid.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { failedAppliesAreFatal } from '../../../../../src/sim/invariants/metadata/images.ts'
import { leaderCompleteness } from '../../../../../src/sim/invariants/quorum/commits.ts'
import { votes } from '../../../../../src/sim/invariants/quorum/elections.ts'
import { isolatedLeadersResign } from '../../../../../src/sim/invariants/quorum/failovers.ts'
import { ClusterScript, describeCases } from '../cluster-script.ts'

const create = (invariant: AnyInvariant) => new ClusterScript(invariant)

/** Node 3 responds to a pre-vote of node 2, which then votes for itself in epoch 2. */
function stand(cluster: ClusterScript, epoch: number, isGranted: boolean): void {
  cluster.trace(3, { type: 'VoteAnswered', epoch, candidateId: 2, isPreVote: true, isGranted })
  cluster.trace(2, { type: 'VotePersisted', epoch: 2, votedFor: 2 })
}

describeCases(votes, create, [
  ['a majority of pre-votes allows an election', (it) => stand(it, 1, true), null],
  [
    'a denied pre-vote does not allow an election',
    (it) => stand(it, 1, false),
    'only 1 of 3 voters have granted it a pre-vote',
  ],
  [
    'a pre-vote of an earlier epoch does not allow an election',
    (it) => stand(it, 0, true),
    'node 2 starts an election in epoch 2',
  ],
])

/** For ten seconds, only this replica fetches from the leader. */
function fetchedBy(cluster: ClusterScript, replicaId: number): void {
  const body = {
    replicaId: -1,
    replicaState: { replicaId },
    topics: [{ topicId: METADATA_TOPIC_ID, partitions: [{ partition: 0 }] }],
  }
  for (let correlationId = 0; correlationId < 10; correlationId++) {
    const request = { version: 17, body }
    cluster.trace(1, { type: 'RequestStarted', api: apis.fetch.key, clientId: null, correlationId, request })
    cluster.pass(1000)
  }
}

describeCases(isolatedLeadersResign, create, [
  ['one of two followers keeps a leader', (it) => fetchedBy(it, 2), null],
  [
    'an observer does not keep a leader',
    (it) => fetchedBy(it, 7),
    'still leads the quorum, although no majority has fetched',
  ],
])

/** Node 2 is elected in epoch 2, these nodes flush its first record, and it raises its high watermark. */
function commitWith(cluster: ClusterScript, nodes: readonly number[]): void {
  const at = cluster.model.metadata.endOffset
  cluster.role(2, 'leader', 2)
  for (const node of nodes) {
    cluster.append(node, { at, epoch: 2 })
    cluster.flush(node, at + 1)
  }
  cluster.trace(2, { type: 'QuorumHighWatermarkMoved', highWatermark: nodes.length > 1 ? at + 1 : at })
}

describeCases(leaderCompleteness, create, [
  ['a new leader commits when a majority has a record of its epoch', (it) => commitWith(it, [2, 3]), null],
  [
    'it does not commit before, even what its predecessor has committed',
    (it) => commitWith(it, [2]),
    'only 1 of 3 voters have flushed a record of its own epoch 2',
  ],
])

function failToApply(cluster: ClusterScript, stops: boolean): void {
  cluster.model.apply({ type: 'ApplyFailed', node: 2, to: 'controller', recordType: 'TopicRecord' })
  if (stops) cluster.model.apply({ type: 'ProcessEnded', node: 2, how: 'process-kill' })
  cluster.pass(1000)
}

describeCases(failedAppliesAreFatal, create, [
  ['a node stops', (it) => failToApply(it, true), null],
  ['a node does not keep running', (it) => failToApply(it, false), 'failed to apply a TopicRecord to its controller'],
])
