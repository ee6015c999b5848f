/** `npm run build`: builds `dist`, without checking types. Steps that do not depend on each other run in parallel. */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, rmSync } from 'node:fs'
import { beginBuild } from './last-build.mjs'

/** Runs a script, and returns whether it succeeded. The script prints its own errors. */
async function run(...args) {
  const [code, signal] = await once(spawn(process.execPath, args, { stdio: 'inherit' }), 'exit')
  if (code !== 0) process.stderr.write(`The build failed: ${args[0]} ended with ${signal ?? `exit code ${code}`}.\n`)
  return code === 0
}

const finishBuild = beginBuild()
// Their names change with their contents. They go first, because later steps list `dist` side by side.
rmSync('dist/chunks', { recursive: true, force: true })
cpSync('src/bench/clients/drivers/JavaDriver.java', 'dist/bench/clients/drivers/JavaDriver.java')
// Both versions of TypeScript call their command `tsc`. Further checkers would only repeat the work of the first.
const compiled = run('node_modules/typescript-native/bin/tsc', '-p', 'tsconfig.build.json', '--checkers', '1')
const results = await Promise.all([
  run('build/wasm.mjs'),
  run('build/lab.mjs'),
  compiled.then((isCompiled) => isCompiled && run('build/command.mjs')),
  compiled.then((isCompiled) => isCompiled && run('build/commonjs.mjs')),
])
// These two replace and remove outputs that the steps above read.
if (results.every(Boolean))
  results.push(...(await Promise.all([run('build/modules.mjs'), run('build/declarations.mjs')])))
if (results.every(Boolean)) finishBuild()
else process.exitCode = 1
