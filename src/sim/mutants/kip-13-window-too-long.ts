/** The broker divides what a client has used by a window that is ten seconds too long. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const windowTooLong: Mutant = {
  name: 'kip-13-window-too-long',
  story: 'A client can use many times its quota in every window without being throttled.',
  source: 'KIP-13',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S42 quotas are enforced', 'S42 connection rates are limited'],
  replace: (rules) => ({
    quotas: { throttleMs: (amount, windowMs, quota) => rules.quotas.throttleMs(amount, windowMs + 10_000, quota) },
  }),
}
