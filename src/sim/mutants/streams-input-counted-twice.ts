/** A processor resumes at the group's offset, whatever its table includes. */

import type { Mutant } from './mutant.ts'

export const inputCountedTwice: Mutant = {
  name: 'streams-input-counted-twice',
  story:
    'A processor crashes after it writes its state and before it commits its offset. The next owner restores the state and applies the same records again.',
  source: 'a known hazard of stream processing without transactions',
  fault: 'a crash between a checkpoint and its offset commit',
  topology: { controllers: 1, brokers: 1, services: ['processors'] },
  invariants: [
    'checkpoints follow their output',
    'a table equals the fold of its log',
    'output follows from the input',
  ],
  replace: () => ({ streams: { isProcessed: () => false } }),
}
