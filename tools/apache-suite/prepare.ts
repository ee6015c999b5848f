/** Fetches the jars of a release, compiles the adapter for it, and finds its methods. All of it is kept in `node_modules/.cache`. */

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { mavenLibraries } from '../../test/support/clients/maven-jars.ts'
import { output } from '../../test/support/processes/commands.ts'
import type { Release } from './releases.ts'

export type Target = 'samsa' | 'apache'

export interface PreparedRelease {
  classPath(target: Target): string
  /** The integration methods of the suite, sorted. */
  methods(): Promise<string[]>
}

/** No test runs long enough for Java's thorough compiler. */
export const QUICK_JAVA = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xverify:none', '-XX:-PrintWarnings']

const adapter = fileURLToPath(new URL('adapter', import.meta.url))
const patient = { timeoutMs: 900_000 }

/** Returns the reason instead if Java or the jars are not available. */
export async function prepare(release: Release): Promise<PreparedRelease | string> {
  const { version, libraries, classes } = release
  const { jars, whyMissing } = mavenLibraries(`apache-suite/${version}-${digest(libraries)}`, libraries)
  const missing = await whyMissing()
  if (missing !== undefined) return missing
  const pathOf = (...folders: string[]) => [...folders, join(jars, '*')].join(delimiter)
  const java = (classes: string, ...args: string[]) =>
    output('java', [...QUICK_JAVA, '-cp', pathOf(classes), ...args], patient)

  const files = readdirSync(adapter).sort()
  const built = await cached(join(jars, `adapter-${digest(files.map(sourceOf))}`), async (folder) => {
    const options = [...QUICK_JAVA.map((flag) => `-J${flag}`), '-proc:none', '-nowarn', '-cp', pathOf(), '-d', folder]
    await output('javac', [...options, ...files.map((file) => join(adapter, file))], patient)
    await java(folder, 'samsa.Patches', join(folder, 'for-both'), join(folder, 'for-samsa'))
  })

  return {
    classPath: (target) =>
      pathOf(built, ...(target === 'samsa' ? [join(built, 'for-samsa')] : []), join(built, 'for-both')),
    async methods() {
      const found = await cached(join(jars, `methods-${digest([classes, sourceOf('Discovery.java')])}`), (folder) =>
        java(built, 'samsa.Discovery', jars, classes, join(folder, 'methods.txt')),
      )
      const lines = readFileSync(join(found, 'methods.txt'), 'utf8').split('\n')
      return lines.filter((line) => line !== '').map((line) => `${version}:${line}`)
    },
  }
}

/** Changes with the code of samsa or of the adapter, but not with the list. */
export function sourcesDigest(): string {
  const files = ['../../../src', '../host', '.'].flatMap((folder) =>
    readdirSync(join(adapter, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
  )
  const code = files.filter((file) => /\.(ts|java)$/.test(file))
  return digest(code.sort().map(sourceOf))
}

/** Fills the folder unless it exists. It appears only when it is complete. */
async function cached(folder: string, fill: (folder: string) => Promise<unknown>): Promise<string> {
  if (existsSync(folder)) return folder
  const partial = `${folder}-${process.pid}`
  mkdirSync(partial)
  try {
    await fill(partial)
    if (!existsSync(folder)) renameSync(partial, folder)
    return folder
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
}

function sourceOf(file: string): string {
  return readFileSync(join(adapter, file), 'utf8')
}

function digest(texts: readonly string[]): string {
  return createHash('sha256').update(texts.join('\n')).digest('hex').slice(0, 8)
}
