/**
 * `npm run dist`: packs the current build with the Node that runs this script, for users who have no Node. It writes an archive, a
 * Python wheel and a jar, or those that are named, and prints their paths. It publishes nothing.
 */

import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { Argument, Command } from 'commander'
import { buildArchive } from './archive.ts'
import { buildJar } from './jar.ts'
import { stageRuntime } from './runtime.ts'
import { PackagingError } from './tools.ts'
import { buildWheel } from './wheel.ts'

const PARTS = ['archive', 'wheel', 'jar'] as const

const command = new Command('npm run dist --')
  .description('Packs samsa for users who have no Node.')
  .addArgument(new Argument('[parts...]', 'what to build; the default is all').choices(PARTS))
  .option('--out <folder>', 'where to write the files', 'release')
  .option('--node-license <file>', "Node's LICENSE, if it is not installed with Node")
  .parse()
const { out, nodeLicense } = command.opts<{ out: string; nodeLicense?: string }>()
const parts = PARTS.filter((part) => command.args.length === 0 || command.args.includes(part))

// Ctrl-C ends the tool that is running, whose failure then leads to the removal of the folder.
process.on('SIGINT', () => undefined)
const scratch = mkdtempSync(join(tmpdir(), 'samsa-dist-'))
let staged: string | undefined
const runtime = (): string => (staged ??= stageRuntime(scratch, nodeLicense))
const builders = {
  archive: () => buildArchive(runtime()),
  wheel: () => buildWheel(runtime(), scratch),
  jar: () => buildJar(scratch),
}

try {
  mkdirSync(out, { recursive: true })
  for (const part of parts) {
    const built = builders[part]()
    const path = resolve(out, basename(built))
    copyFileSync(built, path)
    process.stdout.write(`${path}\n`)
  }
} catch (error) {
  // Errors of the file system name their path.
  if (!(error instanceof PackagingError || (error instanceof Error && 'syscall' in error))) throw error
  process.stderr.write(`npm run dist: ${error.message}\n`)
  process.exitCode = 1
} finally {
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 })
}
