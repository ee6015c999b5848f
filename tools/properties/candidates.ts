/** Loads the properties that some words may select. Compiling all of them takes seconds, so names of properties load only their files. */

import { readdirSync } from 'node:fs'
import { basename } from 'node:path'
import type { Property } from '../../src/properties/harness/property.ts'

const FOLDER = new URL('../../src/properties/', import.meta.url)
const SUFFIX = '.property.ts'

export async function candidatesFor(words: readonly string[]): Promise<readonly Property[]> {
  const named = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(SUFFIX) && words.includes(basename(file, SUFFIX)))
    .map((file) => new URL(file.replaceAll('\\', '/'), FOLDER).href)
  if (words.length === 0 || named.length < words.length)
    return (await import('../../src/properties/table.ts')).properties
  return Promise.all(named.map(async (url) => (await import(url)).property))
}
