import { errorCode, errorName } from '../../../../protocol/errors.ts'
import { isCommit } from '../../../model/groups/call.ts'
import type { RoutedCall } from '../../../model/groups/term.ts'
import { protocolRule } from '../../invariant.ts'
import { nameOf } from '../messages.ts'

export const onlyMembersAreAnsweredAsMembers = protocolRule('S16 only members are answered as members', {
  statement:
    'A request with an unknown or replaced member id, or with a stale generation or epoch, is refused and changes nothing.',
  source: 'KIP-345; KIP-848',
  on: {
    GroupWritten: (_, { call, records }) => {
      // The retention check or a new group may write during a refused request.
      const isOfCall = records.some(({ record }) => record.type.startsWith('ConsumerGroup'))
      return isOfCall && call?.isImpostor ? accepted(call) : undefined
    },
    GroupCallAnswered: (_, { call }) => {
      if (!call.isImpostor || isCommit(call)) return undefined
      return (call.error !== errorCode.NONE && call.error !== errorCode.REBALANCE_IN_PROGRESS) || accepted(call)
    },
  },
})

function accepted(call: RoutedCall): string {
  return `${call.term?.node.name} accepted ${nameOf(call)}, but it must fail with ${errorName(call.errors[0]!)}`
}
