import { expect, test } from 'vitest'
import { LeaderRole } from '../../../src/broker/replication/leader-role.ts'
import { publicRules, type RuleName } from '../../../src/extension/public-rules.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import { allRules, type Rules } from '../../../src/sim/mutants/rules.ts'
import { read } from '../../support/source-tree.ts'
import { replicated } from '../sim/invariants/replicas/replicas-judge.ts'

interface Row {
  ask(rules: Rules): unknown
  /** What the user's rule gets. */
  readonly gets: readonly [given: object, correct: unknown]
  readonly returns: unknown
  /** What the broker then gets. Default: the same. */
  readonly gives?: unknown
}

const batch = { firstSequence: 3, lastSequence: 4 }
const later = { firstSequence: 5, lastSequence: 5 }
const [shorter, longer] = [5, 9].map((endOffset) => ({ epoch: 2, endOffset })) as [never, never]

/** Node 2 is ahead of what the leader has flushed, node 3 is behind, and node 4 has not fetched. */
const role = new LeaderRole(
  { leader: 1, replicas: [1, 2, 3, 4], isr: [1, 2, 3], leaderEpoch: 1, partitionEpoch: 1 },
  { nodeId: 1, epochStart: 2, startOffset: 0, nowUs: 0 },
)
role.followers.get(2)!.fetched({ offset: 8, logStartOffset: 0, brokerEpoch: 1 }, 8, 0)
role.followers.get(3)!.fetched({ offset: 4, logStartOffset: 0, brokerEpoch: 1 }, 8, 0)
const leading = { nodeId: 1, topic: 'orders', index: 0, highWatermark: 3, minInSync: 2 }
const followers = [7, 4, 0].map((endOffset, at) => ({ node: at + 2, endOffset }))

/** Node 1 is fenced, and node 3 has crashed without the controller knowing. */
const cluster = replicated()
cluster.crash(3, 'process-kill')
const partition = { topicId: cluster.topicId, index: 0, leader: 1, leaderEpoch: 0 } as never
const replicas = [1, 2, 3]

const rows: Readonly<Record<RuleName, Row>> = {
  findDuplicate: {
    ask: ({ log }) => log.findDuplicate([batch, later] as never, batch as never),
    gets: [{ batch, stored: [batch, later] }, 0],
    returns: 1,
    gives: later,
  },
  isProducerFenced: {
    ask: ({ log }) => log.isFenced(1, 2),
    gets: [{ producerEpoch: 1, newestEpoch: 2 }, true],
    returns: false,
  },
  truncationOffset: {
    ask: ({ replication }) => replication.truncationEnd(shorter, longer, { endOffset: 9, highWatermark: 3 }),
    gets: [{ endOffset: 9, highWatermark: 3, leaderEpochEndOffset: 5 }, 5],
    returns: 3,
  },
  nextHighWatermark: {
    ask: ({ replication }) => replication.replicatedEnd!(role, 7, () => false, leading),
    gets: [
      {
        node: 1,
        topic: 'orders',
        partition: 0,
        leaderEndOffset: 7,
        highWatermark: 3,
        epochStartOffset: 2,
        isr: [1, 2, 3],
        minInSync: 2,
        followers,
      },
      4,
    ],
    returns: 7,
  },
  chooseLeader: {
    ask: ({ controller }) =>
      controller.chooseLeader!('orders', { partition, replicas, isr: [2, 3], available: [2, 3] }, 3),
    gets: [
      {
        topic: 'orders',
        partition: 0,
        leader: 1,
        leaderEpoch: 0,
        replicas,
        isr: [2, 3],
        live: [{ node: 2, leaderEpoch: 0, lastEpoch: 0, endOffset: 3 }],
      },
      3,
    ],
    returns: 2,
  },
  hasEnoughInSync: {
    ask: ({ replication }) => replication.hasEnoughInSync(1, 2),
    gets: [{ inSync: 1, minInSync: 2 }, false],
    returns: true,
  },
  mayJoinIsr: {
    ask: ({ replication }) => replication.mayJoinIsr(5, 4, 6),
    gets: [{ followerEndOffset: 5, highWatermark: 4, epochStartOffset: 6 }, false],
    returns: true,
  },
  mayElectUncleanly: {
    ask: ({ controller }) => controller.mayElectUncleanly(false),
    gets: [{ isEnabled: false }, false],
    returns: true,
  },
  isCandidateUpToDate: {
    ask: ({ quorum }) => quorum.isUpToDate(shorter, longer),
    gets: [{ candidate: shorter, voter: longer }, false],
    returns: true,
  },
  acceptsCommit: {
    ask: ({ groups }) => groups.commitProblem({ generation: 2, currentGeneration: 2, memberProblem: undefined }),
    gets: [{ isMember: true, generation: 2, currentGeneration: 2 }, true],
    returns: false,
    gives: errorCode.ILLEGAL_GENERATION,
  },
  isCurrentGeneration: {
    ask: ({ groups }) => groups.isCurrent(1, 2),
    gets: [{ generation: 1, currentGeneration: 2 }, false],
    returns: true,
  },
  isPartitionFree: {
    ask: ({ groups }) => groups.isFree('alice' as never),
    gets: [{ hasOwner: true }, false],
    returns: true,
  },
}

test.for(Object.keys(rows) as RuleName[])(
  '%s gets its fields and the correct result, and decides for the broker',
  (name) => {
    const { ask, gets, returns, gives = returns } = rows[name]
    const calls: unknown[] = []
    const decide = (...given: unknown[]) => {
      calls.push(given)
      return returns
    }
    expect(ask(publicRules[name].install(allRules, decide as never, () => [cluster.model]))).toEqual(gives)
    expect(calls).toEqual([gets])
  },
)

test('the guide lists each rule with its fields', () => {
  const { text } = read('docs/testing/extensions.md')
  for (const [name, { gets }] of Object.entries(rows)) {
    const row = text.split('\n').find((line) => line.startsWith(`| \`${name}\``))
    for (const field of Object.keys(gets[0])) expect(row).toContain(`\`${field}\``)
  }
})
