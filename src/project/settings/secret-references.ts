/** A reference says where a project keeps a secret, so that no other file needs a copy: `FILE#NAME`, or `COMPOSE_FILE#SERVICE#NAME`. */

import { resolve } from 'node:path'
import { unescape as unescapeUrl } from 'node:querystring'
import { namedSecretsInWord } from '../../real/secrets/named-secrets.ts'
import type { Span } from '../../real/secrets/spans.ts'
import { readComposeFile, requireValues } from '../compose.ts'
import { readEnvFile } from '../env-files/env-file.ts'
import { isFile, readText } from '../project-files.ts'
import { CODE_FILE, codeSettings, withoutComments } from './code-settings.ts'
import { CONFIG_FILE, configDocuments, resolved } from './config-files.ts'

const PLACEHOLDER = /\{secret\.([\w-]+)\}/g

/** Returns the secret part of the setting, such as the password of a URL, or else all of it. Undefined if there is no such setting. @throws {ProjectError} */
export function readSecret(reference: string, folder: string): string | undefined {
  const [file = '', ...names] = reference.split('#')
  const name = names.pop() ?? ''
  const path = resolve(folder, file)
  const value = isFile(path) ? valueIn(path, name, names[0]) : undefined
  return typeof value === 'string' ? secretAt(value, secretSpans(name, value)[0] ?? [0, value.length]) : undefined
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

function valueIn(path: string, name: string, service: string | undefined): string | undefined {
  if (service !== undefined) {
    const found = readComposeFile(path).services.find((each) => each.name === service)
    requireValues(found)
    return found?.env[name]
  }
  if (!CODE_FILE.test(path) && !CONFIG_FILE.test(path)) return readEnvFile(path)[name]
  const text = withoutComments(readText(path), path)
  const settings = CODE_FILE.test(path) ? codeSettings(text, path) : (configDocuments(text, path)?.flat() ?? [])
  const lookUp = (wanted: string) =>
    settings.find((each) => each.name.replace('%prod.', '') === wanted && each.value !== '')?.value
  const value = lookUp(name)
  return value && resolved(value, lookUp)
}
