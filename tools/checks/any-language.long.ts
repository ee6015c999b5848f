/** `samsa chaos -- COMMAND` finds four common bugs on six clients, and passes the correct versions. The services are in `services`. */

import { count, program } from '../runner/program.ts'
import { tryCases } from './services/cases.ts'

const command = program('any-language', 'Runs samsa chaos on broken and correct services.')
  .option('--tries <count>', 'runs of each service', count, 5)
  .option('--jobs <count>', 'runs at a time', count, 3)
  .option('--only <pattern>', 'only the cases whose name matches, such as "go worker" or "passed"', '')
  .parse()
await tryCases(command.opts<{ tries: number; jobs: number; only: string }>())
