/**
 * Runs a command from the bundle of `build/command.mjs`, and keeps its compiled code for the next start. Compiling is
 * half of a broker's start, and Node 20 has no cache of its own.
 *
 * The cache is in the package's folder, so whoever can change it can already change the code. If that folder is not
 * writable, every start compiles.
 */

import type { main } from './main.ts'

// An `import` would also load the parts of these modules that Node loads on demand.
const { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } = process.getBuiltinModule('node:fs')
const { createRequire } = process.getBuiltinModule('node:module')
const { fileURLToPath } = process.getBuiltinModule('node:url')
const { Script } = process.getBuiltinModule('node:vm')

/** The cache has the functions that were called until then, or until the exit. */
const SAVE_AFTER_MS = 2000

/** Runs `samsa` with these arguments. The first is the name of a bundled command. */
export async function runBundled(argv: readonly string[]): Promise<void> {
  const filename = fileURLToPath(new URL('../command/main.cjs', import.meta.url))
  const source = readFileSync(filename, 'utf8')
  // The engine compares only the length of the source, so the name includes the hash from its first line.
  const hash = source.slice('// '.length, source.indexOf('\n'))
  const cache = new URL(`../.cache/${argv[0]}-${process.version}-${process.arch}-${hash}`, import.meta.url)
  const cachedData = unlessFailed(() => readFileSync(cache))
  const script = new Script(source, { filename, ...(cachedData === undefined ? {} : { cachedData }) })
  if (script.cachedDataRejected !== false) {
    const save = (): void => {
      process.off('exit', save)
      unlessFailed(() => replaceFile(cache, () => script.createCachedData()))
    }
    process.on('exit', save)
    setTimeout(save, SAVE_AFTER_MS).unref()
  }
  const module = {} as { exports: { main: typeof main } }
  script.runInThisContext()(module, createRequire(import.meta.url), (name: string) => import(name), import.meta.url)
  await module.exports.main(argv)
}

/** The engine does not notice a damaged cache, so the file appears only when it is complete and durable. */
function replaceFile(file: URL, contents: () => Uint8Array): void {
  const draft = new URL(`${file.href}.${process.pid}`)
  mkdirSync(new URL('.', file), { recursive: true })
  try {
    writeFileSync(draft, contents(), { flush: true, flag: 'wx' })
    renameSync(draft, file)
  } finally {
    rmSync(draft, { force: true })
  }
}

/** The cache is optional, so no failure of the file system is an error. */
function unlessFailed<T>(use: () => T): T | undefined {
  try {
    return use()
  } catch {
    return undefined
  }
}
