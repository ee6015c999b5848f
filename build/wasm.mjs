/** Compiles `assembly` into `dist/real/codecs.wasm`, unless that file is newer than everything it is built from. */

import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { setFlagsFromString } from 'node:v8'

const root = fileURLToPath(new URL('..', import.meta.url))
const target = join(root, 'dist/real/codecs.wasm')
const sources = readdirSync(join(root, 'assembly'), { recursive: true }).map((name) => join('assembly', name))
const builtMs = statSync(target, { throwIfNoEntry: false })?.mtimeMs ?? 0

if ([...sources, 'build/wasm.mjs', 'package.json'].some((path) => statSync(join(root, path)).ctimeMs > builtMs)) {
  // The compiler's optimiser is itself WebAssembly. It runs too briefly to repay the cost of optimising it.
  setFlagsFromString('--no-wasm-dynamic-tiering --no-wasm-tier-up')
  const { main } = await import('assemblyscript/asc')
  const code = ['-O3', '--runtime', 'stub', '--noAssert', '--enable', 'simd']
  const memory = ['--importMemory', '--noExportMemory', '--zeroFilledMemory']
  mkdirSync(dirname(target), { recursive: true })
  const { error } = await main(['assembly/index.ts', '--baseDir', root, '--outFile', target, ...code, ...memory], {
    stderr: process.stderr,
    writeFile: (_name, binary) => writeFileSync(target, binary),
  })
  if (error) throw error
}
