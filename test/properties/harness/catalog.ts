/** Finds the properties. Each is the export `property` of a file `FOLDER/NAME.property.ts` in `test/properties`. */

import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { Property } from './property.ts'

const FOLDER = fileURLToPath(new URL('..', import.meta.url))
const SUFFIX = /\.property\.[jt]s$/

const nameOf = (file: string): string => basename(file).replace(SUFFIX, '')

/** Relative to `test/properties`. */
export function propertyFiles(): string[] {
  const files = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((file) => SUFFIX.test(file))
  return files.map((file) => file.replaceAll('\\', '/')).sort()
}

export async function allProperties(): Promise<Property[]> {
  const properties: Property[] = []
  for (const file of propertyFiles()) {
    const { property } = await import(pathToFileURL(join(FOLDER, file)).href)
    if (property?.name !== nameOf(file)) throw new Error(`${file} must export a property named ${nameOf(file)}.`)
    properties.push(property)
  }
  return properties
}

/** A property's name selects only that property. `groups` and `broker/groups` both select the part `broker/groups/share`. */
export function selectedBy(word: string, properties: readonly Property[]): Property[] {
  const named = properties.filter(({ name }) => name === word)
  if (named.length > 0) return named
  return properties.filter(
    ({ guarantees, parts }) =>
      guarantees.some((guarantee) => guarantee === word) || parts.some((part) => `/${part}/`.includes(`/${word}/`)),
  )
}
