/** `samsa chaos -- COMMAND` finds each bug of `any-language` within a minute. That is elapsed time, so it needs an idle machine. */

import { count, program } from '../runner/program.ts'
import { tryCases } from './services/cases.ts'

const FOUND_WITHIN_S = 60

const command = program('any-language-times', 'Measures how soon samsa chaos finds the bugs of the broken services.')
  .option('--tries <count>', 'runs of each service', count, 5)
  .option('--only <pattern>', 'only the cases whose name matches, such as "go worker"', '')
  .parse()
await tryCases({ ...command.opts<{ tries: number; only: string }>(), jobs: 1, withinS: FOUND_WITHIN_S })
