/** The option with which the lab's programs select lessons. */

import { Option } from 'commander'
import type { Lesson } from '../../src/lab/lessons/lesson.ts'
import { lessonsAndFreePlay } from '../../src/lab/lessons/table.ts'

export const lessonsOption = new Option('--lessons <ids...>', 'only these lessons').choices(
  lessonsAndFreePlay.map(({ id }) => id),
)

export function chosenLessons(ids: readonly string[] | undefined): readonly Lesson[] {
  return lessonsAndFreePlay.filter(({ id }) => ids?.includes(id) ?? true)
}
