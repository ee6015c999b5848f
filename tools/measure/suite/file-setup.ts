/** Runs in each worker before a test file of a measured run, and records the CPU time of the worker at the end of the file. */

import { appendFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { afterAll, expect } from 'vitest'
import { cpuSeconds } from './cpu-seconds.ts'

const path = join(process.env['SAMSA_MEASURED_FOLDER']!, `${process.pid}.cpu`)
const test = relative(process.cwd(), expect.getState().testPath!)
process.env['SAMSA_MEASURED_TEST'] = test

// This hook is registered first, so it runs after those of the file.
afterAll(() => {
  Reflect.get(globalThis, Symbol.for('samsa.writeEntered'))?.()
  appendFileSync(path, `${JSON.stringify({ test, secondsSoFar: cpuSeconds() })}\n`)
})
