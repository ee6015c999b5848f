/**
 * Runs the whole test suite, including what `npm test` samples or leaves out.
 *
 * That adds all random draws and simulated seeds (`test/support/amount.ts`), and the files `*.slow.test.ts` and `*.night.test.ts`: most
 * tests with Apache Kafka, the installed package, and every documented command and example. Takes about two hours on two cores.
 */

import { Option } from 'commander'
import { filesIn } from '../../test/support/source-tree.ts'
import { program, runVitest } from './program.ts'

const command = program('thorough', 'Runs the whole test suite in full.')
  .argument('[filters...]', 'run only the test files whose path contains one of these')
  .option('--sample', 'run only the files *.slow.test.ts, with sampled amounts, as every push does')
  .addOption(new Option('--night', 'run only the files *.night.test.ts, with sampled amounts').conflicts('sample'))
  .parse()

const filters = command.args
const { sample, night } = command.opts<{ readonly sample?: true; readonly night?: true }>()
process.exitCode =
  sample || night
    ? await runVitest(filesOf(sample ? 'slow' : 'night'))
    : await runVitest(filters, { SAMSA_THOROUGH: '1' })

function filesOf(tier: string): readonly string[] {
  const isChosen = (file: string) => filters.length === 0 || filters.some((filter) => file.includes(filter))
  const files = filesIn('test', `.${tier}.test.ts`).filter(isChosen)
  return files.length > 0 ? files : command.error(`No file *.${tier}.test.ts has ${filters.join(' or ')} in its path.`)
}
