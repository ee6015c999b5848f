/** Draws the features of a seed. Each rotates with its own step, so that all pairs occur within few consecutive seeds. */

import type { Features } from '../plan/features.ts'
import { rotatingChooserOf } from './draft.ts'

export function drawFeatures(seed: number): Features {
  return {
    cleanup: rotatingChooserOf(seed, 'cleanup').pick('cleanup', ['none', 'none', 'retention', 'compaction', 'both']),
    readers: rotatingChooserOf(seed, 'readers').pick('readers', [
      'none',
      'none',
      'classic',
      'consumer',
      'share',
      'share',
    ]),
    administration: rotatingChooserOf(seed, 'administration').pick('administration', [false, true, true, true]),
    reassignment: rotatingChooserOf(seed, 'reassignment').oneIn('reassignment', 2),
  }
}
