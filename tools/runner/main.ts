/** `npm run test:long [NAME] [-- OPTIONS]`: runs the `.long.ts` programs of `tools`. */

import { fileURLToPath } from 'node:url'
import { longTestsIn } from './catalog.ts'
import { print } from './program.ts'
import { runLongTests } from './runner.ts'

const interruption = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => interruption.abort())

const tests = longTestsIn(fileURLToPath(new URL('..', import.meta.url)))
process.exitCode = await runLongTests(tests, process.argv.slice(2), { print, signal: interruption.signal })
