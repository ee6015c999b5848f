import { expect, test } from 'vitest'
import { publicRules, type RuleName } from '../../../src/extension/public-rules.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import { allRules, type Rules } from '../../../src/sim/mutants/rules.ts'
import { read } from '../../support/source-tree.ts'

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
    ask: ({ replication }) => replication.replicatedEnd!({ replicatedEnd: () => 4 } as never, 7, () => false),
    gets: [{ leaderEndOffset: 7 }, 4],
    returns: 7,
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
    expect(ask(publicRules[name].install(allRules, decide as never))).toEqual(gives)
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
