import { expect, test } from 'vitest'
import { updatedOutput } from './updated-output.ts'

const PRINTED = `Seeds from 1.
8 seeds, 61 002 events, 58 s of virtual time in 3.1 s, hash 0123456789abcdef
Faults injected:
         21  reassignment
         12  late-message
          4  pause

Seed 5 failed on port 4711.
  0.1 s  broker: appends offset 0 of orders-0
  0.2 s  broker: flushes orders-0
  0.3 s  fault: the power fails
Shrunk 9 faults → 1.
Report: index.html
`

test.for([
  [
    'takes new figures, and leaves out what the page leaves out',
    '…\n8 seeds, 57 549 events, 1 min 35 s of virtual time in …, hash 1114f4454b40333d\n…\n',
    '…\n8 seeds, 61 002 events, 58 s of virtual time in …, hash 0123456789abcdef\n…\n',
  ],
  [
    'takes a new order',
    '…\nFaults injected:\n         19  late-message\n         15  reassignment\n…\nReport: index.html\n',
    '…\nFaults injected:\n         21  reassignment\n         12  late-message\n…\nReport: index.html\n',
  ],
  [
    'takes a longer story, and keeps a figure that may vary',
    '…\nSeed 5 failed on port 9092.\n  0.7 s  fault: node-3 is restarted\nShrunk 7 faults → 1.\n…\n',
    `…\nSeed 5 failed on port 9092.\n${PRINTED.split('\n').slice(8, 12).join('\n')}\n…\n`,
  ],
  ['keeps blank lines', '…\n  3  pause\n\nSeed 5 failed on …\n…\n', '…\n          4  pause\n\nSeed 5 failed on …\n…\n'],
  ['gives up on a line that is no longer printed', '…\nNo invariant was violated.\n…\n', undefined],
])('the update of an output %s', ([, shown, updated]) => {
  expect(updatedOutput(shown!, PRINTED, [/(?<=port )\d+/g])).toBe(updated)
})
