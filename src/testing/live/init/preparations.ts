/** What the user must do before a test, because init builds nothing and starts no server. */

import type { Compose } from '../../../project/compose.ts'
import type { SourceTree } from '../../../project/programs/found-program.ts'
import { portablePath } from '../../../project/project-files.ts'
import { sqlIn } from '../../../project/sql-files.ts'
import { asTyped } from '../../../real/shell.ts'
import { abridged } from '../../../render/figures.ts'
import { kinds } from './addresses.ts'
import type { Survey } from './survey.ts'
import type { Server } from './wiring.ts'

const NEEDS_ENV_FILE = /err :?= (godotenv\.Load|viper\.ReadInConfig|cleanenv\.ReadConfig)/
const CREATES_TABLES =
  /flyway|liquibase|(ddl.auto|database.generation)=(update|create|drop)|create_all|AutoMigrate|goose\.Up|migrate\.New|CREATE TABLE/i

/** One sentence for each step. */
export function preparationsOf(
  surveys: readonly Survey[],
  servers: readonly Server[],
  tree: SourceTree,
  compose: Compose,
): readonly string[] {
  const builds = surveys.flatMap(({ program: { build, sources } }) =>
    build === undefined
      ? []
      : `${sources[0]!.endsWith('.py') ? 'Install its packages' : 'Build, also after each change'}: ${build.map(asTyped).join(' ')}`,
  )
  const copies = surveys
    .flatMap(({ text, settings }) => (NEEDS_ENV_FILE.test(text) ? settings : []))
    .flatMap(({ file }) =>
      /\.env\.(example|sample|template|dist)$/.test(file)
        ? `Copy ${portablePath(file)} to .env, if the service does not start without one.`
        : [],
    )
  const unset = surveys
    .flatMap(({ settings }) => settings)
    .flatMap(({ variable = '', value }) =>
      value === '' && /TOPIC|GROUP/.test(variable) ? `Add ${variable} to env, unless it has a default.` : [],
    )
  const needsTables =
    servers.some(({ address }) => /postgres|mysql/.test(address.kind)) &&
    !surveys.some(({ text }) => CREATES_TABLES.test(text))
  return [
    ...new Set([
      ...builds,
      ...copies,
      ...unset,
      ...servers.map((server) => startOf(server, compose)),
      ...(needsTables ? [tablesIn(tree, servers)] : []),
    ]),
  ]
}

function startOf({ name, port, target, address: { kind, container, setting } }: Server, { files }: Compose): string {
  const [, user, database] = /\/\/([^:@]*).*\/(.*)/.exec(target) ?? []
  const what = kind === 'other' ? `a server or a mock for ${setting.name}` : kinds[kind].title
  const login = user === undefined ? '' : `, with the user ${user} and the database ${database}`
  const how =
    container?.server !== undefined && container.ports.some(({ published }) => published === port)
      ? `: docker compose -f ${files.map(portablePath).map(asTyped).join(' -f ')} up -d ${asTyped(container.name)}`
      : /^\d+$/.test(name)
        ? `. The service has port ${name} built in, so leave that free for samsa's relay.`
        : '.'
  return `Start ${what} at 127.0.0.1:${port}${login}${how}`
}

function tablesIn(tree: SourceTree, servers: readonly Server[]): string {
  if (tree.named(/^alembic\.ini$/).length > 0) return 'Create the tables in that database with Alembic.'
  const mounted = servers.flatMap(({ address }) => address.container?.initSql ?? []).map(portablePath)
  const files = [...new Set([...mounted, ...sqlIn(tree.files.map(portablePath))])]
  return `Create the tables in that database, unless it has them${files.length > 0 ? `: see ${abridged(files, 3)}` : ''}.`
}
