/** Makes the files from which each run starts its PostgreSQL: an empty server, samsa's functions, the schema and the migration. */

import { ApplicationError } from '../../application-error.ts'
import type { PostgresDefinition } from '../databases/definition.ts'
import type { DatabasePlace, PreparedDatabase } from '../databases/engine.ts'
import { Bridge } from '../databases/real/bridge.ts'
import { Keeper } from '../databases/real/keeper.ts'
import { START_US } from '../databases/running-database.ts'
import { runMigration } from './migration.ts'
import { PostgresEngine } from './postgres-engine.ts'
import { ServerError } from './protocol/backend.ts'
import { fieldOf, toBytes, toText } from './protocol/messages.ts'
import type { Image } from './server/data-folder.ts'
import { findInstallation } from './server/installation.ts'
import { Server, type Tools } from './server/server.ts'
import { SessionFile } from './server/session-file.ts'
import { OVERRIDES } from './sql/overrides.ts'
import { type Sql, SqlReader } from './sql/sql.ts'

/** A user's function may be named like an unreserved keyword, so those count only if a parenthesis can follow them. */
const BUILT_INS = `SELECT proname::text FROM pg_proc UNION SELECT word FROM pg_get_keywords() WHERE catcode <> 'U'
  OR word = ANY ('{by,columns,cube,escape,filter,materialized,operator,over,range,repeatable,rollup,rows,sets,varying,zone}')`

/** A byte order mark of each file, two commands that pg_dump adds, and the choice of a database, because all names lead to one. */
const SKIPPED =
  /(?<=^|;)(\ufeff|[ \t]*(\\((un)?restrict|c|connect) .*|CREATE DATABASE [^;]{1,500};|SELECT 'CREATE DATABASE [^;\\]{1,500}\\gexec))/gim

/** By the name of the database. The applications of one thread take turns, so they share these. */
const servers = new Map<string, Server>()
let empty: Promise<{ readonly image: Image; readonly sql: SqlReader }> | undefined
let found: Promise<Tools> | undefined

/** @throws {ApplicationError} */
export async function prepare(
  { schema, migrate }: PostgresDefinition,
  place: DatabasePlace,
): Promise<PreparedDatabase> {
  if (schema?.includes('\0'))
    throw new ApplicationError(
      `${place.file}: the schema of ${place.name} has zero bytes, as a file in UTF-16 does; save it as UTF-8`,
    )
  found ??= findTools()
  const tools = await found
  const server = servers.getOrInsertComputed(place.name, () => new Server(tools, servers.size))
  empty ??= createEmpty(server)
  const { image: base, sql } = await empty
  const warnings = new Set<string>()
  const fill = async (): Promise<void> => {
    const script = sql.read(toBytes(schema?.replace(SKIPPED, (text) => text.replace(/./g, '')) ?? ''))
    for (const warning of script.warnings) warnings.add(`a statement uses ${warning}`)
    runSchema(server, script, place)
    if (migrate !== undefined)
      await runMigration(
        place,
        (clock) => new PostgresEngine(server, sql, { ...clock, warn: (text) => warnings.add(text) }),
      )
  }
  const image = (schema ?? migrate) === undefined ? base : await server.derive(base, fill)
  return {
    version: tools.installation.version,
    async start(context) {
      for (const warning of warnings) context.warn(warning)
      await server.start(image)
      return new PostgresEngine(server, sql, context)
    },
  }
}

async function findTools(): Promise<Tools> {
  const installation = findInstallation()
  const [keeper, bridge] = await Promise.all([Keeper.ofThisThread(), Bridge.ofThisThread()])
  return { installation, keeper, bridge }
}

async function createEmpty(server: Server): NonNullable<typeof empty> {
  let builtIns: readonly string[] = []
  const image = await server.derive(await server.create(), () => {
    const backend = server.connect()
    backend.call([{ type: 'Q', body: `${OVERRIDES}\0` }])
    builtIns = backend.column(BUILT_INS)
    backend.close()
  })
  return { image, sql: new SqlReader(builtIns) }
}

function runSchema(server: Server, { rewritten, refused, pattern }: Sql, { file, name }: DatabasePlace): void {
  const subject = `${file}: the schema of ${name}`
  if (refused !== undefined)
    throw new ApplicationError(`${subject} uses ${refused}, which cannot be simulated; leave it out`)
  if (/\bcopy [^;]* from stdin\b/.test(pattern))
    throw new ApplicationError(`${subject} has the data of a COPY; use INSERT, or run psql in \`migrate\``)
  const backend = server.connect()
  const sessionFile = new SessionFile(server.folder.path, backend.pid, 0)
  sessionFile.write(START_US)
  try {
    for (const text of ['SET seed = 0.5', rewritten, 'COMMIT']) backend.call([{ type: 'Q', body: `${text}\0` }])
  } catch (error) {
    if (!(error instanceof ServerError)) throw error
    const position = Number(fieldOf(error.response, 'P'))
    const line = [...toText(rewritten)].slice(0, position).filter((character) => character === '\n').length + 1
    throw new ApplicationError(`${subject} fails${position > 0 ? ` in its line ${line}` : ''}: ${error.message}`)
  } finally {
    backend.close()
    sessionFile.remove()
  }
}
