/** Builds the services, and returns the command of each client. The results are kept until a source changes. */

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export type ClientName = 'python' | 'go' | 'java' | 'spring' | 'streams' | 'share'

const here = fileURLToPath(new URL('.', import.meta.url))
/** These make the many starts of a JVM cheap. */
const JVM = ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx256m']
const MAIN_CLASSES = {
  java: 'billing.Plain',
  spring: 'billing.Spring',
  streams: 'billing.Streams',
  share: 'billing.Share',
}

/** `exercise` runs a command under samsa for a moment, which shows the classes that it loads. */
export async function commandOf(
  client: ClientName,
  exercise: (command: readonly string[]) => Promise<unknown>,
): Promise<readonly string[]> {
  if (client === 'python') return [process.env['SAMSA_PYTHON']!, join(here, 'billing.py')]
  if (client === 'go') return [join(built('go', ['go', 'build', '-buildvcs=false', '-o', 'billing', '.']), 'billing')]
  const target = join(
    built('java', ['mvn', '-q', '-B', 'compile', 'jar:jar', 'dependency:copy-dependencies']),
    'target',
  )
  const java = [...JVM, '-cp', [join(target, 'billing-1.jar'), join(target, 'dependency', '*')].join(delimiter)]
  const list = join(target, `${client}.classes`)
  const archive = join(target, `${client}.jsa`)
  if (!existsSync(archive)) {
    await exercise([...java, `-XX:DumpLoadedClassList=${list}`, MAIN_CLASSES[client], 'correct'])
    const dump = ['-Xshare:dump', `-XX:SharedClassListFile=${list}`, `-XX:SharedArchiveFile=${archive}`]
    execFileSync('java', [...java.slice(1), ...dump], { stdio: 'ignore' })
  }
  return [...java, `-XX:SharedArchiveFile=${archive}`, MAIN_CLASSES[client]]
}

/** Runs the build in a copy of the folder, and returns that. */
function built(folder: string, [tool, ...args]: readonly string[]): string {
  const hash = createHash('sha256')
  for (const entry of readdirSync(join(here, folder), { recursive: true, withFileTypes: true }))
    if (entry.isFile()) hash.update(readFileSync(join(entry.parentPath, entry.name)))
  const cwd = join(here, '../../../node_modules/.cache/samsa-services', hash.digest('hex').slice(0, 16))
  if (existsSync(join(cwd, 'built'))) return cwd
  cpSync(join(here, folder), cwd, { recursive: true })
  execFileSync(tool!, args, { cwd, stdio: 'inherit' })
  writeFileSync(join(cwd, 'built'), '')
  return cwd
}
