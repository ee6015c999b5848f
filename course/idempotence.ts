// handouts/idempotence.md

import type { Decision, IncomingBatch, KnownProducer } from './types.js'

export function decide(batch: IncomingBatch, known: KnownProducer | null): Decision {
  return { kind: 'append' }
}
