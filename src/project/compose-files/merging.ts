/** Merges compose files into one set of services, with their `include` and `extends`, in the order in which Compose does. */

import { dirname, join, relative, resolve, sep } from 'node:path'
import { isObject } from '../../world/checks.ts'
import { getOrInsert } from '../../world/maps.ts'
import { ProjectError } from '../project-error.ts'
import { isFile, portablePath } from '../project-files.ts'
import { type ComposeDocument, composeDocuments, type Path } from './documents.ts'
import { type Assignments, assignmentList, type Fields, fieldsOf, listOf, mapOf, REMOTE } from './fields.ts'
import type { ProjectVariables } from './project-variables.ts'

export type Services = ReadonlyMap<string, Fields>

/** The main project, or an included one. */
export interface Unit {
  readonly files: readonly string[]
  /** Relative paths in all its files begin here. */
  readonly folder: string
  readonly variables: ProjectVariables
}

/** The services of one document, before `extends` is applied. */
interface Layer {
  readonly services: Services
  readonly resets: readonly Path[]
}

const TOP_FIELDS = /^(version|name|include|services|models|networks|volumes|secrets|configs|x-.*)$/
const INCLUDES_MAX = 1000
const EXTENDS_MAX = 100

export class ComposeMerger {
  /** What is wrong or left out, whether or not it concerns a service. */
  readonly notes = new Set<string>()
  #includes = 0

  /** `including` has the files that lead to this unit. @throws {ProjectError} */
  servicesOf(unit: Unit, including: readonly string[] = []): Services {
    const services = new Map<string, Fields>()
    const bases = new Map<string, Layer>()
    const baseIn = (file: string) => getOrInsert(bases, file, () => this.#baseLayer(file, unit))
    for (const file of unit.files)
      for (const document of composeDocuments(file, unit.variables.references)) {
        const { resets } = document
        const written = this.#servicesIn(document, unit.folder)
        const included = this.#included(document, unit, [...including, file])
        const own = new Map<string, Fields>()
        // The file's own services win, and then those of an earlier include.
        for (const [name, fields] of [...written, ...included])
          own.set(name, own.has(name) ? merged(afterResets(fields, name, resets), own.get(name)!) : fields)
        for (const [name, fields] of services)
          if (resets.some((path) => path[0] === 'services' && path.length <= 2 && (path[1] ?? name) === name))
            services.delete(name)
          else services.set(name, afterResets(fields, name, resets))
        for (const name of new Set([...included.map(([name]) => name), ...written.keys()]))
          services.set(
            name,
            distinct(merged(services.get(name) ?? {}, extended(name, { services: own, resets }, baseIn))),
          )
      }
    return new Map([...services].map(([name, fields]) => [name, completed(fields, unit)]))
  }

  #servicesIn(document: ComposeDocument, folder: string): Services {
    const { content, problems, placeAt } = document
    for (const { path, message } of problems) {
      if (path[0] === 'include' || (path[0] === 'services' && path.length === 1)) throw new ProjectError(message)
      this.notes.add(message)
    }
    const stray = Object.keys(content).find((name) => !TOP_FIELDS.test(name))
    if (stray !== undefined) {
      const message = `${placeAt(stray)}: Compose has no such field at the top; indent a service below services:`
      if (!isObject(content['services']) || 'build' in mapOf(content[stray])) throw new ProjectError(message)
      this.notes.add(message)
    }
    if (!isObject(content['services'] ?? {}))
      throw new ProjectError(`${placeAt('services')}: services must be a mapping; write NAME: for each`)
    const entries = Object.entries(mapOf(content['services']))
    return new Map(entries.map(([name, written]) => [name, fieldsOf(name, written, document, folder)]))
  }

  #baseLayer(file: string, { variables, folder }: Unit): Layer {
    const services = new Map<string, Fields>()
    const documents = composeDocuments(file, variables.references)
    for (const document of documents)
      for (const [name, fields] of this.#servicesIn(document, dirname(file)))
        services.set(
          name,
          distinct(merged(afterResets(services.get(name) ?? {}, name, document.resets), seenFrom(folder, fields))),
        )
    return { services, resets: documents.at(-1)?.resets ?? [] }
  }

  #included({ content, placeAt }: ComposeDocument, outer: Unit, including: readonly string[]) {
    return listOf(content['include']).flatMap((entry, at) => {
      const place = placeAt('include', `${at}`)
      const { path = entry, project_directory: home, env_file: envFiles } = mapOf(entry)
      const names = listOf(path).map(String)
      if (names.some((name) => REMOTE.test(name))) {
        this.notes.add(
          `${place}: samsa does not fetch a remote file, so its services are left out; include a copy of it`,
        )
        return []
      }
      const [files = [], given = []] = [names, listOf(envFiles).filter((name) => name !== '/dev/null')].map((some) =>
        some.map((name) => resolve(outer.folder, String(name))),
      )
      const missing = files.find((file) => !isFile(file))
      if (missing !== undefined || files.length === 0)
        throw new ProjectError(missingFile(place, missing ?? outer.folder))
      if (including.includes(files[0]!) || ++this.#includes > INCLUDES_MAX)
        throw new ProjectError(`${place}: files include each other, or too many others; remove this include`)
      const folder = home ? resolve(outer.folder, String(home)) : dirname(files[0]!)
      const variables =
        listOf(envFiles).length === 0
          ? outer.variables.withDefaultFile(join(folder, '.env'))
          : outer.variables.withFiles(given, place)
      const services = [...this.servicesOf({ files, folder, variables }, including)]
      return services.map(([name, fields]) => [name, seenFrom(outer.folder, fields)] as const)
    })
  }
}

export function missingFile(place: string, path: string): string {
  return `${place}: ${portablePath(path) || '.'} is not a file; create it, or correct the path`
}

function extended(name: string, layer: Layer, baseIn: (file: string) => Layer, depth = 0): Fields {
  const { extends: base, ...own } = layer.services.get(name)!
  if (base === undefined) return own
  const refused = (problem: string) => merged(own, { problems: [problem] })
  if (depth > EXTENDS_MAX) return refused(`${base.place}: services extend each other; remove this extends`)
  if (base.file !== undefined && !isFile(base.file)) throw new ProjectError(missingFile(base.place, base.file))
  const other = base.file === undefined ? layer : baseIn(base.file)
  if (!other.services.has(base.service))
    throw new ProjectError(`${base.place}: there is no service ${base.service} to extend; correct its name`)
  return merged(afterResets(extended(base.service, other, baseIn, depth + 1), name, layer.resets), own)
}

function seenFrom(folder: string, fields: Fields): Fields {
  const envFiles = fields.env_file?.map((each) => ({
    ...each,
    written: relative(folder, each.path).replaceAll(sep, '/'),
  }))
  return { ...fields, env_file: envFiles ?? [] }
}

function afterResets(fields: Fields, name: string, resets: readonly Path[]): Fields {
  const without = (value: unknown, [key = '', ...rest]: Path): unknown => {
    if (!isObject(value) || !Object.hasOwn(value, key)) return value
    const { [key]: inner, ...others } = value
    return rest.length === 0 ? others : { ...others, [key]: without(inner, rest) }
  }
  const own = resets.filter((path) => path[0] === 'services' && path[1] === name).map((path) => path.slice(2))
  return own.some(({ length }) => length === 0) ? {} : (own.reduce(without, fields) as Fields)
}

function merged(earlier: Fields, later: Fields): Fields {
  return mergedValue(earlier, later, '') as Fields
}

function mergedValue(earlier: unknown, later: unknown, field: string): unknown {
  if (earlier === undefined || /^(command|entrypoint|extends)$/.test(field)) return later
  if (field === 'environment' || field === 'args')
    return appended(assignmentList(earlier as Assignments), assignmentList(later as Assignments))
  if (Array.isArray(earlier) && Array.isArray(later)) return appended(earlier, later)
  if (!isObject(earlier) || !isObject(later)) return later
  const entries = Object.entries(later).map(([name, value]) => [
    name,
    mergedValue(Object.hasOwn(earlier, name) ? earlier[name] : undefined, value, field === 'networks' ? '' : name),
  ])
  return { ...earlier, ...Object.fromEntries(entries) }
}

/** An entry that is there already keeps its place. */
function appended(earlier: readonly unknown[], later: readonly unknown[]): readonly unknown[] {
  return lastOfEach([...earlier, ...later], (each) => JSON.stringify(each))
}

function distinct(fields: Fields): Fields {
  const { environment, build, env_file: envFiles = [], volumes = [] } = fields
  const byName = (list: readonly string[]) => lastOfEach(list, (each) => each.split('=', 1)[0]!)
  return {
    ...fields,
    ...(Array.isArray(environment) && { environment: byName(environment) }),
    ...(Array.isArray(build?.args) && { build: { ...build, args: byName(build.args) } }),
    env_file: lastOfEach(envFiles, ({ written }) => written),
    volumes: lastOfEach(volumes, ({ target }) => target),
  }
}

/** Each is in the place of the first with its key. */
function lastOfEach<T>(list: readonly T[], keyOf: (each: T) => string): readonly T[] {
  return [...new Map(list.map((each) => [keyOf(each), each])).values()]
}

/** Only in a list does a name without a value get that of an included project's own variables. */
function completed(fields: Fields, { folder, variables }: Unit): Fields {
  const { build, environment } = fields
  const withValue = (each: string) => {
    const value = each.includes('=') ? undefined : variables.inherited(each)
    return value === undefined ? each : `${each}=${value}`
  }
  return {
    ...fields,
    ...(build !== undefined && { build: { context: folder, ...build } }),
    ...(Array.isArray(environment) && { environment: environment.map(withValue) }),
  }
}
