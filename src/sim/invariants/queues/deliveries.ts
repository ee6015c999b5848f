/** The guarantees of share groups, each about one record of one group. */

import type { AtQueuedRecord } from '../../model/queues/facts.ts'
import { isFinal } from '../../model/queues/queue.ts'
import { guarantee, type Problem } from '../invariant.ts'

export const exclusiveLocks = guarantee('S60 a record has one holder', {
  statement:
    'A leader gives a locked record to no other member of the share group. Once it has given the record to another, the former holder cannot acknowledge it.',
  source: 'KIP-932; KIP-1222',
  AcknowledgementAnswered(_, fact) {
    const { queue, offset, acknowledgement } = fact
    const { delivery, request, outcome, type } = acknowledgement
    const rival = queue.rivalsOf(offset, delivery).find(({ atUs }) => atUs < request.atUs)
    if (rival === undefined) return true
    if (rival.atUs < delivery.lockedUntilUs)
      return problem(fact, 'locked', `went to ${rival.member} while ${delivery.member} held its lock`)
    if (typeof outcome !== 'object' || queue.mayBeFinished(offset, acknowledgement)) return true
    return problem(fact, 'stale', `had gone to ${rival.member}, but ${delivery.member} could still ${type} it`)
  },
})

export const acceptsAreFinal = guarantee('S61 an accept is final', {
  statement:
    'Once an accept or a reject has succeeded, neither that leader nor a later one delivers the record to the share group again, unless its offsets are reset.',
  source: 'KIP-932',
  RecordDelivered(_, fact) {
    const { queue, offset, delivery } = fact
    const final = queue.storedBefore(offset, delivery).find(isFinal)
    return (
      !final ||
      problem(fact, 'again', `went to ${delivery.member} after ${final.delivery.member} had ${final.type}ed it`)
    )
  },
})

export const nothingIsSkipped = guarantee('S62 share groups skip nothing', {
  statement:
    'A share group is done with a record only if a member has accepted or rejected it, or it has reached the delivery limit.',
  source: 'KIP-932',
  RecordPassed(_, fact) {
    const { queue, offset, readsCommitted } = fact
    if (queue.mayBeFinished(offset) || (readsCommitted && queue.transactionAt(offset) === 'aborted')) return true
    const used = `${queue.records.of(offset).fetches.size} of ${Math.min(...queue.limits)} deliveries`
    return problem(fact, 'skipped', `counts as finished after ${used}, although nobody accepted or rejected it`)
  },
})

export const deliveryCounts = guarantee('S62 deliveries are counted', {
  statement:
    'A delivery count exceeds neither the limit nor the number of deliveries, and it grows after a release has succeeded.',
  source: 'KIP-932',
  RecordDelivered(_, fact) {
    const { queue, offset, delivery } = fact
    const releases = queue.storedBefore(offset, delivery).filter(({ type }) => type === 'release')
    const least = 1 + Math.max(0, ...releases.map((release) => release.delivery.count))
    const most = Math.min(queue.records.of(offset).fetches.size, Math.max(...queue.limits))
    const went = `went to ${delivery.member} with delivery count ${delivery.count}`
    if (delivery.count > most) return problem(fact, 'high', `${went}, but at most ${most} is possible`)
    return delivery.count >= least || problem(fact, 'low', `${went}, after delivery ${least - 1} was released`)
  },
})

export const committedDeliveries = guarantee('S63 share groups get committed records', {
  statement:
    'A share group gets only records below the high watermark. With read_committed, it gets none of an open or aborted transaction.',
  source: 'KIP-932; KIP-98',
  RecordDelivered(_, fact) {
    const { queue, offset, delivery, readsCommitted } = fact
    if (offset >= queue.log.endOffset)
      return problem(fact, 'pending', `went to ${delivery.member} before it was committed`)
    const state = (readsCommitted && queue.transactionAt(offset)) || 'committed'
    return (
      state === 'committed' || problem(fact, state, `went to ${delivery.member}, although its transaction is ${state}`)
    )
  },
})

function problem({ queue: { log, group }, offset }: AtQueuedRecord, about: string, what: string): Problem {
  return {
    message: `in the share group ${group}, offset ${offset} of ${log.name} ${what}`,
    partition: log.name,
    offset,
    about,
  }
}
