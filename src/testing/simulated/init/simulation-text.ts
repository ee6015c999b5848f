/** The text of a first simulation file. */

import { inspect } from 'node:util'
import { type Project, WAY_DOWN } from './project.ts'

/** What runs of a service have shown. */
export interface Surroundings {
  readonly topics: readonly string[]
  /** The hosts that it calls by HTTP. */
  readonly hosts: readonly string[]
  readonly deadLetters: readonly string[]
  /** As in a simulation. */
  readonly inputs: Readonly<Record<string, string>>
}

/** The name of its process. */
export const SERVICE = 'service'

export function simulationText(project: Project, { topics, hosts, deadLetters, inputs }: Surroundings): string {
  const { entry, env, hasPostgres, hasRegistry, migrations } = project
  return lines(
    hasPostgres && migrations.length > 0 && "import { readFileSync } from 'node:fs'",
    "import { defineSimulation } from 'samsa/sim'",
    '',
    '// The manual is in node_modules/samsa/docs/testing/simulating-applications.md.',
    'export default defineSimulation({',
    topics.length > 0 && `  cluster: { topics: ${literal(topics)} },`,
    databasesText(project),
    hasRegistry && '  registry: true,',
    hosts.length > 0 && httpText(hosts),
    '  processes: {',
    `    ${SERVICE}: {`,
    `      file: ${literal(entry)},`,
    preparationText(project),
    `      env: ${literal(env).replaceAll('\n', '\n      ')},`,
    '    },',
    '  },',
    `  // samsa feeds each sample to a topic, or as requests such as 'POST ${SERVICE}/orders'.`,
    `  inputs: ${literal(inputs).replaceAll('\n', '\n  ')},`,
    '  // A run with faults must leave the same records, rows, keys and requests as one without.',
    `  compare: ${deadLetters.length === 0 ? 'true' : `{ deadLetters: ${literal(deadLetters)} }`},`,
    '})',
    '',
  )
}

function httpText(hosts: readonly string[]): string {
  return lines(
    '  // These stand for the hosts that it calls. If it needs more than an empty response, return that here.',
    '  http: {',
    ...hosts.map((host) => `    ${literal(host)}: () => Response.json({}),`),
    '  },',
  )
}

function preparationText({ envFiles, aliasHook }: Project): string | false {
  const steps = envFiles.map((path) => `process.loadEnvFile(${literal(path)})`)
  if (aliasHook !== undefined) steps.push(`await import(${literal(aliasHook)})`)
  return steps.length > 0 && lines('      async main() {', ...steps.map((step) => `        ${step}`), '      },')
}

function schemaText({ migrations, hasWayDown, knexFolder, prisma }: Project): string {
  if (migrations.length > 0) {
    const read = `readFileSync(path, 'utf8')${hasWayDown ? `.split(${WAY_DOWN})[0]` : ''}`
    const name = prisma?.namespace
    const start = name ? `${literal(`CREATE SCHEMA IF NOT EXISTS "${name}"; SET search_path = "${name}";`)} + ` : ''
    // A migration may use a value that an earlier one has added to an enum, which must be committed by then.
    return `schema: ${start}${literal(migrations).replaceAll('\n', '\n      ')}.map((path) => ${read}).join('\\n;COMMIT;'),`
  }
  return knexFolder === undefined
    ? '// Unless the service creates its tables, add `schema` with the SQL, or `migrate: async ({ url }) => { … }`.'
    : `migrate: async ({ url }) => (await import('knex')).default(url).migrate.latest({ directory: ${literal(knexFolder)} }),`
}

function databasesText(project: Project): string | false {
  const { hasPostgres, hasRedis, hasMongodb, replicaSet } = project
  const mongodb = literal({ kind: 'mongodb', ...(replicaSet !== undefined && { replicaSet }) })
  return (
    (hasPostgres || hasRedis || hasMongodb) &&
    lines(
      '  databases: {',
      hasPostgres && lines('    db: {', "      kind: 'postgres',", `      ${schemaText(project)}`, '    },'),
      hasMongodb && `    ${hasPostgres ? 'mongo' : 'db'}: ${mongodb},`,
      hasRedis && "    cache: { kind: 'redis' },",
      '  },',
    )
  )
}

function literal(value: unknown): string {
  return inspect(value, { breakLength: 100, maxArrayLength: null, maxStringLength: null })
}

function lines(...all: readonly (string | false)[]): string {
  return all.filter((line) => line !== false).join('\n')
}
