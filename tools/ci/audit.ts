/** Finds what a green run could hide: tests that were skipped, and features whose cases did not run. */

import { existsSync } from 'node:fs'
import type { ExpectedSkip } from './expected-skips.ts'
import { type Case, parseCase } from './features.ts'
import type { RecordedTest } from './recorder.ts'

/** By feature. */
type Cases = Readonly<Record<string, readonly Case[]>>

export interface SkipCount {
  readonly reason: string
  readonly isExpected: boolean
  readonly files: Set<string>
  count: number
}

/** Groups the skipped tests by their reason. */
export function countSkips(tests: readonly RecordedTest[], expected: readonly ExpectedSkip[]): SkipCount[] {
  const groups = new Map<string, SkipCount>()
  for (const { file, reason = '' } of tests.filter(({ state }) => state === 'skipped')) {
    const isExpected = expected.some(([path, start]) => file.startsWith(path) && reason.startsWith(start))
    const key = `${isExpected} ${reason}`
    const group = groups.get(key) ?? { reason, isExpected, files: new Set(), count: 0 }
    groups.set(key, group)
    group.files.add(file)
    group.count++
  }
  return [...groups.values()]
}

/** Returns a sentence for each case that no passed test matches. */
export function missingCases(tests: readonly RecordedTest[], features: Cases): string[] {
  const passed = tests.filter(({ state }) => state === 'passed')
  return Object.entries(features).flatMap(([feature, cases]) =>
    cases
      .filter((each) => {
        const { files, part } = parseCase(each)
        return !passed.some((test) => files.includes(test.file) && test.name.includes(part))
      })
      .map((each) => `${feature}: no test "${each}" passed`),
  )
}

/** The cases in the files that have run, for a run of only some parts. A case may be in a quick or a slow file, so both must have run. */
export function casesOfRun(
  tests: readonly RecordedTest[],
  features: Cases,
  exists: (file: string) => boolean = existsSync,
): Cases {
  const run = new Set(tests.map(({ file }) => file))
  const isOfRun = (each: Case) => {
    const { files } = parseCase(each)
    return files.some((file) => run.has(file)) && files.every((file) => run.has(file) || !exists(file))
  }
  return Object.fromEntries(Object.entries(features).map(([feature, cases]) => [feature, cases.filter(isOfRun)]))
}
