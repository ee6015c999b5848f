/** Durations as tests write them: `{ days: 7 }`, `{ hours: 1, minutes: 30 }`, or milliseconds. */

import { checkFields, type FieldKinds } from './checked-fields.ts'
import { ClusterError } from './cluster-error.ts'

/** The duration is the sum of the fields. */
export interface Duration {
  readonly days?: number
  readonly hours?: number
  readonly minutes?: number
  readonly seconds?: number
  readonly ms?: number
}

const fields: FieldKinds<Duration> = {
  days: 'a number',
  hours: 'a number',
  minutes: 'a number',
  seconds: 'a number',
  ms: 'a number',
}

/** Converts a duration to ms. @throws {ClusterError} if the result is negative or not a whole number */
export function millisecondsOf(duration: Duration | number): number {
  if (typeof duration !== 'number') checkFields(duration, 'a length of time', fields)
  const total = typeof duration === 'number' ? duration : sumOf(duration)
  if (Number.isSafeInteger(total) && total >= 0) return total
  throw new ClusterError(
    `${JSON.stringify(duration)} is not a length of time; give a whole number of milliseconds, 0 or more, or an object such as { days: 7 }`,
  )
}

function sumOf({ days = 0, hours = 0, minutes = 0, seconds = 0, ms = 0 }: Duration): number {
  return (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000 + ms
}
