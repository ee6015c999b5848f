/** All lessons, in the order in which they are taught. */

import { highWatermark } from './advanced/high-watermark.ts'
import { inSync } from './advanced/in-sync.ts'
import { leaderEpochs } from './advanced/leader-epochs.ts'
import { quorum } from './advanced/quorum.ts'
import { batching } from './chapter/batching.ts'
import { firstSteps } from './chapter/first-steps.ts'
import { groups } from './chapter/groups.ts'
import { keys } from './chapter/keys.ts'
import { log } from './chapter/log.ts'
import { manyClients } from './chapter/many-clients.ts'
import { offsets } from './chapter/offsets.ts'
import { retention } from './chapter/retention.ts'
import { freePlay } from './free-play.ts'
import type { Lesson } from './lesson.ts'
import { mirroring } from './services/mirroring.ts'
import { schemas } from './services/schemas.ts'
import { transactions } from './services/transactions.ts'
import { uses } from './services/uses.ts'

/** The graded lessons. */
export const lessons: readonly Lesson[] = [
  log,
  batching,
  schemas,
  keys,
  offsets,
  groups,
  highWatermark,
  inSync,
  leaderEpochs,
  quorum,
  transactions,
  retention,
  mirroring,
  manyClients,
  uses,
]

/** Everything that the page offers. */
export const lessonsAndFreePlay: readonly Lesson[] = [firstSteps, ...lessons, freePlay]

export function lessonNamed(id: string): Lesson | undefined {
  return lessonsAndFreePlay.find((lesson) => lesson.id === id)
}
