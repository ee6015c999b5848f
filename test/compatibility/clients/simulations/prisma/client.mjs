// What `prisma generate` of version 5 would write, so that the tests need no second copy of Prisma's command.
// GENERATED replaces fields of its configuration, and RUNTIME names another type of engine.
import { readFileSync } from 'node:fs'

const { default: runtime } = await import(`prisma-client-5/runtime/${process.env.RUNTIME ?? 'library'}`)
const inlineSchema = readFileSync(new URL('schema.prisma', import.meta.url), 'utf8')
const blocks = [...inlineSchema.matchAll(/^model (\w+) \{([^}]*)/gm)]
const fieldOf = ([, name, type]) => ({
  name,
  type,
  kind: blocks.some((each) => each[1] === type) ? 'object' : 'scalar',
})
const models = blocks.map(([, name, body]) => [name, { fields: [...body.matchAll(/^ +(\w+) +(\w+)/gm)].map(fieldOf) }])

export const Prisma = { ...runtime, JsonNull: runtime.objectEnumValues.instances.JsonNull }
export const PrismaClient = runtime.getPrismaClient({
  generator: { config: { engineType: 'library' }, previewFeatures: [] },
  clientVersion: '5.22.0',
  activeProvider: 'postgresql',
  dirname: import.meta.dirname,
  relativePath: '',
  relativeEnvPaths: {},
  datasourceNames: ['db'],
  inlineDatasources: { db: { url: { fromEnvVar: 'DATABASE_URL', value: null } } },
  inlineSchema,
  runtimeDataModel: { models: Object.fromEntries(models), enums: {}, types: {} },
  copyEngine: true,
  ...JSON.parse(process.env.GENERATED ?? '{}'),
})
