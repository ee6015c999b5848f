/**
 * S8 where the coordinator assigns: the epochs of a group, of its target and of its members never fall. Somebody who was told a later one
 * would be taken for a sleeper otherwise, or a sleeper for somebody else. A static member is in epoch −2 while it is away. Source: KIP-848.
 */

import { AWAY_EPOCH } from './assigned-group.ts'
import type { GroupInvariant } from './group-invariant.ts'

export function memberEpochsNeverFall(): GroupInvariant {
  return {
    name: 'S8 member epochs never fall',
    source: 'KIP-848',
    onAssigned(judged, name, { before, after }, where) {
      if (before === undefined || after === undefined) return
      const check = (whose: string, earlier: number, later: number): void => {
        if (later < earlier) judged.broken(`the epoch of ${whose} fell from ${earlier} to ${later}`, where)
      }
      check(`the group ${name}`, before.epoch, after.epoch)
      check(`the target assignment of ${name}`, before.targetEpoch, after.targetEpoch)
      for (const [memberId, { epoch }] of after.members) {
        const earlier = before.members.get(memberId)
        if (earlier !== undefined && epoch !== AWAY_EPOCH) check(`${memberId} in ${name}`, earlier.epoch, epoch)
        if (epoch > after.epoch) {
          judged.broken(`${memberId} is in epoch ${epoch} of ${name}, but the group epoch is ${after.epoch}`, where)
        }
      }
    },
  }
}
