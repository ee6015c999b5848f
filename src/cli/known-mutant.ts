/** Looks up a mutant named on the command line. This is a separate file so that a broker starts without loading the mutants. */

import type { Mutant } from '../sim/mutants/mutant.ts'
import { similarMutants } from '../sim/mutants/similar-mutants.ts'
import { mutantNamed, mutants } from '../sim/mutants/table.ts'
import { similar as similarNames } from '../world/nearest-name.ts'
import { wrongUsage } from './command-error.ts'

/** Returns the mutant with that name, which may be one of a user's `own`. @throws {CommandError} that suggests the nearest names. */
export function knownMutant(name: string, own: readonly Mutant[] = []): Mutant {
  const found = own.find((mutant) => mutant.name === name) ?? mutantNamed(name)
  if (found !== undefined) return found
  if (name === 'list')
    throw wrongUsage(`--mutant takes one of: ${[...mutants, ...own].map((mutant) => mutant.name).join(', ')}`)
  const ownNames = own.map((mutant) => mutant.name)
  const similar = [...similarNames(name, ownNames), ...similarMutants(name)]
  const hint = similar.length === 0 ? '.' : `; did you mean ${similar.join(' or ')}?`
  const ofExtension = own.length === 0 ? '' : `, and the extension has ${ownNames.join(', ')}`
  throw wrongUsage(`there is no mutant ${name}${hint} "samsa mutants --list" shows all ${mutants.length}${ofExtension}`)
}
