import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import { guarantee } from '../invariant.ts'

/** A healed quorum may need one more election, because a timeout can still be running. */
const EPOCH_CHANGES_MAX = 1

export const quorumHasLeader = guarantee('L3 the quorum has a leader and keeps it', {
  statement:
    'Once the faults are healed, the reachable nodes follow one leader and keep it. A leader that stays cut off resigns.',
  source: 'Raft §5.2; KIP-996; KAFKA-15489',
  on: {
    QuorumLeaderDue: (_, { core }, model) => leaderProblem(model, core) ?? true,
    QuorumObserved: (_, { core, outside, fromEpoch, forUs }, model) => {
      const stale = outside.find((node) => model.quorum.partOf(node)?.role === 'leader')
      if (stale !== undefined)
        return `node ${stale} still acts as the leader, although it lost contact with the majority long ago`
      const changes = highestEpoch(model, core) - fromEpoch
      const rose = `the epoch rose from ${fromEpoch} by ${changes} in ${forUs / 1_000_000} s although all faults are healed`
      return changes <= EPOCH_CHANGES_MAX || rose
    },
  },
})

/** Undefined if one of these nodes leads and the others follow it. A run waits for that, or until its time is up. */
export function leaderProblem({ quorum }: Model, core: readonly number[]): string | undefined {
  const leaders = core.filter((node) => quorum.partOf(node)?.role === 'leader')
  const [leader] = leaders
  if (leader === undefined) return `none of the nodes ${listed(core)} leads the quorum`
  if (leaders.length > 1) return `nodes ${leaders.join(' and ')} both act as the leader`
  const { epoch } = quorum.partOf(leader)!
  const others = core.filter((node) => quorum.partOf(node)?.epoch !== epoch || quorum.partOf(node)?.leaderId !== leader)
  return others.length === 0
    ? undefined
    : `node ${leader} leads in epoch ${epoch}, but nodes ${listed(others)} do not follow it`
}

export function highestEpoch({ quorum }: Model, nodes: readonly number[]): number {
  return Math.max(-1, ...nodes.map((node) => quorum.partOf(node)?.epoch ?? -1))
}
