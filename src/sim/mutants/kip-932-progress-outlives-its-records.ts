/** A share coordinator keeps the progress in records that their partition has lost. */

import type { Mutant } from './mutant.ts'

export const progressOutlivesItsRecords: Mutant = {
  name: 'kip-932-progress-outlives-its-records',
  story:
    'The only replica of a partition loses unflushed records that a share group has finished. New records get their offsets, and the group never receives them.',
  source: 'a bug that samsa had',
  fault: 'a power loss that takes records, but not the progress in them',
  topology: { controllers: 1, brokers: 1 },
  invariants: ['S62 share progress covers no later records', 'S67 share states are stored as requested'],
  replace: (rules) => ({ ...rules, shareState: { ...rules.shareState, progressEnd: () => Infinity } }),
}
