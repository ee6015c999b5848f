/**
 * The keys that Spring Boot has with some profiles, from a file and from those that it would read with it. Variables and servers of
 * configuration can replace any key, and are not known here. Source: "Externalized Configuration" and "Profiles" of Spring Boot.
 */

import { basename, dirname, extname, join } from 'node:path'
import { filesIn, isFile } from '../../../project/project-files.ts'
import { type ConfigFile, parseConfig, readConfigFile } from '../../../project/settings/config-files.ts'
import { resolved } from '../../../project/settings/placeholders.ts'
import { secrets } from '../../../real/secrets/secrets.ts'
import type { Sourced } from '../../../what-if/described/description.ts'
import { lineOf, refusal } from './refusal.ts'

export interface SpringFile {
  readonly path: string
  readonly text: string
  readonly format: '.yaml' | '.properties'
}

export interface Key extends Sourced {
  /** As it is written. */
  readonly name: string
}

/** By their names in `canonical` form. */
export type Keys = ReadonlyMap<string, Key>

interface Document {
  readonly keys: readonly Key[]
  /** The expressions over profiles that must all hold. */
  readonly conditions: readonly Sourced[]
  /** The profile in the name of its file. */
  readonly profile: string | undefined
}

const USUAL_NAME = /^(application|bootstrap)(?:-(.+))?\.(ya?ml|properties)$/
const CONDITION = /^spring\.(profiles|config\.activate\.onprofile)(\.\d+)?$/
const FILES_MAX = 100

/** Spring ignores case, dashes and underscores in a name. */
export function canonical(name: string): string {
  return name
    .toLowerCase()
    .replace(/[-_\]]/g, '')
    .replace(/\.?\[/g, '.')
}

export class SpringConfiguration {
  readonly files: string[] = []
  /** The profile in the name of the given file. */
  readonly named: string | undefined
  /** A later one wins. */
  readonly #documents: Document[] = []
  readonly #unread: { readonly at: string; readonly document: Document }[] = []

  /** @throws {CommandError} */
  constructor({ path, text, format }: SpringFile) {
    const [, stem, named] = USUAL_NAME.exec(basename(path)) ?? []
    this.named = named
    if (stem === undefined) {
      this.#add(path, parseConfig(text, path, format), { conditions: [], profile: undefined })
      return
    }
    const rank = (file: string) =>
      basename(file).startsWith('bootstrap') ? -1 : ['.yaml', '.yml', '.properties'].indexOf(extname(file))
    const near = [dirname(path), join(dirname(path), 'config')].flatMap((folder) =>
      filesIn(folder).toSorted((a, b) => rank(a) - rank(b)),
    )
    for (const file of near) {
      const [, own, profile] = USUAL_NAME.exec(basename(file)) ?? []
      if (own !== undefined) this.#add(file, readConfigFile(file), { conditions: [], profile })
    }
  }

  /** All that a file or a document is meant for. */
  get profiles(): readonly string[] {
    const named = this.#documents.flatMap(({ profile, conditions }) =>
      [profile ?? [], ...conditions.map(({ value }) => value.match(/[\w.-]+/g) ?? [])].flat(),
    )
    const groups = [...this.#common().values()].flatMap(
      ({ name }) => /^spring\.profiles\.group\.([\w-]+)/.exec(name)?.[1] ?? [],
    )
    return [...new Set([...named, ...groups])]
  }

  /** What the files choose themselves. It may be a placeholder. */
  get chosen(): Sourced | undefined {
    return listAt(this.#common(), 'spring.profiles.active')
  }

  /** `unread` are the places of imports that cannot be followed. @throws {CommandError} */
  keysWith(chosen: readonly string[]): { readonly keys: Keys; readonly unread: readonly string[] } {
    const common = this.#common()
    const words = (name: string) =>
      listAt(common, name)
        ?.value.split(/\s*,\s*/)
        .filter(Boolean) ?? []
    const withGroups = (profile: string, depth = 0): readonly string[] => [
      profile,
      ...(depth > 10
        ? []
        : words(canonical(`spring.profiles.group.${profile}`)).flatMap((each) => withGroups(each, depth + 1))),
    ]
    const named = [...words('spring.profiles.include'), ...chosen.filter((profile) => profile !== 'default')]
    const fallback = words('spring.profiles.default')
    const active = (named.length > 0 ? named : fallback.length > 0 ? fallback : ['default']).flatMap((each) =>
      withGroups(each),
    )
    const holding = this.#documents.filter(({ conditions }) =>
      conditions.every((condition) => holds(condition, active)),
    )
    const documents = [undefined, ...new Set(active)].flatMap((profile) =>
      holding.filter((each) => each.profile === profile),
    )
    return {
      keys: keysOf(documents),
      unread: this.#unread.flatMap(({ at, document }) => (documents.includes(document) ? at : [])),
    }
  }

  #common(): Keys {
    return keysOf(this.#documents.filter(({ conditions, profile }) => conditions.length === 0 && profile === undefined))
  }

  #add(file: string, { documents, problem, repeatedLine }: ConfigFile, outer: Omit<Document, 'keys'>): void {
    if (problem !== undefined)
      throw refusal(file, `${problem}; check its quotes, indent with plain spaces, and render a template first`)
    if (repeatedLine !== undefined)
      throw refusal(lineOf(file, repeatedLine), 'this key is there twice, which Spring refuses; remove one')
    if (this.files.push(file) > FILES_MAX)
      throw refusal(file, 'the files import each other, or too many others; give a single one')
    for (const settings of documents) {
      const keys = settings.map(({ name, value, line = 1 }) => ({ name, value, at: lineOf(file, line) }))
      secrets.learnSettings(Object.fromEntries(keys.map(({ name, value }) => [name, value])))
      const own = keys.filter(({ name, value }) => CONDITION.test(canonical(name)) && value !== '')
      const platform = keys.find(({ name }) => canonical(name) === 'spring.config.activate.oncloudplatform')
      if (platform !== undefined && keys.some(({ name }) => /kafka/i.test(name)))
        throw refusal(platform.at, "these settings depend on the platform; give the client's log instead")
      const condition = own.length === 0 ? [] : [{ value: own.map(({ value }) => value).join(), at: own[0]!.at }]
      const document = { keys, conditions: [...outer.conditions, ...condition], profile: outer.profile }
      this.#documents.push(document)
      this.#import(file, document)
    }
  }

  /** An imported file wins over the document that imports it. */
  #import(file: string, document: Document): void {
    const keys = keysOf([document])
    const { value = '', at = '' } = listAt(keys, 'spring.config.import') ?? {}
    const server = [...keys].find(([name]) =>
      /^spring\.cloud\.(config\.(uri|discovery)|(nacos|consul|zookeeper)\.config\.)/.test(name),
    )
    if (server !== undefined) this.#unread.push({ at: server[1].at, document })
    for (const location of value.split(/\s*[,;]\s*/).filter(Boolean)) {
      const [, optional, name] =
        /^(optional:)?(?:classpath:|file:)?([^:$]+\.(?:ya?ml|properties))$/.exec(location) ?? []
      const path = name === undefined ? undefined : join(dirname(file), name)
      if (path !== undefined && isFile(path)) this.#add(path, readConfigFile(path), document)
      // A file of variables only fills in placeholders.
      else if (optional === undefined || !/\.env\b/.test(location)) this.#unread.push({ at, document })
    }
  }
}

/** The value with its placeholders filled in from the other keys and their defaults. One that has neither stays. */
export function filledIn(value: string, keys: Keys): string {
  const lookUp = (name: string) => keys.get(canonical(name))?.value
  const kept = (text: string) =>
    text.replace(/\$\{([^${}:]+)\}/g, (whole, name) => (lookUp(name) === undefined ? `\0${name}\0` : whole))
  const filled = resolved(kept(value), (name) => [lookUp(name)].map((found) => found && kept(found))[0])
  return filled.replace(/\0([^\0]*)\0/g, '$${$1}')
}

function keysOf(documents: readonly Document[]): Keys {
  return new Map(documents.flatMap(({ keys }) => keys.map((key) => [canonical(key.name), key] as const)))
}

/** A list may be one value with commas, or keys with numbers. */
function listAt(keys: Keys, name: string): Sourced | undefined {
  const items = [...keys].filter(([each]) => each.replace(/\.\d+$/, '') === name).map(([, key]) => key)
  return items[0] && { value: items.map(({ value }) => value).join(), at: items[0].at }
}

function holds({ value, at }: Sourced, active: readonly string[]): boolean {
  if (/[^\w\s.,|&!-]/.test(value))
    throw refusal(at, "samsa does not read this expression over profiles; give the client's log instead")
  const isMet = (term: string) => active.includes(term.replace('!', '').trim()) !== term.includes('!')
  return value.split(/[,|]/).some((all) => all.split('&').every(isMet))
}
