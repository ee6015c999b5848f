/** The sentences about brokers in a report of `samsa verify`: what the run shows of each, and how it ended. */

import { abridged, counted, duration } from '../../render/figures.ts'
import type { BrokerResult, Recovery } from '../load/broker-ledger.ts'

/** `held 6 replicas; was away 1 time, for 4.0 s; ended in sync`. */
export function brokerFact(broker: BrokerResult): string {
  const { hasJoined, replicasHeld, outages, awayMs, hasLeftIsr, end } = broker
  const held = `held ${replicasHeld === 0 ? 'no replica' : counted(replicasHeld, 'replica')}`
  if (end === 'never-reached') return `${held}; ${endText(broker)}`
  const away =
    outages > 0
      ? `was away ${counted(outages, 'time')}, for ${duration(awayMs)}`
      : hasLeftIsr
        ? 'always responded, but left an ISR'
        : 'was never away'
  const allowed = isRemoved(broker) ? ', as --allow-removal permits' : ''
  return `${hasJoined ? 'joined during the run; ' : ''}${held}; ${away}; ${endText(broker)}${allowed}`
}

export function brokerDoubts({ brokers, waitedMs }: Recovery): readonly string[] {
  return brokers
    .filter(({ isMissing }) => isMissing)
    .map((broker) => `After a wait of ${duration(waitedMs)}, broker ${broker.id} ${endText(broker)}.`)
}

export function recoveryAdvice({ brokers, shrunkPartitions, reassignedPartitions }: Recovery): readonly string[] {
  const advice =
    "Check the brokers' logs. If they need more time, raise --timeout. If one was removed on purpose, give its id to --allow-removal."
  const reassignment =
    "A reassignment took replicas from the run's topic. Keep their number, or if that was intended, give the ids of the brokers that lost them to --allow-removal."
  const hasOtherCause =
    brokers.some(({ isMissing }) => isMissing) || shrunkPartitions.length > reassignedPartitions.length
  return [...(reassignedPartitions.length > 0 ? [reassignment] : []), ...(hasOtherCause ? [advice] : [])]
}

/** The clauses that limit the headline of a pass. */
export function brokerCaveats({ brokers }: Recovery): readonly string[] {
  const clause = (applies: (broker: BrokerResult) => boolean, text: (was: string) => string) => {
    const ids = brokers.filter(applies).map(({ id }) => id)
    if (ids.length === 0) return []
    return [ids.length === 1 ? `broker ${ids[0]} ${text('was')}` : `brokers ${abridged(ids, 12)} ${text('were')}`]
  }
  return [
    ...clause(isUntested, (was) => `held no replica while away, and ${was} not tested`),
    ...clause(
      ({ end }) => end === 'never-reached',
      (was) => `${was} never reached`,
    ),
    ...clause(
      ({ end }) => end === 'replaced',
      (was) => `${was} replaced`,
    ),
    ...clause(isRemoved, () => 'did not end in sync, as --allow-removal permits'),
  ]
}

/** What a pass covers. */
export function brokersPassed({ brokers }: Recovery): string {
  const tested = brokers.filter(({ outagesAsReplica, end }) => outagesAsReplica > 0 && end === 'in-sync')
  return `${tested.length} of ${counted(brokers.length, 'broker')} went away with replicas and came back in sync. Other topics and separate controllers were not judged.`
}

/** A follower can be in sync although it would refuse every client. */
export function brokersNotLeading({ brokers }: Recovery): readonly string[] {
  const ids = brokers
    .filter(({ end, replicasAtEnd }) => end === 'in-sync' && replicasAtEnd > 0)
    .filter(({ outages, hasJoined, hasLedSince }) => (outages > 0 || hasJoined) && !hasLedSince)
    .map(({ id }) => id)
  if (ids.length === 0) return []
  const who = ids.length === 1 ? `Broker ${ids[0]} has` : `Brokers ${abridged(ids, 12)} have`
  return [
    `${who} not led a partition since coming up, so serving clients was not tried there. To try it, run a preferred election before the run ends: kafka-leader-election.sh --election-type preferred.`,
  ]
}

function isUntested({ end, outages, outagesAsReplica, hasJoined, replicasHeld }: BrokerResult): boolean {
  return end === 'in-sync' && outagesAsReplica === 0 && (outages > 0 || (hasJoined && replicasHeld === 0))
}

function isRemoved({ end, isMissing }: BrokerResult): boolean {
  return !isMissing && (end === 'lagging' || end === 'unreachable' || end === 'unlisted')
}

function endText({ end, replicasAtEnd, inSyncAtEnd }: BrokerResult): string {
  switch (end) {
    case 'in-sync':
      return replicasAtEnd === 0 ? 'was up at the end, without replicas' : 'ended in sync'
    case 'lagging':
      return `ended with ${inSyncAtEnd} of ${counted(replicasAtEnd, 'replica')} in sync`
    case 'unreachable':
      return 'did not come back'
    case 'unlisted':
      return 'ended fenced or unregistered, although its address responds'
    case 'replaced':
      return 'was replaced by a new broker'
    case 'never-reached':
      return 'was never reached, so it was not tested'
  }
}
