/** A lesson: a scene to experiment with, the metrics to watch, and graded tasks. */

import type { Bilingual } from '../bilingual.ts'
import type { Metric } from '../metrics/table.ts'
import type { Scene } from '../scenes/scene.ts'
import type { Task } from '../tasks/task.ts'

export interface Lesson {
  /** Unique, and part of addresses. */
  readonly id: string
  readonly title: Bilingual
  readonly intro: Bilingual
  /** Each student has their own seed. */
  readonly sceneOf: (seed: number) => Scene
  readonly metrics: readonly Metric[]
  readonly tasks: readonly Task[]
  /** Offers the chart of the measured benchmark, because virtual time says nothing about throughput. */
  readonly showsBenchmark?: boolean
}
