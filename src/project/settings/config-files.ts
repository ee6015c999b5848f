/** Reads files of configuration as flat keys: YAML, JSON, Java's properties, and the simple lines of TOML and INI. */

import { isObject } from '../../world/checks.ts'
import { PropertiesError, parseProperties } from '../properties.ts'
import { yamlDocuments } from '../yaml-documents.ts'
import type { Setting } from './setting.ts'

export const CONFIG_FILE = /\.(ya?ml|json|properties|toml|ini)$/

type Pair = readonly [name: string, value: string]

const REFERENCES_MAX = 20

/** Returns the settings of each document, or undefined if the file is malformed. */
export function configDocuments(text: string, file: string): readonly (readonly Setting[])[] | undefined {
  return pairsIn(text, file)?.map((pairs) => pairs.map(([name, value]) => ({ name, value, file })))
}

/** Replaces `${name}` and `${name:default}`, as Spring and Quarkus write them. An unknown name without a default is empty. */
export function resolved(text: string, lookUp: (name: string) => string | undefined): string {
  let result = text
  for (let turn = 0; turn < REFERENCES_MAX && result.includes('${'); turn++)
    result = result.replace(/\$\{([\w.-]+)(?::-?([^{}]*))?\}/, (_, name, otherwise = '') => lookUp(name) ?? otherwise)
  return result
}

function pairsIn(text: string, file: string): readonly (readonly Pair[])[] | undefined {
  if (/\.(toml|ini)$/.test(file)) return [text.split(/^(?=\[)/m).flatMap(pairsOfSection)]
  if (!file.endsWith('.properties')) {
    // Maven replaces @name@ before anything reads the file.
    const { contents, problem } = yamlDocuments(text.replace(/(?<=: )@([\w.-]+)@/g, '$1'))
    return problem === undefined ? contents.map((content) => flattened(content, '')) : undefined
  }
  try {
    return text.split(/^#---$/m).map((part) => parseProperties(part).map(({ name, value }) => [name, value.trim()]))
  } catch (error) {
    if (error instanceof PropertiesError) return undefined
    throw error
  }
}

function pairsOfSection(section: string): readonly Pair[] {
  const prefix = /^\[([\w.-]+)/.exec(section)?.[1]?.concat('.') ?? ''
  return [...section.matchAll(/^[ \t]*([\w.-]+) *=(.*)/gm)].map(([, name, value]) => [
    prefix + name,
    value!.replace(/ #.*|["'[\]]/g, '').trim(),
  ])
}

function flattened(value: unknown, name: string): readonly Pair[] {
  if (![value].flat().some(isObject)) return [[name, String(value ?? '')]]
  return Object.entries(value as object).flatMap(([key, each]) => flattened(each, name === '' ? key : `${name}.${key}`))
}
