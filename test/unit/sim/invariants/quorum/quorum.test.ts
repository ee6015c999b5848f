import { describe, expect, test } from 'vitest'
import { METADATA } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { METADATA_TOPIC_ID as id } from '../../../../../src/protocol/uuid.ts'
import { convergenceProblem } from '../../../../../src/sim/invariants/metadata/images.ts'
import { highestEpoch, leaderProblem } from '../../../../../src/sim/invariants/quorum/failovers.ts'
import { QuorumScript } from '../quorum-script.ts'

const both = [1, 2] as const

/** Node 1 leads epoch 1; all have offset 0, and nodes 1 and 2 have it flushed. */
function established(): QuorumScript {
  const cluster = new QuorumScript()
  cluster.role(1, 'leader', 1)
  cluster.replicate(both, { at: 0, epoch: 1 })
  cluster.append(3, { at: 0, epoch: 1 })
  expect(cluster.found).toEqual([])
  return cluster
}

describe('S1: committed metadata', () => {
  /** What of it S1 finds; where a node without the record could be elected S3 finds that too. */
  const found = ({ found: all }: QuorumScript) => all.filter((message) => message.startsWith('S1'))

  test('is flushed by a majority, whether or not the leader is among them', () => {
    const cluster = established()
    cluster.append(1, { at: 1, epoch: 1 })
    for (const node of [2, 3]) {
      cluster.append(node, { at: 1, epoch: 1 })
      cluster.flush(node, 2)
    }
    cluster.commit(1, 2)
    expect(cluster.found).toEqual([])
  })

  test.each<[string, (cluster: QuorumScript) => void]>([
    ['was appended by a majority and flushed by one', (cluster) => cluster.append(2, { at: 1, epoch: 1 })],
    ['was flushed by the leader alone', () => undefined],
    ['is a different record on the second node', (cluster) => cluster.append(2, { at: 1, epoch: 2 })],
  ])('is a violation if it %s', (_what, prepare) => {
    const cluster = established()
    cluster.append(1, { at: 1, epoch: 1 })
    cluster.flush(1, 2)
    prepare(cluster)
    cluster.commit(1, 2)
    expect(found(cluster)).toEqual([
      expect.stringMatching(
        /^S1: node 1 reports metadata offsets 1 to 1 of epoch 1 as committed, but only 1 of 3 voters have flushed them \(1\)/,
      ),
    ])
  })

  test('is a violation if a truncation removes the flushed copy', () => {
    const cluster = established()
    for (const node of both) {
      cluster.append(node, { at: 1, epoch: 1 })
      cluster.flush(node, 2)
    }
    cluster.truncate(2, 1)
    cluster.commit(1, 2)
    expect(found(cluster)).toEqual([
      expect.stringMatching(
        /^S1: node 1 reports metadata offsets 1 to 1 of epoch 1 as committed, but only 1 of 3 voters have flushed them \(1\)/,
      ),
    ])
  })
})

describe('S2: logs match', () => {
  test('if a follower catches up, loses its unflushed end and gets it again', () => {
    const cluster = established()
    cluster.replicate([1, 2, 3], { at: 1, epoch: 1 })
    cluster.commit(2, 2)
    cluster.truncate(3, 1)
    cluster.append(3, { at: 1, epoch: 1 })
    cluster.commit(3, 2)
    expect(cluster.found).toEqual([])
  })

  test('not if one epoch has two records at an offset, committed or not', () => {
    const cluster = established()
    cluster.append(1, { at: 1, epoch: 1 })
    cluster.append(2, { at: 1, epoch: 1, records: [{ type: 'TopicRecord', version: 0, name: 'a', topicId: id }] })
    expect(cluster.found).toEqual([expect.stringMatching(/^S2: nodes 1 and 2 have different records of epoch 1/)])
  })

  test('not if the records before a matching record differ', () => {
    const cluster = established()
    cluster.append(1, { at: 1, epoch: 1 })
    cluster.append(1, { at: 2, epoch: 3 })
    cluster.append(2, { at: 1, epoch: 2 })
    cluster.append(2, { at: 2, epoch: 3 })
    expect(cluster.found).toEqual([expect.stringMatching(/^S2: nodes 1 and 2 have different records before/)])
  })

  test('if a node restarts its log after a snapshot, and its earlier records were never committed', () => {
    const cluster = established()
    cluster.append(3, { at: 1, epoch: 1 })
    cluster.append(3, { at: 2, epoch: 1 })
    cluster.replicate(both, { at: 1, epoch: 2 })
    cluster.replicate(both, { at: 2, epoch: 2 })
    cluster.begin(3, 2)
    cluster.append(3, { at: 2, epoch: 2 })
    cluster.commit(3, 3)
    expect(cluster.found).toEqual([])
  })

  test('not if a node restarts its log below what it had reported as committed', () => {
    const cluster = established()
    cluster.replicate(both, { at: 1, epoch: 1 })
    cluster.begin(1, 1)
    expect(cluster.found).toEqual([
      expect.stringMatching(
        /^S2: node 1 truncated its metadata log to 1, although it had reported offsets below 2 as committed/,
      ),
    ])
  })

  test('not if a node truncates records that a loaded snapshot covers', () => {
    const cluster = established()
    cluster.replicate(both, { at: 1, epoch: 1 })
    cluster.trace(3, { type: 'SnapshotLoaded', endOffset: 2, epoch: 1 })
    cluster.truncate(3, 1)
    expect(cluster.found).toEqual([
      expect.stringMatching(
        /^S2: node 3 truncated its metadata log to 1, although it had reported offsets below 2 as committed/,
      ),
    ])
  })

  test('not if a node commits another record than was committed', () => {
    const cluster = established()
    cluster.replicate(both, { at: 1, epoch: 1 })
    cluster.append(3, { at: 1, epoch: 2 })
    cluster.commit(3, 2)
    expect(cluster.found).toEqual([
      expect.stringMatching(
        /^S2: node 3 reports metadata offset 1 of epoch 2 as committed, but a different record, of epoch 1, was committed there/,
      ),
    ])
  })

  test('not if a node truncates what it had reported as committed', () => {
    const cluster = established()
    cluster.replicate(both, { at: 1, epoch: 1 })
    cluster.truncate(1, 1)
    expect(cluster.found).toEqual([
      expect.stringMatching(
        /^S2: node 1 truncated its metadata log to 1, although it had reported offsets below 2 as committed/,
      ),
    ])
  })
})

describe('S6: elections are safe', () => {
  const vote = (cluster: QuorumScript, node: number, epoch: number, candidateId: number) => {
    cluster.trace(node, { type: 'VotePersisted', epoch, votedFor: candidateId })
    cluster.trace(node, { type: 'VoteAnswered', epoch, candidateId, isPreVote: false, isGranted: true })
  }

  test('if each epoch has one leader, and each voter one vote in it, which it may repeat', () => {
    const cluster = established()
    vote(cluster, 2, 2, 3)
    vote(cluster, 2, 2, 3)
    cluster.trace(2, { type: 'VoteAnswered', epoch: 2, candidateId: 1, isPreVote: true, isGranted: true })
    cluster.trace(2, { type: 'VoteAnswered', epoch: 2, candidateId: 1, isPreVote: false, isGranted: false })
    cluster.role(3, 'leader', 2)
    cluster.trace(3, { type: 'ControllerElected', epoch: 2 })
    cluster.role(2, 'follower', 2, 3)
    expect(cluster.found).toEqual([])
  })

  test('not if two nodes lead one epoch', () => {
    const cluster = established()
    cluster.role(2, 'leader', 1)
    expect(cluster.found[0]).toBe('S6: nodes 1 and 2 are both the leader of epoch 1')
  })

  test('not if a leader comes back in its old epoch', () => {
    const cluster = established()
    cluster.restart(1)
    cluster.role(1, 'leader', 1)
    expect(cluster.found).toEqual(['S6: node 1 is the leader of epoch 1 again after a restart'])
  })

  test('not if two nodes follow different leaders of one epoch', () => {
    const cluster = established()
    cluster.role(2, 'follower', 2, 1)
    cluster.role(3, 'follower', 2, 2)
    expect(cluster.found).toEqual([
      expect.stringMatching(/^S6: node 3 treats node 2 as the leader of epoch 2, but for node 2 it was node 1/),
    ])
  })

  test('not if a voter gives two votes in one epoch, with a restart in between', () => {
    const cluster = established()
    vote(cluster, 2, 5, 1)
    cluster.restart(2)
    vote(cluster, 2, 5, 3)
    expect(cluster.found).toContain('S6: node 2 voted for node 1 and for node 3 in epoch 5')
  })

  test('not if a vote is given that is not persisted', () => {
    const cluster = established()
    cluster.trace(2, { type: 'VoteAnswered', epoch: 2, candidateId: 3, isPreVote: false, isGranted: true })
    expect(cluster.found).toEqual([
      expect.stringMatching(/^S6: node 2 voted for node 3 in epoch 2 without persisting the vote/),
    ])
  })

  test('not if two controllers are active in one epoch', () => {
    const cluster = established()
    cluster.trace(1, { type: 'ControllerElected', epoch: 1 })
    cluster.trace(3, { type: 'ControllerElected', epoch: 1 })
    expect(cluster.found).toEqual(['S6: nodes 1 and 3 are both the active controller of epoch 1'])
  })
})

describe('S8: epochs never fall', () => {
  test('except for an epoch that was not persisted before a restart', () => {
    const cluster = established()
    cluster.role(2, 'unattached', 4)
    cluster.restart(2)
    cluster.role(2, 'unattached', 3)
    cluster.trace(2, { type: 'VotePersisted', epoch: 3, votedFor: 1 })
    cluster.trace(2, { type: 'VotePersisted', epoch: 3, votedFor: 1 })
    expect(cluster.found).toEqual([])
  })

  test.each<[string, (cluster: QuorumScript) => void]>([
    ['within an incarnation', (cluster) => cluster.role(2, 'unattached', 6)],
    [
      'below the persisted epoch',
      (cluster) => {
        cluster.restart(2)
        cluster.role(2, 'unattached', 5)
      },
    ],
    ['in the persisted state', (cluster) => cluster.trace(2, { type: 'VotePersisted', epoch: 6, votedFor: -1 })],
    ['and a vote never changes', (cluster) => cluster.trace(2, { type: 'VotePersisted', epoch: 7, votedFor: 3 })],
  ])('%s', (_where, fall) => {
    const cluster = established()
    cluster.role(2, 'unattached', 7)
    cluster.trace(2, { type: 'VotePersisted', epoch: 7, votedFor: 1 })
    fall(cluster)
    expect(cluster.found).toEqual([expect.stringMatching(/^S8: node 2/)])
  })
})

describe('S22: snapshots', () => {
  const started = (startOffset: number) => ({ type: 'LogStartMoved', partition: METADATA, startOffset }) as const

  test('cover the records before the log start, and are named after the last committed one', () => {
    const cluster = established()
    cluster.storeSnapshot(1, 1)
    cluster.trace(1, { type: 'SnapshotWritten', endOffset: 1, epoch: 1 })
    cluster.trace(1, started(1))
    cluster.role(3, 'follower', 1, 1)
    cluster.trace(3, { type: 'SnapshotLoaded', endOffset: 1, epoch: 1 })
    expect(cluster.found).toEqual([])
  })

  test.each<[string, (cluster: QuorumScript) => void]>([
    ['node 1 .* no snapshot', (cluster) => cluster.trace(1, started(1))],
    ['node 3 .* no snapshot', (cluster) => cluster.trace(3, { type: 'LogBegunAnew', partition: METADATA, offset: 1 })],
    ['restarts at 7, but metadata is committed up to 1', (cluster) => cluster.begin(3, 7)],
    ['its high watermark is 1', (cluster) => cluster.trace(1, { type: 'SnapshotWritten', endOffset: 2, epoch: 1 })],
    ['has epoch 1', (cluster) => cluster.trace(1, { type: 'SnapshotWritten', endOffset: 1, epoch: 3 })],
    ['while it leads', (cluster) => cluster.trace(1, { type: 'SnapshotLoaded', endOffset: 1, epoch: 1 })],
  ])('are a violation: %s', (message, misbehave) => {
    const cluster = established()
    misbehave(cluster)
    expect(cluster.found).toEqual([expect.stringMatching(new RegExp(`^S22: .*${message}`))])
  })
})

describe('a healed core', () => {
  test('L3: has a leader once one leads and all others follow it', () => {
    const cluster = new QuorumScript()
    expect(leaderProblem(cluster.model, [1, 2])).toBe('none of the nodes 1, 2 leads the quorum')
    cluster.role(1, 'leader', 4)
    cluster.role(2, 'follower', 3, 1)
    expect(leaderProblem(cluster.model, [1, 2])).toBe('node 1 leads in epoch 4, but nodes 2 do not follow it')
    cluster.role(2, 'observer', 4, 1)
    expect([leaderProblem(cluster.model, [1, 2]), highestEpoch(cluster.model, [1, 2])]).toEqual([undefined, 4])
    cluster.role(2, 'leader', 5)
    expect(leaderProblem(cluster.model, [1, 2])).toBe('nodes 1 and 2 both act as the leader')
    const observed = (outside: readonly number[], fromEpoch: number) =>
      cluster.model.apply({ type: 'QuorumObserved', core: [1], outside, fromEpoch, forUs: 1_000_000 })
    observed([3], 3)
    observed([3, 2], 4)
    observed([3], 2)
    expect(cluster.found).toEqual([
      'L3: node 2 still acts as the leader, although it lost contact with the majority long ago',
      'L3: the epoch rose from 2 by 2 in 1 s although all faults are healed',
    ])
    cluster.restart(2)
    cluster.restart(1)
    expect(leaderProblem(cluster.model, [1, 2])).toBe('none of the nodes 1, 2 leads the quorum')
  })

  test('L4: has converged once all know what is committed and its brokers are unfenced', () => {
    const cluster = established()
    const problem = (core = [2]) => convergenceProblem(cluster.model, { core, endOffset: 1 })
    expect(problem()).toBe('node 2 has the metadata high watermark 0, but metadata is committed up to 1')
    cluster.commit(2, 1)
    expect(problem()).toBe('node 2 has the metadata high watermark 1, but its image ends at 0')
    for (const node of both) cluster.trace(node, { type: 'ImageApplied', endOffset: 1, hash: 'a' })
    expect(problem()).toBe('broker 2 is not registered')
    const registered = { brokerId: 2, incarnationId: id, brokerEpoch: 1, endPoints: [], features: [], rack: null }
    cluster.replicate(both, { at: 1, epoch: 1, records: [{ type: 'RegisterBrokerRecord', version: 3, ...registered }] })
    expect(problem()).toBe('broker 2 is fenced')
    const unfenced = { brokerId: 2, brokerEpoch: 1, fenced: -1 }
    const change = { type: 'BrokerRegistrationChangeRecord', version: 2, ...unfenced } as const
    cluster.replicate(both, { at: 2, epoch: 1, records: [change] })
    expect(problem()).toBe('controller 2 is not registered')
    const controller = { controllerId: 2, incarnationId: id, zkMigrationReady: false, endPoints: [], features: [] }
    cluster.replicate(both, {
      at: 3,
      epoch: 1,
      records: [{ type: 'RegisterControllerRecord', version: 0, ...controller }],
    })
    expect(problem()).toBeUndefined()
    cluster.model.apply({ type: 'ConvergenceDue', core: [], endOffset: 1 })
    expect(cluster.found).toEqual(['L4: broker 2 is unreachable but not fenced'])
  })
})
