/** The last part of `.ci/run`. Its argument is the file of `recorder.ts`. Exits with 1 after an unexpected skip or a missing case. */

import { readFileSync } from 'node:fs'
import { countSkips, missingCases } from './audit.ts'
import { expectedSkips } from './expected-skips.ts'
import { features } from './features.ts'
import type { RecordedTest } from './recorder.ts'

const print = (line: string) => process.stdout.write(`${line}\n`)
const lines = readFileSync(process.argv[2]!, 'utf8').split('\n').slice(0, -1)
const tests = lines.map((line): RecordedTest => JSON.parse(line))

const skips = countSkips(tests, expectedSkips)
print(`Skipped tests: ${skips.reduce((sum, { count }) => sum + count, 0)}`)
for (const { count, reason, files, isExpected } of skips) {
  print(`${String(count).padStart(5)}  ${isExpected ? '' : 'UNEXPECTED: '}${reason} (${[...files].join(', ')})`)
}
const hasUnexpected = skips.some(({ isExpected }) => !isExpected)
if (hasUnexpected) print('Install what is missing in .ci/install, or list the skip in tools/ci/expected-skips.ts.')

const missing = missingCases(tests, features)
for (const line of missing) print(`UNTESTED ${line}`)
print(
  missing.length > 0
    ? 'Run these tests on every push, or name others in tools/ci/features.ts.'
    : `Each of ${Object.keys(features).length} commands and features passed its right and its wrong case.`,
)
process.exitCode = hasUnexpected || missing.length > 0 ? 1 : 0
