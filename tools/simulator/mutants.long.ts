/**
 * Checks that the simulator catches every mutant.
 *
 * `npm run test:long mutants PATTERN` hunts only the mutants whose names match.
 */

import { mutants } from '../../src/sim/mutants/table.ts'
import { program, runVitest } from '../runner/program.ts'

const SAMPLE_EVERY = 12

const command = program('mutants', 'Checks that the simulator catches every mutant.')
  .argument('[pattern]', 'a regular expression for the names of the mutants (default: all)')
  .option('--sample', `hunt every ${SAMPLE_EVERY}th of them, without shrinking the plans`)
  .parse()

const [pattern = '.'] = command.args
const { sample } = command.opts<{ readonly sample?: true }>()
const every = sample ? SAMPLE_EVERY : 1
const names = mutants
  .map(({ name }) => name)
  .filter((name) => new RegExp(pattern).test(name))
  .filter((_, index) => index % every === 0)
if (names.length === 0) command.error(`No mutant matches "${pattern}".`)
process.exitCode = await runVitest(['test/chaos/mutants.slow.test.ts'], {
  SAMSA_MUTANTS: `^(${names.join('|')})$`,
  SAMSA_SHRINK: sample ? '0' : '1',
})
