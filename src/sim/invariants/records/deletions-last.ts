import { errorCode } from '../../../protocol/errors.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { guarantee } from '../invariant.ts'

/** The state has the highest log start offset that each replica has acknowledged. */
export const deletionsLast = guarantee<Map<Replica, number>>('S1 deletions last', {
  statement:
    'An acknowledged DeleteRecords request has deleted all that it asked for, and no crash brings those records back.',
  source: 'KIP-107; durability contract',
  scope: 'node',
  initial: () => new Map(),
  on: {
    RecordsDeleted(acknowledged, { replica, errorCode: code, requestedOffset, lowWatermark: offset }) {
      if (code !== errorCode.NONE) return
      acknowledged.set(replica, Math.max(acknowledged.get(replica) ?? 0, offset))
      const returned = `DeleteRecords for ${replica.name} returned the log start offset ${offset}`
      if (offset > replica.startOffset)
        return { message: `${returned}, but the log starts at ${replica.startOffset}`, offset }
      return (
        offset >= requestedOffset || {
          message: `${returned}, but the request was for offset ${requestedOffset}`,
          offset,
        }
      )
    },
    LogLoaded(acknowledged, { replica, startOffset: offset }) {
      const least = acknowledged.get(replica) ?? 0
      if (offset >= least) return
      const message = `${replica.name} was loaded with log start offset ${offset}, although the deletion of records below ${least} was acknowledged`
      return { message, offset }
    },
  },
})
