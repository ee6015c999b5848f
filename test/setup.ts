/** Runs in each worker before a test file. It only makes tests faster; no result depends on it. */

import { expect } from 'vitest'
import { tuneEngineForRuns } from '../src/campaign/engine-flags.ts'

tuneEngineForRuns()

/** `toEqual` takes seconds for a megabyte. Arrays that differ are left to it, so that it reports the difference. */
function haveSameBytes(a: unknown, b: unknown): true | undefined {
  const areComparable = a instanceof Uint8Array && b instanceof Uint8Array && a.constructor === b.constructor
  return areComparable && Buffer.compare(a, b) === 0 ? true : undefined
}

expect.addEqualityTesters([haveSameBytes])
