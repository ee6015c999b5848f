/** The properties that the arguments of `samsa properties` select. */

import { isDesignOf, type LoadedExtension } from '../../extension/load-extension.ts'
import { type Description, guarantees, OWN_PART } from '../../properties/harness/property.ts'
import { selectedBy } from '../../properties/harness/selection.ts'
import { allProperties, isOfCluster, OWN_INVARIANTS, ownProperties } from '../../properties/runner/catalog.ts'
import { printable } from '../../render/printable.ts'
import { mutantNames } from '../../sim/mutants/combined.ts'
import { wrongUsage } from '../command-error.ts'
import { plantableNames } from '../extension-option.ts'
import { refusal } from '../user-files.ts'

/** In the order of the catalog. No words select all. @throws {CommandError} if a word selects none */
export function selectedProperties(
  words: readonly string[],
  all: readonly Description[] = allProperties(),
): readonly Description[] {
  const unknown = words.find((word) => selectedBy(word, all).length === 0)
  if (guarantees.some((guarantee) => guarantee === unknown))
    throw wrongUsage(`no property of the extension has the guarantee ${unknown}; --list shows what there is`)
  if (unknown !== undefined) {
    throw wrongUsage(
      `there is no guarantee, part or property "${printable(unknown)}"; the guarantees are ${guarantees.join(', ')}, and --list shows the rest`,
    )
  }
  const selected = new Set(words.flatMap((word) => selectedBy(word, all)))
  return all.filter((property) => words.length === 0 || selected.has(property))
}

/** Those of the extension come first. @throws {CommandError} if there are none, or if a name is ambiguous */
export function availableProperties(extension: LoadedExtension | undefined, isAlone: boolean): readonly Description[] {
  const builtIn = allProperties()
  if (extension === undefined) return builtIn
  const { file, properties } = extension
  const taken = properties.find(({ name }) => name === OWN_INVARIANTS || selectedBy(name, builtIn).length > 0)
  if (taken !== undefined)
    throw refusal(`${file}: ${taken.name} already selects built-in properties; give yours another name`)
  const own = ownProperties(extension)
  if (!isAlone) return [...own, ...builtIn]
  if (own.length > 0) return own
  throw refusal(`${file} has neither properties nor invariants, so --only-extension would check nothing`)
}

/** A built-in property of a single part checks Kafka's own mechanism, so it cannot judge a design. @throws {CommandError} if none is left */
export function selectedFor(
  mutant: string | undefined,
  extension: LoadedExtension | undefined,
  selected: readonly Description[],
): readonly Description[] {
  if (!isDesignOf(extension, mutant)) return selected
  const judges = selected.filter((property) => isOfCluster(property) || property.parts.includes(OWN_PART))
  if (judges.length > 0) return judges
  throw wrongUsage(
    `the built-in properties of single parts check how Kafka works, so they cannot judge the design ${mutant}; select "cluster" or a property of your own`,
  )
}

/** The names of the extension's properties that are not selected. @throws {CommandError} if nothing of the extension is used */
export function leftOutOf(
  extension: LoadedExtension,
  selected: readonly Description[],
  mutant: string | null,
): readonly string[] {
  const own = ownProperties(extension).map(({ name }) => name)
  const leftOut = own.filter((name) => !selected.some((each) => each.name === name))
  const mutants = plantableNames(extension)
  if (
    leftOut.length < own.length ||
    mutantNames(mutant).some((name) => mutants.includes(name)) ||
    (selected.some(isOfCluster) && extension.invariants.length > 0)
  )
    return leftOut
  const choices = [...own, ...mutants.map((name) => `--mutant ${name}`)]
  throw refusal(`nothing of ${extension.file} would be used; add ${choices.join(' or ')}`)
}
