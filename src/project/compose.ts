/**
 * Reads the compose file of a project, with its override, `include` and `extends`. It is looked for in a folder and in those above it,
 * up to the root of the repository. Profiles are ignored, so every service counts. Paths in the results are absolute.
 */

import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { type Document, isNode, isScalar, visit } from 'yaml'
import { secrets } from '../real/secrets/secrets.ts'
import { isObject, type Json } from '../world/checks.ts'
import { assignmentsIn, commandWords, readDockerfile } from './dockerfile.ts'
import { filesIn, foldersUpToRoot, isFile, isInside, portablePath, readText } from './project-files.ts'
import { builtInSql } from './sql-files.ts'
import { expanded, readExpandedEnvFile, type Variables } from './variables.ts'
import { yamlDocuments } from './yaml-documents.ts'

export interface Compose {
  /** The main file comes first. Empty if the project has none. */
  readonly files: readonly string[]
  readonly services: readonly ComposeService[]
  /** A sentence for each file that is left out. */
  readonly problems: readonly string[]
}

export interface ComposeService {
  readonly name: string
  /** The names under which other containers reach it. */
  readonly hosts: readonly string[]
  readonly server: ServerKind | undefined
  /** Whether it is built from the folder that was asked for or from one below, or runs the code that is mounted from there. */
  readonly isOwn: boolean
  /** The context of its build, or else the folder that is mounted as its working directory. */
  readonly folder: string | undefined
  readonly dockerfile: string | undefined
  /** The entry point and its arguments, with the Dockerfile's as defaults. */
  readonly command: readonly string[]
  /** From the Dockerfile, `env_file` and `environment`, with references replaced. It may have secrets. */
  readonly env: Variables
  /** An example, such as `.env.example`, stands in for a file that is missing. */
  readonly envFiles: readonly string[]
  readonly ports: readonly { readonly published: number; readonly target: number }[]
  /** The SQL files that a database runs at its first start, in order. */
  readonly initSql: readonly string[]
}

export type ServerKind = keyof typeof images

type Fields = Json & Readonly<Partial<Record<BuildField | StartField | NetworkField | FileField, unknown>>>
type BuildField = 'image' | 'build' | 'context' | 'folder' | 'dockerfile' | 'target' | 'args'
type StartField = 'entrypoint' | 'command' | 'working_dir' | 'environment' | 'env_file'
type NetworkField = 'networks' | 'aliases' | 'hostname' | 'container_name' | 'ports'
type FileField = 'services' | 'extends' | 'volumes' | 'source' | 'path'

/** Each is matched against the name of an image without its tag. */
const images = {
  kafka: /(^|\/)((cp-|cp-enterprise-)?kafka(-native|-kraft)?|cp-server|confluent-local|redpanda|fast-data-dev)$/,
  postgres: /(^|[/-])(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?)$/,
  mysql: /(^|[/-])(mysql(-server)?|mariadb|percona(-server)?)$/,
  redis: /(^|\/)(redis(-stack(-server)?)?|valkey|keydb|dragonfly)$/,
  mongodb: /(^|\/)mongo(db(-community-server|-atlas-local)?)?$/,
  registry: /(schema-registry|karapace|apicurio-registry[\w-]*)$/,
}
const USUAL_FOLDERS = ['.', 'docker', '.docker', 'deploy', 'deployment', 'deployments', 'infra', 'src/main/docker']
const FILE_NAMES = [/^(docker-)?compose\.ya?ml$/, /^(docker-)?compose[.-](dev\w*|local)\.ya?ml$/]
const READS_MAX = 200
/** Marks a field that replaces that of an earlier file, and is not merged with it. */
const REPLACES = '!'

/** Never throws because of what a file contains. */
export function readCompose(folder: string): Compose {
  const [main] = foldersUpToRoot(folder)
    .flatMap((above) => USUAL_FOLDERS.map((name) => filesIn(join(above, name))))
    .flatMap((paths) => FILE_NAMES.flatMap((name) => paths.filter((path) => name.test(basename(path)))))
  return main === undefined ? { files: [], services: [], problems: [] } : readComposeFile(main, folder)
}

/** `folder` decides which services are the project's own. */
export function readComposeFile(main: string, folder = dirname(main)): Compose {
  const override = ['yml', 'yaml'].map((ending) => main.replace(/ya?ml$/, `override.${ending}`)).find(isFile)
  const files = [main, override ?? []].flat()
  const dotEnv = envFileOrExample(join(dirname(main), '.env'))
  const reader = new ComposeReader(dotEnv === undefined ? {} : readExpandedEnvFile(dotEnv))
  const entries = Object.entries(files.map((path) => reader.servicesIn(path)).reduce(merged, {}))
  const builds = new Map(entries.map(([, each]) => mapOf(each)).map((each) => [each.build && each.image, each.build]))
  const services = entries.map(([name, each]) => {
    const fields = mapOf(each)
    const build = fields.build ?? (fields.image && builds.get(fields.image))
    return serviceOf(name, { ...fields, build }, reader.variables, resolve(folder))
  })
  return { files, services, problems: [...reader.problems] }
}

/** The file itself, or else the example from which users copy it. */
export function envFileOrExample(path: string): string | undefined {
  return ['', '.example', '.sample', '.template', '.dist'].map((ending) => path + ending).find(isFile)
}

class ComposeReader {
  readonly variables: Variables
  readonly problems = new Set<string>()
  #reads = 0

  constructor(variables: Variables) {
    this.variables = variables
  }

  servicesIn(path: string): Json {
    const { include, services } = this.#contentOf(path)
    const included = listOf(include).flatMap((each) => listOf(mapOf(each).path ?? each))
    const own = Object.entries(mapOf(services)).map(([name, each]) => [name, this.#extended(mapOf(each), path)])
    return [
      ...included.map((each) => this.servicesIn(resolve(dirname(path), String(each)))),
      Object.fromEntries(own),
    ].reduce(merged)
  }

  #extended(fields: Fields, path: string): Json {
    const own = Object.fromEntries(
      Object.entries(fields).map(([name, value]) => [name, this.#longForm(name, value, dirname(path))]),
    )
    if (fields.extends === undefined) return own
    const { service = fields.extends, file = path } = mapOf(fields.extends)
    const other = resolve(dirname(path), String(file))
    return merged(this.#extended(mapOf(mapOf(this.#contentOf(other).services)[String(service)]), other), own)
  }

  /** One form for each field, with absolute paths, so that files can be merged. */
  #longForm(field: string, value: unknown, folder: string): unknown {
    switch (value === null ? '' : field.replace(REPLACES, '')) {
      case 'build': {
        const build: Fields = isObject(value) ? value : { context: value }
        return {
          ...build,
          folder,
          ...(typeof build.context === 'string' && { context: resolve(folder, build.context) }),
        }
      }
      case 'env_file':
        return listOf(value).map((each) => resolve(folder, String(mapOf(each).path ?? each)))
      case 'environment': {
        const pairs = isObject(value)
          ? Object.entries(value).map(([name, each]) => (each === null ? name : `${name}=${each}`))
          : commandWords(value)
        return assignmentsIn(
          pairs.map((pair) => (Object.hasOwn(this.variables, pair) ? `${pair}=${this.variables[pair]}` : pair)),
        )
      }
      case 'volumes':
        return listOf(value).map((each) => {
          const [source, target] = isObject(each)
            ? [each['source'], each['target']]
            : String(each).split(/:(?=\/)|:[a-zZ,]+$/)
          return { source: resolve(folder, String(source)), target }
        })
      default:
        return value
    }
  }

  #contentOf(path: string): Fields {
    const variables = { PWD: '.', ...this.variables }
    const { contents, problem } =
      ++this.#reads > READS_MAX
        ? { contents: [], problem: 'it is included or extended too often' }
        : isFile(path)
          ? yamlDocuments(readText(path), (document) => interpolate(document, variables))
          : { contents: [], problem: 'it is missing' }
    if (problem !== undefined) this.problems.add(`${portablePath(path)} is left out, because ${problem}.`)
    return mapOf(contents[0])
  }
}

function interpolate(document: Document, variables: Variables): void {
  visit(document, {
    Pair(_, pair) {
      const tag = isNode(pair.value) ? pair.value.tag : undefined
      if (tag === '!reset') pair.value = null
      if (tag === '!override' && isScalar(pair.key)) pair.key.value += REPLACES
    },
    Scalar(key, scalar) {
      if (key !== 'key' && typeof scalar.value === 'string') scalar.value = expanded(scalar.value, variables)
    },
  })
}

function merged(earlier: Json, later: Json): Json {
  const entries = Object.entries(later).map(([name, value]) => {
    const before = earlier[name]
    if (isObject(value)) return [name.replace(REPLACES, ''), merged(mapOf(before), value)]
    const isAppended = Array.isArray(before) && Array.isArray(value) && !/^(command|entrypoint)$/.test(name)
    return [name.replace(REPLACES, ''), isAppended ? [...before, ...value] : value]
  })
  return { ...earlier, ...Object.fromEntries(entries) }
}

function serviceOf(name: string, fields: Fields, variables: Variables, asked: string): ComposeService {
  const build = mapOf(fields.build)
  const context = textOf(build.context ?? build.folder)
  const dockerfile = context && resolve(context, textOf(build.dockerfile) ?? 'Dockerfile')
  const image = readDockerfile(dockerfile ?? '', textOf(build.target))
  const mounts = listOf(fields.volumes).map(mapOf)
  const folder = context ?? textOf(mounts.find(({ target }) => target && target === fields.working_dir)?.source)
  const envFiles = commandWords(fields.env_file).flatMap((path) => envFileOrExample(path) ?? [])
  const fromFiles = {}
  for (const path of envFiles) Object.assign(fromFiles, readExpandedEnvFile(path, { ...variables, ...fromFiles }))
  const env = { ...image.env, ...fromFiles, ...(mapOf(fields.environment) as Variables) }
  const command = [
    fields.entrypoint ?? image.entrypoint,
    fields.command ?? (fields.entrypoint ? [] : image.command),
  ].flatMap(commandWords)
  secrets.learnSettings(env)
  secrets.learnCommand(command)
  const imageName = (textOf(fields.image) ?? name).replace(/[:@][^/]*$/, '')
  const builtIn = builtInSql(dockerfile)
  const server =
    builtIn.length > 0 ? 'postgres' : (Object.keys(images) as ServerKind[]).find((kind) => images[kind].test(imageName))
  // In a monorepo, the context is the root, and something else names the service's folder.
  const hints = [name, ...command, build.target, ...Object.values(mapOf(build.args))].map(String)
  const isNamed = (root: string) =>
    hints.some((hint) => hint === basename(asked) || hint.includes(`${relative(root, asked).replaceAll(sep, '/')}/`))
  const aliases = Object.values(mapOf(fields.networks)).flatMap((each) => listOf(mapOf(each).aliases))
  return {
    name,
    hosts: commandWords([name, fields.hostname, fields.container_name, ...aliases]),
    server,
    isOwn:
      server === undefined &&
      folder !== undefined &&
      (isInside(folder, asked) ||
        isInside(dockerfile ?? folder, asked) ||
        (isInside(asked, folder) && isNamed(folder))),
    folder,
    dockerfile,
    command,
    env,
    envFiles,
    ports: listOf(fields.ports).flatMap(portOf),
    initSql: [...builtIn, ...initSqlOf(mounts)],
  }
}

function portOf(port: unknown): ComposeService['ports'] {
  const parts = isObject(port) ? [port['published'], port['target']] : String(port).split(':').slice(-2)
  const [published, target] = parts.map((part) => Number.parseInt(String(part), 10))
  return published && target ? [{ published, target }] : []
}

function initSqlOf(mounts: readonly Json[]): readonly string[] {
  return mounts
    .map(({ source, target }) => ({ source: String(source), target: String(target) }))
    .filter(({ target }) => target.startsWith('/docker-entrypoint-initdb.d'))
    .sort((a, b) => (a.target < b.target ? -1 : 1))
    .flatMap(({ source }) => (isFile(source) ? source : filesIn(source)))
    .filter((path) => path.endsWith('.sql'))
}

function mapOf(value: unknown): Fields {
  return isObject(value) ? value : {}
}

function listOf(value: unknown): readonly unknown[] {
  return [value ?? []].flat()
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined
}
