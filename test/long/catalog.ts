/** Finds the long tests: each file `NAME.ts` of a folder, described by the first sentence of its header comment. */

import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { nearestName } from '../../src/world/nearest-name.ts'

export interface LongTest {
  readonly name: string
  readonly path: string
  readonly summary: string
}

/** The programs of a folder, sorted by name. A file that exports something is shared code, not a program. */
export function longTestsIn(folder: string): readonly LongTest[] {
  const files = readdirSync(folder).filter((file) => file.endsWith('.ts'))
  return files.sort().flatMap((file) => {
    const path = join(folder, file)
    const text = readFileSync(path, 'utf8')
    return /^export /m.test(text) ? [] : [{ name: basename(file, '.ts'), path, summary: summaryOf(text) }]
  })
}

/** One line for each test. */
export function listOf(tests: readonly LongTest[]): string {
  const width = Math.max(...tests.map(({ name }) => name.length))
  return tests.map(({ name, summary }) => `  ${name.padEnd(width)}  ${summary}`).join('\n')
}

/** The names that an unknown name probably means: one with a similar spelling, or else those that contain it. */
export function namesNear(unknown: string, tests: readonly LongTest[]): readonly string[] {
  const names = tests.map(({ name }) => name)
  const nearest = nearestName(unknown, names)
  if (nearest !== undefined) return [nearest]
  return names.filter((name) => name.includes(unknown.replace(/^test:|s$/g, '')))
}

function summaryOf(text: string): string {
  const header = /^\/\*\*([\s\S]*?)\*\//.exec(text)?.[1] ?? ''
  const prose = header.replace(/\s*\n\s*\*?\s*/g, ' ').trim()
  return /^.*?\.(?= |$)/.exec(prose.replace(/^`npm run [^`]*`:? /, ''))?.[0] ?? prose
}
