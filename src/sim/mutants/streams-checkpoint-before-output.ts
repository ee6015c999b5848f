/** A processor writes its checkpoint before its output. */

import type { Mutant } from './mutant.ts'

export const checkpointBeforeOutput: Mutant = {
  name: 'streams-checkpoint-before-output',
  story:
    'A processor records its input as processed and crashes before it sends the output. The next owner skips that input, so the output is lost.',
  source: 'a known hazard of stream processing without transactions',
  fault: 'a crash right after a checkpoint',
  topology: { controllers: 1, brokers: 1, services: ['processors'] },
  invariants: ['checkpoints follow their output', 'output is produced at least once'],
  replace: () => ({ streams: { awaitsOutput: false } }),
}
