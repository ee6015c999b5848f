/**
 * Compiles `assembly` into `dist/real/codecs.wasm`, and its decoders once more for each decompression thread, unless those
 * files are newer than everything they are built from.
 */

import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { setFlagsFromString } from 'node:v8'

/** As in `src/real/decompression/layout.ts`. */
const THREADS_MAX = 3
const TABLES_BYTES = 256 * 1024
const MEMORY_PAGES = 2048

const programs = [
  { entry: 'index', name: 'codecs', options: [] },
  ...Array.from({ length: THREADS_MAX }, (_, thread) => ({
    entry: 'decoders',
    name: `decompression/thread-${thread}`,
    options: [
      ...['--enable', 'threads', '--sharedMemory', '--maximumMemory', `${MEMORY_PAGES}`],
      ...['--memoryBase', `${thread * TABLES_BYTES + 1024}`],
    ],
  })),
]

const root = fileURLToPath(new URL('..', import.meta.url))
const sources = readdirSync(join(root, 'assembly'), { recursive: true }).map((name) => join('assembly', name))
const changedMs = Math.max(
  ...[...sources, 'build/wasm.mjs', 'package.json'].map((path) => statSync(join(root, path)).ctimeMs),
)

// The compiler's optimiser is itself WebAssembly. It runs too briefly to repay the cost of optimising it.
setFlagsFromString('--no-wasm-dynamic-tiering --no-wasm-tier-up')
for (const { entry, name, options } of programs) {
  const target = join(root, `dist/real/${name}.wasm`)
  if (changedMs <= (statSync(target, { throwIfNoEntry: false })?.mtimeMs ?? 0)) continue
  const { main } = await import('assemblyscript/asc')
  const code = ['-O3', '--runtime', 'stub', '--noAssert', '--enable', 'simd']
  const memory = ['--importMemory', '--noExportMemory', '--zeroFilledMemory', ...options]
  mkdirSync(dirname(target), { recursive: true })
  const { error } = await main([`assembly/${entry}.ts`, '--baseDir', root, '--outFile', target, ...code, ...memory], {
    stderr: process.stderr,
    writeFile: (_name, binary) => writeFileSync(target, binary),
  })
  if (error) throw error
}
