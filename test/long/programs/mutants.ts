/**
 * Checks that the simulator catches every mutant.
 *
 * `npm run test:long mutants PATTERN` hunts only the mutants whose names match. Takes about a quarter of an hour.
 */

import { program, runVitest } from './program.ts'

const [pattern] = program('mutants', 'Checks that the simulator catches every mutant.')
  .argument('[pattern]', 'a regular expression for the names of the mutants (default: all)')
  .parse().args

if (pattern !== undefined) process.env['SAMSA_MUTANTS'] = pattern
process.exitCode = await runVitest('vitest.mutants.config.ts')
