/** What the files in the current folder tell about a Node service. */

import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { messageOf } from '../../../world/message-of.ts'
import { ApplicationError } from '../application-error.ts'
import { isFile, portablePath, projectFiles, readEnvFile, readText } from '../code/project-files.ts'

/** Paths are relative, with slashes. */
export interface Project {
  readonly entry: string
  readonly hasPostgres: boolean
  readonly hasRedis: boolean
  readonly hasRegistry: boolean
  /** The SQL files that create the schema, in order. */
  readonly migrations: readonly string[]
  readonly hasWayDown: boolean
  /** The folder of Knex's migrations. */
  readonly knexFolder: string | undefined
  readonly envFile: string | undefined
  /** Values for the variables that the code reads without a default, as far as their names tell. */
  readonly env: Readonly<Record<string, string>>
}

interface Manifest {
  readonly main?: unknown
  readonly scripts?: Readonly<Record<string, unknown>>
  readonly dependencies?: object
  readonly devDependencies?: object
}

const SCRIPT = /\.[cm]?[jt]s$/
const ENTRIES_MAX = 5
/** The line of a migration from which it undoes itself, for dbmate, node-pg-migrate and goose. */
export const WAY_DOWN = /^--.*(migrate:down|down migration|goose down)/im
/** Tracers that are slow to load or call servers of their own, and the variable that turns each off. */
const tracers = [
  [/^@opentelemetry\/sdk-node$/, 'OTEL_SDK_DISABLED', 'true'],
  [/^dd-trace$/, 'DD_TRACE_ENABLED', 'false'],
  [/^newrelic$/, 'NEW_RELIC_ENABLED', 'false'],
] as const
const usualEntries = ['src/', ''].flatMap((folder) => ['main', 'index', 'server', 'app'].map((name) => folder + name))
/** `process.env.NAME`, and `config.get('NAME')` of NestJS. */
const READ_WITHOUT_DEFAULT =
  /(?:\benv(?:\.|\[['"])|\.get\w*(?:<\w+>)?\(['"](?=\w+['"]\)))([A-Z][A-Z\d_]+)\b(?!['"\])]*\s*(?:\|\||\?\?))/g

const guesses: readonly (readonly [RegExp, string])[] = [
  [/BROKERS?(_URLS?)?$|BOOTSTRAP|KAFKA_URL/, 'localhost:9092'],
  [/REGISTRY_(URL|HOST)/, 'http://schema-registry:8081'],
  [/REDIS.*_UR[IL]$/, 'redis://localhost:6379'],
  [/(DATABASE|DB|POSTGRES|PG).*_UR[IL]$/, 'postgres://app:secret@localhost:5432/app'],
  [/KAFKA.*PORT$/, '9092'],
  [/REDIS.*PORT$/, '6379'],
  [/(DATABASE|DB|POSTGRES|PG).*PORT$/, '5432'],
  [/(^|_)PORT$/, '3000'],
  [/HOST$/, 'localhost'],
  [/SECRET$|PASS(WORD)?$|_USER(NAME)?$|(DATABASE|DB)_NAME$|POSTGRES_DB$|(GROUP|CLIENT)_ID$/, 'app'],
]

/** @throws {ApplicationError} */
export function readProject(entry: string | undefined): Project {
  const manifest = readManifest()
  const packages = [manifest, ...workspaceManifests()].flatMap((each) =>
    Object.keys({ ...each.dependencies, ...each.devDependencies }),
  )
  const uses = (pattern: RegExp) => packages.some((name) => pattern.test(name))
  const files = projectFiles('.')
    .map(portablePath)
    .filter((path) => !/(^|[/._])(tests?|spec|sim)[/._]/.test(path))
  const envFile = ['.env', '.env.example', '.env.sample'].find(isFile)
  const given = envFile === undefined ? {} : readEnvFile(envFile)
  const variables = files
    .filter((path) => SCRIPT.test(path))
    .flatMap((path) => [...readText(path).matchAll(READ_WITHOUT_DEFAULT)].map(([, name]) => name!))
    .filter((name) => !Reflect.get(given, name))
  const migrations = migrationsIn(files)
  const migrationScript = files.find((path) => /(^|\/)migrations\/[^/]+\.[cm]?[jt]s$/.test(path))
  return {
    entry: entryOf(manifest, entry, files),
    hasPostgres: uses(/^(pg|pg-promise|postgres|slonik|@prisma\/adapter-pg|@mikro-orm\/postgresql)$/),
    hasRedis: uses(/^(?!@types).*(redis|valkey)|^bull(mq)?$/),
    hasRegistry: uses(/schema-?registry/),
    migrations,
    hasWayDown: migrations.some((path) => WAY_DOWN.test(readText(path))),
    knexFolder: uses(/^knex$/) ? migrationScript && dirname(migrationScript) : undefined,
    envFile,
    env: Object.fromEntries([
      ...variables.map((name) => [name, guessOf(name)]).filter(([, value]) => value !== undefined),
      ...tracers.filter(([pattern]) => uses(pattern)).map(([, name, value]) => [name, value]),
    ]),
  }
}

function guessOf(name: string): string | undefined {
  return /(^|_)TOPIC(_NAME)?$/.test(name) ? name.toLowerCase() : guesses.find(([pattern]) => pattern.test(name))?.[1]
}

/** The members of a workspace often use the packages of its root. */
function workspaceManifests(): readonly Manifest[] {
  return ['..', '../..', '../../..'].flatMap((folder) => {
    const manifest = isFile(`${folder}/package.json`) ? readManifest(`${folder}/package.json`) : {}
    return 'workspaces' in manifest || isFile(`${folder}/pnpm-workspace.yaml`) ? manifest : []
  })
}

function readManifest(path = 'package.json'): Manifest {
  if (!existsSync(path))
    throw new ApplicationError('there is no package.json here; run samsa init in the folder of your service')
  try {
    return Object(JSON.parse(readText(path)))
  } catch (error) {
    throw new ApplicationError(`cannot read ${path}: ${messageOf(error)}; it must be JSON in UTF-8, as for npm`)
  }
}

/** A source file is preferred to its compiled form, which may be missing or out of date. */
function entryOf({ main, scripts }: Manifest, given: string | undefined, files: readonly string[]): string {
  const others = Object.keys(scripts ?? {}).filter((name) => /^(start|dev)\W/.test(name))
  const commands = ['start', 'start:prod', 'dev', 'start:dev', 'serve', ...others].map((name) =>
    String(scripts?.[name] ?? ''),
  )
  // The files that a command preloads come before its entry.
  const named = commands.flatMap((command) =>
    command
      .split(/[\s'"]+/)
      .filter((word) => /[./]/.test(word))
      .reverse(),
  )
  const candidates = [...named, String(main ?? ''), ...usualEntries].flatMap((name) => {
    const sources = ['src/', ''].map((folder) => name.replace(/^(\.\/)?(dist|build|lib|out)\//, folder))
    return [...sources, name].flatMap((path) => [
      path.replace(/js$/, 'ts'),
      path,
      `${path}.ts`,
      `${path}.js`,
      `${path}.mjs`,
    ])
  })
  const isEntry = (path: string) => (SCRIPT.test(path) || /\bbin\//.test(path)) && !path.includes('node_modules')
  const entry = (given === undefined ? candidates.filter(isEntry) : [given]).find(isFile)
  if (entry !== undefined) return portablePath(entry)
  const what =
    given === undefined ? 'package.json does not say which file starts the service' : `${given} is not a file`
  const mains = files.filter((path) => /\/(main|server)\.[cm]?[jt]s$/.test(path)).slice(0, ENTRIES_MAX)
  throw new ApplicationError(`${what}; name the entry file, as in: samsa init ${mains.join(' or ') || 'src/main.ts'}`)
}

function migrationsIn(files: readonly string[]): readonly string[] {
  const all = files.filter((path) => path.endsWith('.sql') && !/(\b|_)(down|undo)\b/.test(path))
  const steps = all.filter((path) => /(migrations?|drizzle)\//.test(path))
  const chosen = steps.length > 0 ? steps : all.filter((path) => /schema|init/.test(path))
  return chosen.sort(new Intl.Collator('en', { numeric: true }).compare)
}
