import { errorCode } from '../../../protocol/errors.ts'
import type { FactOf } from '../../model/facts.ts'
import { type Outcome, protocolRule } from '../invariant.ts'

export const otherEpochsAreRefused = protocolRule('S8 other leader epochs are refused', {
  statement: 'A client that names a leader epoch is served only by a replica in that epoch.',
  source: 'KIP-320',
  on: { Fetched: checkEpoch, OffsetListed: checkEpoch },
})

function checkEpoch(_: undefined, fact: FactOf<'Fetched' | 'OffsetListed'>): Outcome {
  const { node, name, log, leaderEpoch, leaderEpochSinceUs } = fact.replica
  if (log === undefined || fact.errorCode !== errorCode.NONE || fact.requestedEpoch < 0) return undefined
  // If the epoch has changed since the request was sent, the broker may have handled it in either one.
  if (leaderEpoch === fact.requestedEpoch || leaderEpochSinceUs >= fact.request.atUs) return true
  return `${node.name}, in leader epoch ${leaderEpoch} of ${name}, served a request for epoch ${fact.requestedEpoch}`
}
