/** Finds the long tests: each file `FOLDER/NAME.long.ts` of `tools`, described by the first sentence of its header comment. */

import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { nearestName } from '../../src/world/nearest-name.ts'

const SUFFIX = '.long.ts'
/** The nightly workflow reads the list up to this line. */
const MEASUREMENTS = 'Measurements, which have no verdict and run only if you name them:'

export interface LongTest {
  readonly name: string
  readonly path: string
  readonly summary: string
  /** A program of the folder `measure` has no verdict, and runs only if it is named. */
  readonly isMeasurement: boolean
}

/** The programs in the folders of `tools`, sorted by name. */
export function longTestsIn(tools: string): readonly LongTest[] {
  const folders = readdirSync(tools, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  const tests = folders.flatMap(({ name: folder }) =>
    readdirSync(join(tools, folder))
      .filter((file) => file.endsWith(SUFFIX))
      .map((file) => {
        const path = join(tools, folder, file)
        const summary = summaryOf(readFileSync(path, 'utf8'))
        return { name: basename(file, SUFFIX), path, summary, isMeasurement: folder === 'measure' }
      }),
  )
  return tests.sort((a, b) => a.name.localeCompare(b.name, 'en'))
}

/** One line for each test, and then one for each measurement. */
export function listOf(tests: readonly LongTest[]): string {
  const width = Math.max(...tests.map(({ name }) => name.length))
  const lineOf = ({ name, summary }: LongTest) => `  ${name.padEnd(width)}  ${summary}`
  const checks = tests.filter(({ isMeasurement }) => !isMeasurement).map(lineOf)
  const measurements = tests.filter(({ isMeasurement }) => isMeasurement).map(lineOf)
  return [...checks, ...(measurements.length > 0 ? ['', MEASUREMENTS] : []), ...measurements].join('\n')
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
