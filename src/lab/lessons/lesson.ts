/** A lesson: a concept, a scene to experiment with, the metrics to watch, and graded tasks. */

import type { Bilingual } from '../bilingual.ts'
import type { Figure } from '../figures/figure.ts'
import type { Metric } from '../metrics/table.ts'
import type { Part } from '../motion/parts.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'
import type { Scene } from '../scenes/scene.ts'
import type { Task } from '../tasks/task.ts'
import type { Exhibit } from './exhibit.ts'
import type { Inspector } from './inspector.ts'

/** A view under the picture. `logs` is the scene's `view`, and `metadata` is the controllers' metadata log. */
export type Detail = 'metrics' | 'logs' | 'messages' | 'metadata' | 'bytes'

/** Captioned steps and a Send button, which replace the lesson's controls. */
export interface Guide {
  /** The keys of the records that the button sends, in turn. */
  readonly keys: readonly string[]
  readonly steps: readonly {
    readonly term: Bilingual
    readonly caption: Bilingual
    /** The parts of the picture that appear in this step. The first is highlighted. */
    readonly adds: readonly Part[]
  }[]
}

export interface Lesson {
  /** Unique, and part of addresses. */
  readonly id: string
  readonly title: Bilingual
  /** Where the menu lists it. Default: `chapter`. */
  readonly part?: 'chapter' | 'advanced'
  /** The idea in two or three sentences of plain text. The page finds the glossary's terms in it and explains them. */
  readonly concept: Bilingual
  /** One sentence under the picture: what to watch or try in this scene. */
  readonly intro: Bilingual
  /** The details that are open at first. Default: none. */
  readonly details?: readonly Detail[]
  /** The playing speed at first, in virtual seconds per real second. One of the player's speeds. Default: 1. */
  readonly speed?: number
  /** Each student has their own seed. */
  readonly sceneOf: (seed: number) => Scene
  /** Draws the lesson's subject in place of the cluster. A narrow figure has room for about six columns. */
  readonly figureAt?: (run: RecordedScene, atUs: number, isNarrow: boolean) => Figure
  readonly exhibit?: Exhibit
  /** What the detail `bytes` shows. The scene needs `keepsBytes`. */
  readonly inspector?: Inspector
  readonly metrics: readonly Metric[]
  readonly tasks: readonly Task[]
  readonly guide?: Guide
  /** Offers the chart of the measured benchmark, because virtual time says nothing about throughput. */
  readonly showsBenchmark?: boolean
}
