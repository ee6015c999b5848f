/** A reference says where a project keeps a secret, so that no other file needs a copy: `FILE#NAME`, or `COMPOSE_FILE#SERVICE#NAME`. */

import { basename, resolve } from 'node:path'
import { unescape as unescapeUrl } from 'node:querystring'
import { type Compose, readComposeFile, requireValues } from '../../../project/compose.ts'
import { readDockerfile } from '../../../project/dockerfile.ts'
import { readEnvFile } from '../../../project/env-files/env-file.ts'
import { ProjectError } from '../../../project/project-error.ts'
import { isFile, portablePath, readText } from '../../../project/project-files.ts'
import { CONFIG_FILE, readConfigFile } from '../../../project/settings/config-files.ts'
import { type LookUp, resolved } from '../../../project/settings/placeholders.ts'
import type { Setting } from '../../../project/settings/setting.ts'
import type { Variables } from '../../../project/variables.ts'
import { namedSecretsInWord } from '../../../real/secrets/named-secrets.ts'
import type { Span } from '../../../real/secrets/spans.ts'
import { CODE_FILE, codeSettings, withoutComments } from './code-settings.ts'

const PLACEHOLDER = /\{secret\.([\w-]+)\}/g

/** Follows references that start at one folder. It reads each file once. */
export class SecretReader {
  readonly #folder: string
  readonly #files = new Map<string, LookUp>()
  readonly #composeFiles = new Map<string, Compose>()

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Returns the secret part of the setting, such as the password of a URL, or else all of it. Undefined if there is no such setting. @throws {ProjectError} */
  read(reference: string): string | undefined {
    const [file = '', ...names] = reference.split('#')
    const name = names.pop() ?? ''
    const path = resolve(this.#folder, file)
    if (!isFile(path)) return undefined
    const value =
      names[0] === undefined
        ? this.#files.getOrInsertComputed(path, () => valuesIn(path))(name)
        : this.#variablesOf(path, names[0])[name]
    return typeof value === 'string' ? secretAt(value, secretSpans(name, value)[0] ?? [0, value.length]) : undefined
  }

  #variablesOf(path: string, service: string): Variables {
    const found = this.#composeFiles
      .getOrInsertComputed(path, () => readComposeFile(path))
      .services.find(({ name }) => name === service)
    requireValues(found)
    return found?.env ?? {}
  }
}

/** The parts of a setting's value that are secrets, in order and without overlaps. */
export function secretSpans(name: string, value: string): readonly Span[] {
  const offset = name.length + 1
  return namedSecretsInWord(`${name}=${value}`)
    .map(([start, end]): Span => [start - offset, end - offset])
    .sort((a, b) => a[0] - b[0] || b[1] - a[1])
    .filter(([start], at, all) => start >= 0 && all.slice(0, at).every(([, end]) => end <= start))
}

/** Without the escapes of a URL. */
export function secretAt(value: string, [start, end]: Span): string {
  const secret = value.slice(start, end)
  return isInUrl(value, start) ? unescapeUrl(secret) : secret
}

/** Leaves out those after a dollar sign, which a framework may resolve. */
export function secretNamesIn(text: string): readonly string[] {
  return [...text.matchAll(PLACEHOLDER)].flatMap((match) => (text[match.index - 1] === '$' ? [] : match[1]!))
}

/** Replaces each `{secret.NAME}` that `values` has. */
export function withSecrets(text: string, values: ReadonlyMap<string, string>): string {
  return text.replace(PLACEHOLDER, (whole, name: string, at: number) => {
    const value = values.get(name)
    return value === undefined ? whole : isInUrl(text, at) ? encodeURIComponent(value) : value
  })
}

function isInUrl(text: string, at: number): boolean {
  return text.slice(0, at).includes('://')
}

function valuesIn(path: string): LookUp {
  if (!CODE_FILE.test(path) && !CONFIG_FILE.test(path)) {
    const variables = basename(path) === 'Dockerfile' ? imageVariables(path) : readEnvFile(path)
    return (name) => variables[name]
  }
  const settings = CODE_FILE.test(path) ? codeSettings(withoutComments(readText(path), path), path) : keysIn(path)
  // If several documents of a file have the name, the reference means the first.
  const values = new Map(
    settings
      .filter(({ value }) => value !== '')
      .toReversed()
      .map(({ name, value }) => [name.replace('%prod.', ''), value]),
  )
  return (name) => values.get(name) && resolved(values.get(name)!, (each) => values.get(each), path)
}

function imageVariables(path: string): Variables {
  const { env, problem } = readDockerfile(path)
  if (problem !== undefined) throw new ProjectError(problem)
  return env
}

function keysIn(path: string): readonly Setting[] {
  const { documents, problem } = readConfigFile(path)
  if (problem !== undefined) throw new ProjectError(`${portablePath(path)}: ${problem}`)
  return documents.flat()
}
