/** Looks up a mutant named on the command line. This is a separate file so that a broker starts without loading the mutants. */

import type { Mutant } from '../sim/mutants/mutant.ts'
import { similarMutants } from '../sim/mutants/similar-mutants.ts'
import { mutantNamed, mutants } from '../sim/mutants/table.ts'
import { wrongUsage } from './command-error.ts'

/** Returns the mutant with that name. @throws {CommandError} that suggests the nearest names. */
export function knownMutant(name: string): Mutant {
  const found = mutantNamed(name)
  if (found !== undefined) return found
  if (name === 'list') throw wrongUsage(`--mutant takes one of: ${mutants.map((mutant) => mutant.name).join(', ')}`)
  const similar = similarMutants(name)
  const hint = similar.length === 0 ? '.' : `; did you mean ${similar.join(' or ')}?`
  throw wrongUsage(`there is no mutant ${name}${hint} "samsa mutants --list" shows all ${mutants.length}`)
}
