/** An operator limits the rate at which a topic's replicas catch up while they are out of sync (KIP-73). */

import { integer, oneOf, text } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface Throttle {
  readonly kind: 'throttle'
  readonly topic: string
  readonly side: 'leader' | 'follower'
  readonly bytesPerSecond: number
}

export const throttle: FaultKind<Throttle> = {
  kind: 'throttle',
  summary: 'the replication of a topic is throttled',
  fields: { topic: text, side: oneOf('leader', 'follower'), bytesPerSecond: integer(1) },
  needs: 'replicas',
  weight: 0,
  draw: (choose, { topics }) => ({
    topic: choose.pick('topic', topics).name,
    side: choose.pick('side', ['leader', 'follower']),
    bytesPerSecond: choose.pick('rate', [100, 1000]),
  }),
  isAllowed: (_strike, budget) => budget.hasSeveralBrokers,
  inject: ({ topic, side, bytesPerSecond }, { operator }) => operator?.throttle(topic, side, bytesPerSecond),
  describe: ({ topic, side, bytesPerSecond }) =>
    `an operator throttles the ${side}s of ${topic} to ${bytesPerSecond} bytes a second`,
}
