/**
 * Compares the registry's verdicts on random pairs of Avro schemas with Apache Avro's.
 *
 * Prints the pairs on which they differ. Needs Java and Maven. 10 000 pairs take about a minute.
 */

import { drawnPairs } from '../../test/support/clients/avro/drawn-schemas.ts'
import { avroIsMissing, compareWithAvro } from '../../test/support/clients/avro/oracle.ts'
import { count, print, program, seed, skip } from '../runner/program.ts'

const SHOWN_MAX = 10

const { pairs, seed: drawnFrom } = program('avro', 'Compares verdicts on Avro schemas with Apache Avro’s.')
  .option('--pairs <n>', 'number of random pairs', count, 10_000)
  .option('--seed <n>', 'seed of the random pairs', seed, 1)
  .parse()
  .opts<{ readonly pairs: number; readonly seed: number }>()

const missing = await avroIsMissing()
if (missing !== undefined) skip(missing)
const { counts, differences } = await compareWithAvro(drawnPairs(pairs, drawnFrom))
for (const difference of differences.slice(0, SHOWN_MAX)) print(difference)
const { yes, no, refused } = counts
print(
  `${pairs} pairs of seed ${drawnFrom}: ${yes} can be read, ${no} cannot, ${refused} are not valid; ${differences.length} differences`,
)
process.exit(differences.length === 0 ? 0 : 1)
