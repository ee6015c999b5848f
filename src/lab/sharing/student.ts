/** Each student gets a scene with their own numbers, so that answers cannot be copied. */

import { hashText } from '../../sim/draws/mixing.ts'

/** The seed of the scene that is shown to a whole class. */
const EVERYBODYS = 1

/** The seed ignores case, surrounding spaces and Unicode composition. */
export function seedOf(student: string): number {
  const name = student.normalize('NFC').trim().toLowerCase()
  return name === '' ? EVERYBODYS : 2 + hashText(name)
}
