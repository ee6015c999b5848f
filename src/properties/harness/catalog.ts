/** Finds the properties. Each is the export `property` of a file `FOLDER/NAME.property.ts` in `src/properties`. */

import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { Property } from './property.ts'

const FOLDER = fileURLToPath(new URL('..', import.meta.url))
const SUFFIX = /\.property\.[jt]s$/

const nameOf = (file: string): string => basename(file).replace(SUFFIX, '')

/** Relative to `src/properties`. */
function propertyFiles(): string[] {
  const files = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((file) => SUFFIX.test(file))
  return files.map((file) => file.replaceAll('\\', '/')).sort()
}

export function allProperties(): Promise<Property[]> {
  return load(propertyFiles())
}

/** Those that the words may select. Loading takes seconds, so if each word is the name of a property, it loads only these. */
export function candidatesFor(words: readonly string[]): Promise<Property[]> {
  const named = propertyFiles().filter((file) => words.includes(nameOf(file)))
  return words.length > 0 && named.length === words.length ? load(named) : allProperties()
}

async function load(files: readonly string[]): Promise<Property[]> {
  const properties: Property[] = []
  for (const file of files) {
    const { property } = await import(pathToFileURL(join(FOLDER, file)).href)
    if (property?.name !== nameOf(file)) throw new Error(`${file} must export a property named ${nameOf(file)}.`)
    properties.push(property)
  }
  return properties
}

/** A property's name selects only that property. `groups` and `src/broker/groups/` both select the part `broker/groups/share`. */
export function selectedBy(word: string, properties: readonly Property[]): Property[] {
  const named = properties.filter(({ name }) => name === word)
  if (named.length > 0) return named
  const folder = word.replaceAll('\\', '/').replace(/^(\.\/)?src\/|\/$/g, '')
  return properties.filter(
    ({ guarantees, parts }) =>
      guarantees.some((guarantee) => guarantee === word) || parts.some((part) => `/${part}/`.includes(`/${folder}/`)),
  )
}
