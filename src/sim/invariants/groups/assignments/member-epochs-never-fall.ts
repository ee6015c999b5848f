import { isRestartOf, membersOf } from '../../../model/groups/consumer-group.ts'
import { AWAY_EPOCH } from '../../../model/groups/stored-group.ts'
import { protocolRule } from '../../invariant.ts'
import { findProblem, inGroup } from '../messages.ts'

export const memberEpochsNeverFall = protocolRule('S8 member epochs never fall', {
  statement:
    'The epochs of a consumer group, of its target and of its members never fall, and none is above the one before it in this list.',
  source: 'KIP-848',
  on: {
    GroupWritten: (_, fact) => {
      const [before, after] = [fact.before.consumer, fact.after.consumer]
      if (after === undefined || after === before) return undefined
      const ofMembers = membersOf(after).filter(({ epoch }) => epoch !== AWAY_EPOCH)
      const problem =
        problemOf('the group', before?.epoch, after.epoch, before === undefined ? after.epoch : before.epoch + 1) ??
        problemOf('the target assignment', before?.targetEpoch, after.targetEpoch, after.epoch) ??
        findProblem(ofMembers, (member) => {
          const earlier = isRestartOf(fact.call, member) ? undefined : before?.members.get(member.id)
          return problemOf(member.subscriber.clientId, earlier?.epoch, member.epoch, after.targetEpoch)
        })
      return inGroup(fact, problem)
    },
  },
})

function problemOf(whose: string, earlier: number | undefined, epoch: number, epochMax: number): string | undefined {
  if (epoch < (earlier ?? 0)) return `the epoch of ${whose} fell from ${earlier} to ${epoch}`
  return epoch > epochMax ? `the epoch of ${whose} is ${epoch}, but it can be at most ${epochMax}` : undefined
}
