import { without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'
import { eachChange, isProposed, isReady, isUnclean } from './partition-changes.ts'

export const isrChanges = protocolRule('S21 ISRs change for a reason', {
  statement:
    "A replica leaves an ISR only at its leader's request, with its broker, or when it is reassigned. Only replicas of active brokers join.",
  source: 'KIP-497; KIP-841; KIP-631',
  on: {
    ControllerDecided: eachChange((change, decision) => {
      const { from, to } = change
      const { term, before } = decision
      const [left, joined] = [without(from.isr, to.isr), without(to.isr, from.isr)]
      if (isUnclean(decision, change) || (joined.length === 1 && from.elr.includes(to.leader))) return undefined
      const inactive = joined.find((id) => !before.isActive(id))
      if (inactive !== undefined) return `broker ${inactive} is fenced or shutting down`
      if (isProposed(decision, change)) return undefined
      if (joined.length > 0) return 'its leader has not requested that ISR'
      if (from.isRecovering && !to.isRecovering) return 'its leader has not reported that it has recovered'
      const kept = left.find((id) => to.replicas.includes(id) && isReady(term, before, from, id))
      if (kept !== undefined) return `broker ${kept} is alive, and its leader has not asked to remove it`
      const isEmptied = to.isr.length === 0 && from.isr.length > 0
      return isEmptied && !before.tracksEligibleLeaders
        ? 'an ISR must keep its last member while there is no ELR'
        : undefined
    }),
  },
})
