// A worker of `samsa properties` in which the property `a` loops forever, `b` ends its thread, and `c` passes.

import { threadId } from 'node:worker_threads'

export function runRound({ property, pulse }) {
  Atomics.store(pulse, 1, threadId)
  Atomics.add(pulse, 0, 1)
  while (property === 'a');
  if (property === 'b') process.exit(1)
  return { rounds: 1, cases: 1, busyMs: 1, states: [] }
}
