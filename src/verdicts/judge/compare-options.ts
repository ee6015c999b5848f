/** What a user can say about a comparison, and the places and fields that it leaves out. */

import type { Place } from '../outcome/outcome.ts'
import { isBookkeeping } from './masks.ts'

export interface CompareOptions {
  /** The places that are not compared, such as `audit`, and their fields, such as `orders.updated_by`. Default: none. */
  readonly ignore?: readonly string[]
  /** The places and fields that a written check covers, so that they do not count as unjudged. Default: none. */
  readonly checked?: readonly string[]
  /** With `exactly-once`, a record that is repeated in a topic is a finding. Default: `at-least-once`. */
  readonly expect?: 'at-least-once' | 'exactly-once'
  /** An input that is mentioned in one of these topics or tables is parked, not lost. Default: none. */
  readonly deadLetters?: readonly string[]
}

export function isDeadLetters(
  { kind, name }: Pick<Place, 'kind' | 'name'>,
  { deadLetters = [] }: CompareOptions,
): boolean {
  return kind === 'topic' && deadLetters.includes(name)
}

export function isLeftOut(place: Place, options: CompareOptions): boolean {
  return isDeadLetters(place, options) || namesOf(place).some((name) => options.ignore?.includes(name))
}

/** An entry also covers what is nested in its field. That of a record or a request may leave out `value.` or `body.`. */
export function isIgnoredField(
  place: Pick<Place, 'kind' | 'name'>,
  field: string,
  { ignore = [] }: CompareOptions,
): boolean {
  const paths = namesOf(place).flatMap((name) =>
    [field, field.replace(/^(value|body)\./, '')].map((each) => `${name}.${each}.`),
  )
  const isEntry = (entry: string) =>
    !namesOf(place).some((name) => name.startsWith(entry)) && paths.some((path) => path.startsWith(`${entry}.`))
  return isBookkeeping(place, field) || ignore.some(isEntry)
}

/** A table may be named without its database, and a host stands for all its routes. */
function namesOf({ kind, name }: Pick<Place, 'kind' | 'name'>): readonly string[] {
  if (kind === 'host') return [name, name.split('/', 1)[0]!]
  return kind === 'table' || kind === 'keys' ? [name, name.slice(name.indexOf('.') + 1)] : [name]
}
