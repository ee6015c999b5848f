/** The lessons follow chapter 1 of "Kafka: The Definitive Guide". `lessons.slow.test.ts` shows that doing nothing solves no task. */

import { expect, test } from 'vitest'
import { lessonNamed, lessons, lessonsAndFreePlay } from '../../../src/lab/lessons/table.ts'

/** The chapter's headings in order, each with the lessons that teach it. */
const headings: readonly (readonly [heading: string, lessons: readonly string[]])[] = [
  ['publish/subscribe messaging', ['pub-sub']],
  ['messages and batches', ['log', 'trade-off', 'batching']],
  ['schemas', ['schemas']],
  ['topics and partitions', ['keys']],
  ['producers and consumers', ['offsets', 'groups']],
  ['brokers and clusters', ['brokers', 'retention', 'compaction']],
  ['multiple clusters', ['mirroring']],
  ['multiple producers', ['many-clients']],
  ['multiple consumers', ['many-clients']],
  ['disk-based retention', ['retention']],
  ['scalability', ['scaling']],
  ['use cases', ['uses']],
]

test.for(headings)('"%s" has a graded lesson with a prediction and a challenge', ([, ids]) => {
  for (const id of ids) {
    expect(lessons).toContain(lessonNamed(id))
    expect(new Set(lessonNamed(id)!.tasks.map(({ kind }) => kind))).toEqual(new Set(['prediction', 'challenge']))
  }
})

test('the chapter comes first, in the order of its headings, and everything else is advanced', () => {
  const chapter = [...new Set(headings.flatMap(([, ids]) => ids))]
  expect(lessons.slice(0, chapter.length).map(({ id }) => id)).toEqual(chapter)
  expect(lessons.filter(({ part }) => part !== 'advanced').map(({ id }) => id)).toEqual(chapter)
})

test.for(lessonsAndFreePlay.filter(({ id }) => id !== 'start'))(
  '$id starts with a short concept in both languages',
  ({ concept }) => {
    expect(concept?.en).toMatch(/^.{100,330}$/)
    expect(concept?.ko).toMatch(/^(?=.*[가-힣]).{50,200}$/)
  },
)
