/**
 * Runs the whole test suite, including what `npm test` samples or leaves out.
 *
 * That adds all random draws and simulated seeds (`test/support/amount.ts`) and the slow files (`test/slow-tests.ts`): most tests with
 * Apache Kafka, the installed package, and every documented command and example. Takes about two hours on two cores.
 */

import { slowSample } from '../../slow-tests.ts'
import { program, runVitest } from './program.ts'

const command = program('thorough', 'Runs the whole test suite in full.')
  .argument('[filters...]', 'run only the test files whose path contains one of these')
  .option('--sample', 'run only the slow files that are chosen for every push, with sampled amounts')
  .parse()

const isSample = command.opts<{ readonly sample?: true }>().sample === true
if (isSample && command.args.length > 0) command.error('Use either --sample or filters, not both.')
process.exitCode = isSample ? await runVitest(slowSample) : await runVitest(command.args, { SAMSA_THOROUGH: '1' })
