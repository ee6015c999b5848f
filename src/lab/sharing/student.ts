/** Each student gets a scene with their own numbers, so that answers cannot be copied. */

import { hashText } from '../../sim/draws/mixing.ts'

export interface Student {
  readonly name: string
  /** The student number, as `studentNumberOf` returns it. If it is empty, the name identifies the student. */
  readonly number: string
}

/** The owner of the scene that is shown to a whole class. */
export const anonymous: Student = { name: '', number: '' }

export const NAME_LENGTH_MAX = 100
const NUMBER_LENGTH_MAX = 30

/** The seed of the scene that is shown to a whole class. */
const CLASS_SEED = 1

/** Letters in upper case and digits, so that `2024-12345` and `２０２４ 12345` are the same number. */
export function studentNumberOf(text: string): string {
  return text
    .normalize('NFKC')
    .replace(/[^0-9a-z]/gi, '')
    .toUpperCase()
    .slice(0, NUMBER_LENGTH_MAX)
}

/**
 * Equal for two entries of the same student, and empty for `anonymous`. A student with a number can correct the name
 * without losing work. Names are compared without case, surrounding spaces and Unicode composition.
 */
export function identityOf({ name, number }: Student): string {
  return number === '' ? name.normalize('NFC').trim().toLowerCase() : `No. ${number}`
}

export function seedOf(name: string, number = ''): number {
  const identity = identityOf({ name, number })
  return identity === '' ? CLASS_SEED : 2 + hashText(identity)
}

/** The number and the name, in the order of a class list. */
export function labelOf({ name, number }: Student): string {
  return `${number} ${name}`.trim()
}
