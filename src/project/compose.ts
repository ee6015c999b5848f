/**
 * The services of a project's compose files, with the values that `docker compose config` shows for them. Paths in the results are
 * absolute. What cannot be read exactly is refused by file and line: for the whole project, or for the service that it concerns.
 */

import { basename, relative, resolve, sep } from 'node:path'
import { secrets } from '../real/secrets/secrets.ts'
import { abridged } from '../render/figures.ts'
import { projectNear, projectOf, type Shell } from './compose-files/choice.ts'
import { type Assignments, assignmentList, type Fields, type Mount, type Port, REMOTE } from './compose-files/fields.ts'
import { ComposeMerger, type Unit } from './compose-files/merging.ts'
import type { ProjectVariables } from './compose-files/project-variables.ts'
import { readDockerfile } from './dockerfile.ts'
import { builtInSql } from './dockerfiles/built-in-sql.ts'
import { addComposeEnv, addRawEnv } from './env-files/compose-env.ts'
import { envFileOrExample } from './env-files/env-file.ts'
import { ProjectError } from './project-error.ts'
import { filesIn, isFile, isInside, portablePath } from './project-files.ts'
import type { Variables } from './variables.ts'

export interface Compose {
  /** The main file comes first. Empty if the project has none. */
  readonly files: readonly string[]
  /** Those that Compose starts come first. */
  readonly services: readonly ComposeService[]
  /** Sentences on what is left out, and on the values that the files do not give. */
  readonly notes: readonly string[]
}

export interface ComposeService {
  readonly name: string
  /** The names under which other containers reach it. */
  readonly hosts: readonly string[]
  /** The file and the line. */
  readonly place: string
  /** As it is written. Undefined if the service is built. */
  readonly image: string | undefined
  /** The number of its containers, or `global` for one on each machine of a swarm, if it is given. */
  readonly scale: string | undefined
  /** Its volumes, folders in memory and configs. */
  readonly mounts: readonly Mount[]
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
  /** The file and the line of each variable that is not the Dockerfile's. */
  readonly envPlaces: Variables
  /** An example, such as `.env.example`, stands in for a required file that is missing. */
  readonly envFiles: readonly string[]
  readonly ports: readonly Port[]
  /** The SQL files that a database runs at its first start, in order. */
  readonly initSql: readonly string[]
  /** Why its values are not those that its container would get. Whatever starts it must refuse to. */
  readonly problem: string | undefined
  /** Its profiles, if Compose does not start it because none of them is active. */
  readonly inactiveProfiles: readonly string[]
}

export type ServerKind = keyof typeof images

/** Each is matched against the name of an image without its tag. */
const images = {
  kafka: /(^|\/)((cp-|cp-enterprise-)?kafka(-native|-kraft)?|cp-server|confluent-local|redpanda|fast-data-dev)$/,
  postgres: /(^|[/-])(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?)$/,
  mysql: /(^|[/-])(mysql(-server)?|mariadb|percona(-server)?)$/,
  redis: /(^|\/)(redis(-stack(-server)?)?|valkey|keydb|dragonfly)$/,
  mongodb: /(^|\/)mongo(db(-community-server|-atlas-local)?)?$/,
  registry: /(schema-registry|karapace|apicurio-registry[\w-]*)$/,
}
const NAMES_SHOWN = 10
/** Why a program with `inactiveProfiles` is left out. */
export const INACTIVE = 'no profile of its compose service is active; COMPOSE_PROFILES chooses them'

/** Looks in `folder` and above it. The services that are built from there are the project's own. @throws {ProjectError} */
export function readCompose(folder: string, shell: Shell = process.env): Compose {
  const project = projectNear(folder, shell)
  return project === undefined
    ? { files: [], services: [], notes: [] }
    : new ServiceReader(project, resolve(folder)).read()
}

/** As `readCompose`, but no service is the project's own. @throws {ProjectError} */
export function readComposeAround(folder: string): Compose | undefined {
  const project = projectNear(folder, process.env, false)
  return project && new ServiceReader(project, undefined).read()
}

/** Reads `main` with the files that Compose adds to it. No service is the project's own. @throws {ProjectError} */
export function readComposeFile(main: string, shell: Shell = process.env): Compose {
  return new ServiceReader(projectOf(resolve(main), shell), undefined).read()
}

/** As `readComposeFile`, but no example stands in for a missing file, and an unset variable stays `${NAME}`. @throws {ProjectError} */
export function readComposeAsWritten(main: string, shell: Shell = process.env): Compose {
  return new ServiceReader(projectOf(resolve(main), shell, true), undefined).read()
}

/** For a service whose values are about to be used. @throws {ProjectError} */
export function requireValues(service: ComposeService | undefined): void {
  if (service?.problem !== undefined) throw new ProjectError(service.problem)
}

class ServiceReader {
  readonly #project: Unit
  readonly #variables: ProjectVariables
  readonly #asked: string | undefined
  readonly #merger = new ComposeMerger()
  readonly #notes = new Set<string>()

  constructor(project: Unit, asked: string | undefined) {
    this.#project = project
    this.#variables = project.variables
    this.#asked = asked
  }

  read(): Compose {
    const all = [...this.#merger.servicesOf(this.#project)]
    const builds = new Map(all.flatMap(([, { image, build }]) => (image && build ? [[image, build]] : [])))
    const services = all
      .map(([name, fields]) => {
        const build = fields.build ?? builds.get(fields.image ?? '')
        return this.#serviceOf(name, { ...fields, ...(build && { build }) })
      })
      .sort((a, b) => Math.sign(a.inactiveProfiles.length) - Math.sign(b.inactiveProfiles.length))
    const problems = new Set([...this.#merger.notes, ...services.flatMap(({ problem }) => problem ?? [])])
    if (all.length === 0) problems.add(`${portablePath(this.#project.files[0]!)} has no service`)
    const origins = [...this.#variables.origins].map(([title, names]) => {
      const shown = abridged([...names], NAMES_SHOWN)
      return title === ''
        ? `Unset, and so empty in the compose file: ${shown}`
        : `From ${title}, for the compose file: ${shown}`
    })
    const notes = [...problems, ...origins, ...this.#notes].map((note) => `${note}.`)
    return { files: this.#project.files, services, notes }
  }

  #serviceOf(name: string, fields: Fields): ComposeService {
    const { build = {}, volumes = [], profiles = [] } = fields
    const context = REMOTE.test(build.context ?? '') ? undefined : build.context
    const dockerfile = context && resolve(context, build.dockerfile ?? 'Dockerfile')
    const args = Object.fromEntries([...this.#valuesOf(build.args)].filter(hasValue))
    const inline =
      build.dockerfile_inline === undefined
        ? undefined
        : { name: `the dockerfile_inline of ${name}`, text: build.dockerfile_inline }
    const image = readDockerfile(inline ?? dockerfile ?? '', { target: build.target, args })
    const folder = context ?? volumes.find(({ target }) => target === fields.working_dir?.replace(/\/$/, ''))?.source
    const { env, envPlaces, envFiles, notes, problem } = this.#environmentOf(fields, image.env)
    const command = fields.entrypoint
      ? [...fields.entrypoint, ...(fields.command ?? [])]
      : [...image.entrypoint, ...(image.takesArguments ? (fields.command ?? image.command) : [])]
    secrets.learnSettings(env)
    secrets.learnCommand(command)
    const imageName = (fields.image ?? name).replace(/[:@][^/]*$/, '')
    const builtIn = builtInSql(dockerfile, context)
    const server =
      builtIn.length > 0
        ? 'postgres'
        : (Object.keys(images) as ServerKind[]).find((kind) => images[kind].test(imageName))
    const hints = [name, ...command, build.target ?? '', ...Object.values(args)]
    const isOwn = server === undefined && folder !== undefined && this.#isOwn(folder, dockerfile, hints)
    // Without its fields, not even its program may be found.
    if (isOwn && fields.problems?.[0] !== undefined) throw new ProjectError(fields.problems[0])
    if (isOwn) for (const note of [...notes, ...image.notes]) this.#notes.add(note)
    const active = (this.#variables.references.lookUp('COMPOSE_PROFILES') ?? '').split(',').map((each) => each.trim())
    const aliases = Object.values(fields.networks ?? {}).flatMap((network) => network?.aliases ?? [])
    return {
      name,
      hosts: [name, fields.hostname ?? [], fields.container_name ?? [], aliases].flat(),
      place: fields.places?.[''] ?? portablePath(this.#project.files[0]!),
      image: fields.build === undefined ? fields.image : undefined,
      scale: fields.scale ?? fields.deploy?.replicas,
      mounts: [
        ...volumes,
        ...(fields.configs ?? []).map((target) => ({ source: undefined, target })),
        ...(fields.tmpfs ?? []).map((target) => ({ source: undefined, target, isInMemory: true })),
      ],
      server,
      isOwn,
      folder,
      dockerfile,
      command,
      env,
      envPlaces,
      envFiles,
      ports: fields.ports ?? [],
      initSql: [...builtIn, ...initSqlOf(volumes)],
      problem: fields.problems?.[0] ?? problem ?? image.problem,
      inactiveProfiles: active.some((each) => each === '*' || profiles.includes(each)) ? [] : profiles,
    }
  }

  /** In a monorepo, the context is the root, and one of the hints names the service's folder. */
  #isOwn(folder: string, dockerfile: string | undefined, hints: readonly string[]): boolean {
    const asked = this.#asked
    if (asked === undefined) return false
    if (isInside(folder, asked) || isInside(dockerfile ?? folder, asked)) return true
    const path = `${relative(folder, asked).replaceAll(sep, '/')}/`
    return isInside(asked, folder) && hints.some((hint) => hint === basename(asked) || hint.includes(path))
  }

  #environmentOf({ environment, places: written, env_file: files = [] }: Fields, ofImage: Variables) {
    const own = this.#valuesOf(environment)
    const ofFiles = new Map<string, string>()
    const outer = (name: string) => this.#variables.references.lookUp(name) ?? own.get(name)
    const places = new Map<string, string>()
    const envFiles: string[] = []
    const notes: string[] = []
    let problem: string | undefined
    for (const { path, isRequired, format, place } of files) {
      const found = isRequired && !this.#variables.keepsReferences ? envFileOrExample(path) : [path].find(isFile)
      if (found === undefined && isRequired)
        problem ??= `${place}: the env file ${portablePath(path)} is missing; create it, or give it required: false`
      if (found === undefined) continue
      if (found !== path) notes.push(`${portablePath(found)} stands in for ${portablePath(path)}, which is missing`)
      envFiles.push(found)
      try {
        const add = format === 'raw' ? addRawEnv : addComposeEnv
        add(found, ofFiles, { outer, places, ...this.#variables.references })
      } catch (error) {
        if (!(error instanceof ProjectError)) throw error
        problem ??= error.message
      }
    }
    // A name without a value removes the variable, also that of the image.
    const env = Object.fromEntries([...new Map([...Object.entries(ofImage), ...ofFiles, ...own])].filter(hasValue))
    return { env, envPlaces: { ...Object.fromEntries(places), ...written }, envFiles, notes, problem }
  }

  #valuesOf(assignments: Assignments | undefined): ReadonlyMap<string, string | undefined> {
    return new Map(
      assignmentList(assignments).map((each) => {
        const at = each.indexOf('=')
        return at < 0 ? [each, this.#variables.inherited(each)] : [each.slice(0, at), each.slice(at + 1)]
      }),
    )
  }
}

function hasValue(entry: [string, string | undefined]): entry is [string, string] {
  return entry[1] !== undefined
}

function initSqlOf(mounts: readonly Mount[]): readonly string[] {
  return mounts
    .filter(({ target }) => target.startsWith('/docker-entrypoint-initdb.d'))
    .sort((a, b) => (a.target < b.target ? -1 : 1))
    .flatMap(({ source }) => (source === undefined ? [] : isFile(source) ? source : filesIn(source)))
    .filter((path) => path.endsWith('.sql'))
}
