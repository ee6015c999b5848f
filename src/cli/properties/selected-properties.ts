/** The properties that the arguments of `samsa properties` select. */

import { guarantees } from '../../properties/harness/property.ts'
import { selectedBy } from '../../properties/harness/selection.ts'
import { type AnyProperty, allProperties } from '../../properties/runner/catalog.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'

/** In the order of the catalog. No words select all. @throws {CommandError} if a word selects none */
export function selectedProperties(words: readonly string[], all = allProperties()): readonly AnyProperty[] {
  const unknown = words.find((word) => selectedBy(word, all).length === 0)
  if (unknown !== undefined) {
    throw wrongUsage(
      `there is no guarantee, part or property "${printable(unknown)}"; the guarantees are ${guarantees.join(', ')}, and --list shows the rest`,
    )
  }
  const selected = new Set(words.flatMap((word) => selectedBy(word, all)))
  return all.filter((property) => words.length === 0 || selected.has(property))
}
