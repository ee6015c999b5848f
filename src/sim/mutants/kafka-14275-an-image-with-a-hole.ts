/** A node skips a committed batch that it cannot apply to its metadata image. */

import type { Mutant } from './mutant.ts'

export const anImageWithAHole: Mutant = {
  name: 'kafka-14275-an-image-with-a-hole',
  story:
    'A node skips committed metadata that it cannot apply, and serves requests from an image that differs from that of every other node.',
  source: 'analogous to KAFKA-14275',
  fault: 'a batch that cannot be applied at one node',
  topology: { controllers: 3 },
  invariants: [
    'S7 shown as committed',
    'S7 failed applies are fatal',
    'S7 metadata matching',
    'assertions of the broker hold',
  ],
  replace: () => ({ metadata: { afterFailedApply: 'go-on' } }),
}
