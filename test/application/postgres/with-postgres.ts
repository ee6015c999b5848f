/** Runs the body of a `main` that has a PostgreSQL. */

import { pathOfPackage, runMain } from '../../support/applications/one-process.ts'

/** `ask` resolves to the values of the rows as text, or to the code of the error. `timed` adds the virtual seconds. */
export const CLIENT = `import pg from ${pathOfPackage('pg')}
import { setTimeout as sleep } from 'node:timers/promises'
async function connect(options) {
  const client = new pg.Client({ host: 'db', user: 'app', ...options }).on('error', () => {})
  await client.connect()
  const ask = (text, values) => client.query({ text, values, rowMode: 'array', types: { getTypeParser: () => String } })
    .then((result) => [result].flat().at(-1).rows.join(' ') || 'ok', (error) => error.code ?? 'closed')
  return Object.assign(ask, { client })
}
const timed = async (work, start = Date.now()) => await work + ' ' + Math.round((Date.now() - start) / 1000)
const { log } = console
`

export function runWithPostgres(
  body: string,
  { database = '', fields = '', ...rest }: Parameters<typeof runMain>[1] & { database?: string } = {},
) {
  return runMain(body, {
    ...rest,
    head: CLIENT,
    fields: `databases: { db: { kind: 'postgres', ${database} } }, ${fields}`,
  })
}
