/**
 * The decisions of the broker that a user's mutant or design can replace. Their names, fields and results are public and must stay as they
 * are. Each is mapped to one of the broker's own rules, which may therefore change.
 */

import { maximal } from '../broker/replication/isr.ts'
import { NO_LEADER } from '../protocol/constants.ts'
import { errorCode } from '../protocol/errors.ts'
import type { Model } from '../sim/model/model.ts'
import type { Rules } from '../sim/mutants/rules.ts'
import type { Topology } from '../sim/plan/topology.ts'
import { type LeaderElection, leaderElection } from './leader-election.ts'

/** A decision of the broker. It gets what the broker knows, and what the correct broker decides. */
export type Rule<Given, Result = boolean> = (given: Readonly<Given>, correct: Result) => Result

interface Sequences {
  readonly firstSequence: number
  readonly lastSequence: number
}

interface LogEnd {
  readonly epoch: number
  readonly endOffset: number
}

/** What a leader knows when its high watermark may advance. */
interface Replication {
  readonly node: number
  readonly topic: string
  readonly partition: number
  readonly leaderEndOffset: number
  readonly highWatermark: number
  /** The records below this offset were written in earlier leader epochs. */
  readonly epochStartOffset: number
  /** It includes the leader, and a follower that the leader has proposed for it. */
  readonly isr: readonly number[]
  /** `min.insync.replicas`, limited to the number of replicas. */
  readonly minInSync: number
  /** All other replicas, with what each has confirmed in this epoch: from 0 to `leaderEndOffset`. */
  readonly followers: readonly { readonly node: number; readonly endOffset: number }[]
}

/** The rules that a mutant or a design can replace. */
export interface MutantRules {
  /** The index of the batch in `stored` that `batch` repeats, or −1. `stored` has the producer's last five, oldest first. KIP-98. */
  readonly findDuplicate?: Rule<{ batch: Sequences; stored: readonly Sequences[] }, number>
  /** Whether a leader refuses a batch because its producer has a newer epoch. KIP-360. */
  readonly isProducerFenced?: Rule<{ producerEpoch: number; newestEpoch: number }>
  /** The offset, at most `endOffset`, to which a follower truncates a log that has diverged from the leader's. KIP-101. */
  readonly truncationOffset?: Rule<{ endOffset: number; highWatermark: number; leaderEpochEndOffset: number }, number>
  /** The offset, at most `leaderEndOffset`, to which a leader raises its high watermark. Writes with acks=all wait for it. */
  readonly nextHighWatermark?: Rule<Replication, number>
  /** The next leader of a partition: one of `live`, or −1 for none yet, after which the rule is asked again within a second. */
  readonly chooseLeader?: Rule<LeaderElection, number>
  /** Whether the ISR is large enough to accept and to commit a write with acks=all. */
  readonly hasEnoughInSync?: Rule<{ inSync: number; minInSync: number }>
  /** Whether a follower has caught up far enough to join the ISR. */
  readonly mayJoinIsr?: Rule<{ followerEndOffset: number; highWatermark: number; epochStartOffset: number }>
  /** Whether a replica outside the ISR may become the leader if no other can. `isEnabled`: a setting or an operator allows it. */
  readonly mayElectUncleanly?: Rule<{ isEnabled: boolean }>
  /** Whether a voter of the quorum finds a candidate's log recent enough for its vote. Raft §5.4.1. */
  readonly isCandidateUpToDate?: Rule<{ candidate: LogEnd; voter: LogEnd }>
  /** Whether the coordinator of a classic group accepts an offset commit from this sender. */
  readonly acceptsCommit?: Rule<{ isMember: boolean; generation: number; currentGeneration: number }>
  /** Whether a heartbeat or SyncGroup of the classic protocol belongs to the current generation. */
  readonly isCurrentGeneration?: Rule<{ generation: number; currentGeneration: number }>
  /** Whether a partition of a consumer group can be given to a member now. `hasOwner` includes one that is revoking it. KIP-848. */
  readonly isPartitionFree?: Rule<{ hasOwner: boolean }>
}

export type RuleName = keyof MutantRules

type Replacement<Name extends RuleName> = NonNullable<MutantRules[Name]>

type Given<Name extends RuleName> = Parameters<Replacement<Name>>[0]

interface Entry<Name extends RuleName> {
  /** The clusters in which the broker makes this decision often. Default: a single broker. */
  readonly topology?: Topology
  /** The results that it may have besides the correct one. Default: true and false. */
  allowed?(given: Given<Name>): Allowed
  /** Results up to this one have the same effect. Default: each result has its own. */
  floor?(given: Given<Name>): number
  /** `models` returns those of the run's clusters. There are none in the test of a single part. */
  install(rules: Rules, decide: Replacement<Name>, models: () => readonly Model[]): Rules
}

export interface Allowed {
  /** Completes "it must return". */
  readonly text: string
  has(result: unknown): boolean
}

const wholeNumbers = (min: number, max: number): Allowed => ({
  text: `a whole number from ${min} to ${max}`,
  has: (result) => Number.isInteger(result) && Number(result) >= min && Number(result) <= max,
})

const producing: Topology = { controllers: 1, brokers: 3, workloads: ['activity-tracking', 'order-processing'] }
const replicated: Topology = { controllers: 1, brokers: 3 }

const sequencesOf = ({ firstSequence, lastSequence }: Sequences): Sequences => ({ firstSequence, lastSequence })
const logEndOf = ({ epoch, endOffset }: LogEnd): LogEnd => ({ epoch, endOffset })

export const publicRules: { readonly [Name in RuleName]: Entry<Name> } = {
  findDuplicate: {
    topology: producing,
    allowed: ({ stored }) => wholeNumbers(-1, stored.length - 1),
    install: (rules, decide) =>
      replaced(rules, 'log', 'findDuplicate', (correct, stored, batch) => {
        const given = { batch: sequencesOf(batch), stored: stored.map(sequencesOf) }
        return stored[decide(given, correct === undefined ? -1 : stored.indexOf(correct))]
      }),
  },
  isProducerFenced: {
    topology: { controllers: 1, brokers: 1, workloads: ['producer-fencing', 'transaction-protocol'] },
    install: (rules, decide) =>
      replaced(rules, 'log', 'isFenced', (correct, producerEpoch, newestEpoch) =>
        decide({ producerEpoch, newestEpoch }, correct),
      ),
  },
  truncationOffset: {
    topology: replicated,
    allowed: ({ endOffset }) => wholeNumbers(0, endOffset),
    install: (rules, decide) =>
      replaced(rules, 'replication', 'truncationEnd', (correct, leader, _own, { endOffset, highWatermark }) =>
        decide({ endOffset, highWatermark, leaderEpochEndOffset: leader.endOffset }, correct),
      ),
  },
  nextHighWatermark: {
    topology: producing,
    allowed: ({ leaderEndOffset }) => wholeNumbers(0, leaderEndOffset),
    floor: ({ highWatermark }) => highWatermark,
    install: (rules, decide) => ({
      ...rules,
      replication: {
        ...rules.replication,
        replicatedEnd(role, leaderEndOffset, mayJoin, { nodeId, topic, index, highWatermark, minInSync }) {
          const given: Replication = {
            node: nodeId,
            topic,
            partition: index,
            leaderEndOffset,
            highWatermark,
            epochStartOffset: role.epochStart,
            isr: [...maximal(role.isr)],
            minInSync,
            followers: [...role.followers].map(([node, { endOffset }]) => ({
              node,
              endOffset: Math.min(Math.max(endOffset, 0), leaderEndOffset),
            })),
          }
          return decide(given, role.replicatedEnd(leaderEndOffset, mayJoin))
        },
      },
    }),
  },
  chooseLeader: {
    topology: replicated,
    allowed({ live }) {
      const nodes = [NO_LEADER, ...live.map(({ node }) => node)]
      return {
        text: `-1 or the node of a live replica (here ${nodes.join(', ')})`,
        has: (result) => nodes.some((node) => node === result),
      }
    },
    install: (rules, decide, models) => ({
      ...rules,
      controller: {
        ...rules.controller,
        chooseLeader: (topic, vacancy, elected) =>
          models().length === 0 ? elected : decide(leaderElection(topic, vacancy, models()), elected),
      },
    }),
  },
  hasEnoughInSync: {
    topology: replicated,
    install: (rules, decide) =>
      replaced(rules, 'replication', 'hasEnoughInSync', (correct, inSync, minInSync) =>
        decide({ inSync, minInSync }, correct),
      ),
  },
  mayJoinIsr: {
    topology: replicated,
    install: (rules, decide) =>
      replaced(rules, 'replication', 'mayJoinIsr', (correct, followerEndOffset, highWatermark, epochStartOffset) =>
        decide({ followerEndOffset, highWatermark, epochStartOffset }, correct),
      ),
  },
  mayElectUncleanly: {
    topology: replicated,
    install: (rules, decide) =>
      replaced(rules, 'controller', 'mayElectUncleanly', (correct, isEnabled) => decide({ isEnabled }, correct)),
  },
  isCandidateUpToDate: {
    topology: { controllers: 3, brokers: 1 },
    install: (rules, decide) =>
      replaced(rules, 'quorum', 'isUpToDate', (correct, candidate, voter) =>
        decide({ candidate: logEndOf(candidate), voter: logEndOf(voter) }, correct),
      ),
  },
  acceptsCommit: {
    install: (rules, decide) =>
      replaced(rules, 'groups', 'commitProblem', (correct, { memberProblem, generation, currentGeneration }) => {
        const given = { isMember: memberProblem === undefined, generation, currentGeneration }
        return decide(given, correct === undefined) ? undefined : (correct ?? errorCode.ILLEGAL_GENERATION)
      }),
  },
  isCurrentGeneration: {
    install: (rules, decide) =>
      replaced(rules, 'groups', 'isCurrent', (correct, generation, currentGeneration) =>
        decide({ generation, currentGeneration }, correct),
      ),
  },
  isPartitionFree: {
    install: (rules, decide) =>
      replaced(rules, 'groups', 'isFree', (correct, owner) => decide({ hasOwner: owner !== undefined }, correct)),
  },
}

/** A rule's replacement, which gets the result of the original before the arguments. */
type WithCorrect<Original> = Original extends (...given: infer Given) => infer Result
  ? (correct: Result, ...given: Given) => Result
  : never

function replaced<Part extends keyof Rules, Name extends keyof Rules[Part]>(
  rules: Rules,
  part: Part,
  name: Name,
  replacement: WithCorrect<Rules[Part][Name]>,
): Rules {
  const original = rules[part][name] as (...given: unknown[]) => unknown
  const rule = (...given: unknown[]) => replacement(original(...given), ...given)
  return { ...rules, [part]: { ...rules[part], [name]: rule } }
}
