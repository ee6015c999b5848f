/** What the files of a Node service, and of the workspace around it, tell about it. */

import { dirname, join } from 'node:path'
import { isFile, portablePath, projectFiles, readEnvFile, readText } from '../../../project/project-files.ts'
import { aliasHookOf, entryOf, SCRIPT } from './entry.ts'
import { type PrismaProject, prismaProjectOf } from './prisma.ts'
import { guessRoutes } from './routes.ts'
import { linkedPackages, manifestIn, ownFolders, projectOf, sharedFiles, workspaceOf } from './workspace.ts'

/** Paths are relative, with slashes. */
export interface Project {
  readonly entry: string
  readonly aliasHook: string | undefined
  readonly hasPostgres: boolean
  readonly hasRedis: boolean
  readonly hasMongodb: boolean
  /** The name that its URL of MongoDB asks for. */
  readonly replicaSet: string | undefined
  readonly hasRegistry: boolean
  /** The SQL files that create the schema, in order. */
  readonly migrations: readonly string[]
  readonly hasWayDown: boolean
  /** The folder of Knex's migrations. */
  readonly knexFolder: string | undefined
  readonly prisma: PrismaProject | undefined
  /** The service's own comes first, and then that of the workspace. */
  readonly envFiles: readonly string[]
  /** Values for the variables that the code reads without a default, as far as their names tell. */
  readonly env: Readonly<Record<string, string>>
  /** The requests that it may serve, such as `POST /orders`. */
  readonly routes: readonly string[]
  /** Names that fit the patterns to which it may subscribe. */
  readonly matchedTopics: readonly string[]
  /** Names like those of dead-letter topics. One that begins with a dot or a hyphen is a suffix. */
  readonly deadLetters: readonly string[]
}

/** The line of a migration from which it undoes itself, for dbmate, node-pg-migrate and goose. */
export const WAY_DOWN = /^--.*(migrate:down|down migration|goose down)/im
/** Tracers that are slow to load or call servers of their own, and the variable that turns each off. */
const tracers = [
  [/^@opentelemetry\/sdk-node$/, 'OTEL_SDK_DISABLED', 'true'],
  [/^dd-trace$/, 'DD_TRACE_ENABLED', 'false'],
  [/^newrelic$/, 'NEW_RELIC_ENABLED', 'false'],
] as const
/** `process.env.NAME`, and `config.get('NAME')` of NestJS. */
const READ_WITHOUT_DEFAULT =
  /(?:\benv(?:\.|\[['"])|\.get\w*(?:<\w+>)?\(['"](?=\w+['"]\)))([A-Z][A-Z\d_]+)\b(?!['"\])]*\s*(?:\|\||\?\?))/g

/** The literal start of a regular expression in `subscribe({ topic: /^orders/ })`, or in a setting. */
const PATTERN = /\b(?:topics?:|default:|\w*topics? =)\s*\[?\/\^?((?:[\w-]|\\\.){1,200})/gi
const REPLICA_SET = /\breplicaSet(?:=|: *['"])([\w.-]{1,100})/
const DEAD_LETTERS = /(?<=['"`}])[\w.-]*(?:dlq|dlt|dead[._-]?letters?|(?<=[.-])DL[QT])[\w.-]*(?=['"`])/g

const guesses: readonly (readonly [RegExp, string])[] = [
  [/BROKERS?(_URLS?)?$|BOOTSTRAP|KAFKA_URL/, 'localhost:9092'],
  [/REGISTRY_(URL|HOST)/, 'http://schema-registry:8081'],
  [/REDIS.*_UR[IL]$/, 'redis://localhost:6379'],
  [/MONGO.*(UR[IL]|CONNECTION(_STRING)?)$/, 'mongodb://localhost:27017/app'],
  [/MONGO.*PORT$/, '27017'],
  [/(DATABASE|DB|POSTGRES|PG).*_UR[IL]$/, 'postgres://app:secret@localhost:5432/app'],
  [/KAFKA.*PORT$/, '9092'],
  [/REDIS.*PORT$/, '6379'],
  [/(DATABASE|DB|POSTGRES|PG).*PORT$/, '5432'],
  [/(^|_)PORT$/, '3000'],
  [/HOST$/, 'localhost'],
  [/SECRET$|PASS(WORD)?$|_USER(NAME)?$|(DATABASE|DB)_NAME$|POSTGRES_DB$|(GROUP|CLIENT)_ID$/, 'app'],
]

/** `named` is the entry, or the service's folder. @throws {ApplicationError} */
export function readProject(named: string | undefined): Project {
  const entry = entryOf(named)
  const workspace = workspaceOf(projectOf(entry))
  const linked = linkedPackages(workspace)
  const packages = [...ownFolders(workspace), ...linked]
    .map(manifestIn)
    .flatMap((each) => Object.keys({ ...each.dependencies, ...each.devDependencies }))
  const uses = (pattern: RegExp) => packages.some((name) => pattern.test(name))
  const own = withoutTests(projectFiles(workspace.folder))
  const files = [...new Set([...own, ...withoutTests([...linked.flatMap(projectFiles), ...sharedFiles(workspace)])])]
  const envFiles = ownFolders(workspace)
    .flatMap((folder) => ['.env', '.env.example', '.env.sample'].map((name) => join(folder, name)).find(isFile) ?? [])
    .map(portablePath)
  const given = Object.assign({}, ...envFiles.toReversed().map(readEnvFile))
  const sources = files.filter((path) => SCRIPT.test(path)).map(readText)
  const variables = sources
    .flatMap((text) => [...text.matchAll(READ_WITHOUT_DEFAULT)].map(([, name]) => name!))
    .filter((name) => !Reflect.get(given, name))
  const prisma = prismaProjectOf(files, given)
  const migrations =
    [prisma?.migrations ?? [], ...[own, files].map(migrationsIn)].find(({ length }) => length > 0) ?? []
  const migrationScript = files.find((path) => /(^|\/)migrations\/[^/]+\.[cm]?[jt]s$/.test(path))
  const hasPostgres =
    prisma !== undefined || uses(/^(pg|pg-promise|postgres|slonik|@prisma\/adapter-pg|@mikro-orm\/postgresql)$/)
  const hasMongodb = uses(/^(mongodb|mongoose|@(nestjs\/mongoose|typegoose\/typegoose|(fastify|mikro-orm)\/mongodb))$/)
  const asMeant = (name: string) => (hasMongodb && !hasPostgres ? name.replace(/DATABASE|DB/, 'MONGO_$&') : name)
  const texts = [...sources, JSON.stringify(Object.values(given))]
  return {
    entry: portablePath(entry),
    aliasHook: aliasHookOf(entry, workspace.folder),
    hasPostgres,
    hasRedis: uses(/^(?!@types).*(redis|valkey)|^bull(mq)?$/),
    hasMongodb,
    replicaSet: texts.map((text) => REPLICA_SET.exec(text)?.[1]).findLast((name) => name !== undefined),
    hasRegistry: uses(/schema-?registry/),
    migrations,
    hasWayDown: migrations.some((path) => WAY_DOWN.test(readText(path))),
    knexFolder: uses(/^knex$/) ? migrationScript && dirname(migrationScript) : undefined,
    prisma,
    envFiles,
    routes: guessRoutes(sources),
    matchedTopics: sources.flatMap((text) =>
      [...text.matchAll(PATTERN)].map(([, start]) => start!.replaceAll('\\', '')),
    ),
    deadLetters: [...new Set(texts.flatMap((text) => text.match(DEAD_LETTERS) ?? []))],
    env: Object.fromEntries([
      ...variables.map((name) => [name, guessOf(name, asMeant(name))]).filter(([, value]) => value !== undefined),
      ...Object.entries(prisma?.env ?? {}),
      ...tracers.filter(([pattern]) => uses(pattern)).map(([, name, value]) => [name, value]),
    ]),
  }
}

/** `meant` says which database a name such as DB_URL is for. */
function guessOf(name: string, meant: string): string | undefined {
  return /(^|_)TOPIC(_NAME)?$/.test(name) ? name.toLowerCase() : guesses.find(([pattern]) => pattern.test(meant))?.[1]
}

function withoutTests(files: readonly string[]): readonly string[] {
  return files.map(portablePath).filter((path) => !/(^|[/._])(tests?|spec|sim)[/._]/.test(path))
}

function migrationsIn(files: readonly string[]): readonly string[] {
  const all = files.filter((path) => path.endsWith('.sql') && !/(\b|_)(down|undo)\b/.test(path))
  const steps = all.filter((path) => /(migrations?|drizzle)\//.test(path))
  const chosen = steps.length > 0 ? steps : all.filter((path) => /schema|init/.test(path))
  return chosen.sort(new Intl.Collator('en', { numeric: true }).compare)
}
