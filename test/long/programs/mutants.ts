/**
 * Checks that the simulator catches every mutant.
 *
 * `npm run test:long mutants PATTERN` hunts only the mutants whose names match.
 */

import { mutants } from '../../../src/sim/mutants/table.ts'
import { program, runVitest } from './program.ts'

const SAMPLE_EVERY = 6
/** Its hunt takes longer than the rest of the sample together. `test/chaos/rare-mutant.test.ts` replays a plan that catches it. */
const NOT_IN_SAMPLE = 'kip-279-an-end-without-its-epoch'

const command = program('mutants', 'Checks that the simulator catches every mutant.')
  .argument('[pattern]', 'a regular expression for the names of the mutants (default: all)')
  .option('--sample', `hunt every ${SAMPLE_EVERY}th of them`)
  .parse()

const [pattern = '.'] = command.args
const every = command.opts<{ readonly sample?: true }>().sample ? SAMPLE_EVERY : 1
const names = mutants
  .map(({ name }) => name)
  .filter((name) => new RegExp(pattern).test(name))
  .filter((name, index) => every === 1 || (index % every === 0 && name !== NOT_IN_SAMPLE))
if (names.length === 0) command.error(`No mutant matches "${pattern}".`)
process.exitCode = await runVitest(['test/chaos/mutants.test.ts'], { SAMSA_MUTANTS: `^(${names.join('|')})$` })
