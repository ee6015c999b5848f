/** All lessons, in the order in which they are taught. */

import { batching } from './batching.ts'
import { freePlay } from './free-play.ts'
import { groups } from './groups.ts'
import { highWatermark } from './high-watermark.ts'
import { inSync } from './in-sync.ts'
import { keys } from './keys.ts'
import { leaderEpochs } from './leader-epochs.ts'
import type { Lesson } from './lesson.ts'
import { log } from './log.ts'
import { manyClients } from './many-clients.ts'
import { offsets } from './offsets.ts'
import { quorum } from './quorum.ts'
import { retention } from './retention.ts'

/** The graded lessons. */
export const lessons: readonly Lesson[] = [
  log,
  batching,
  keys,
  offsets,
  groups,
  highWatermark,
  inSync,
  leaderEpochs,
  quorum,
  retention,
  manyClients,
]

/** Everything that the page offers. */
export const lessonsAndFreePlay: readonly Lesson[] = [...lessons, freePlay]

export function lessonNamed(id: string): Lesson | undefined {
  return lessonsAndFreePlay.find((lesson) => lesson.id === id)
}
