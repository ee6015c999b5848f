/** Checks that any run of a scene can be drawn. */

import { expect } from 'vitest'
import { lostRecords } from '../../../src/lab/metrics/measures.ts'
import { filmOf } from '../../../src/lab/motion/film/film.ts'
import { subjectOfScene } from '../../../src/lab/motion/film/scene-subject.ts'
import { frameOf } from '../../../src/lab/motion/frame/frame.ts'
import { picturesAt, type RecordedScene } from '../../../src/lab/recording/recorded-scene.ts'

const FRAMES = 8

/** Draws some frames, alternately wide and narrow. At the end, the ghosts must be the records that the metric counts. */
export function expectDrawable(run: RecordedScene): void {
  const film = filmOf(subjectOfScene(run))
  for (let index = 0; index <= FRAMES; index++) {
    const width = index % 2 === 0 ? 880 : 366
    const { shapes } = frameOf(film, (index * run.endUs) / FRAMES + 30_000, { language: 'ko', width, height: 400 })
    expect(JSON.stringify(shapes)).not.toMatch(/undefined|null|NaN|Infinity/)
    expect(new Set(shapes.map(({ key }) => key)).size).toBe(shapes.length)
  }
  if ([...picturesAt(run, run.endUs).values()].some(({ leader }) => leader < 0)) return
  const ghosts = [...film.histories.values()].flatMap((history) => history.lostAt(run.endUs))
  expect(ghosts).toHaveLength(lostRecords(run, run.endUs))
}
