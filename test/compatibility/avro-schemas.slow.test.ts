/**
 * Apache Avro judges drawn pairs of schemas as the registry does: which are valid, which reads what the other wrote, and what their one
 * text is. Runs where there is Java, and Maven to fetch Avro once. `npm run test:long avro` draws many more.
 */

import { expect, it } from 'vitest'
import { drawnPairs } from '../support/clients/avro/drawn-schemas.ts'
import { avroIsMissing, compareWithAvro } from '../support/clients/avro/oracle.ts'
import { unusualSchemas } from '../support/registry/unusual-schemas.ts'

const missing = await avroIsMissing()

it.skipIf(missing !== undefined)(
  `Apache Avro answers as the registry does${missing === undefined ? '' : ` (${missing})`}`,
  async () => {
    const { counts, differences } = await compareWithAvro([
      ...drawnPairs(300, 1),
      ...unusualSchemas.map(([, schema, text]) => [schema, text] as const),
    ])
    expect(differences).toEqual([])
    expect(Math.min(counts.yes, counts.no, counts.refused)).toBeGreaterThan(30)
  },
)
