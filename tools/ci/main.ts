/**
 * The last step of `.ci/run`. Exits with 1 after an unexpected skip or a missing case.
 *
 * Its argument is the file of `recorder.ts`. With `--partial` after it, only the cases in files that have run are required.
 */

import { readFileSync } from 'node:fs'
import { casesOfRun, countSkips, missingCases } from './audit.ts'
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

const required = process.argv[3] === '--partial' ? casesOfRun(tests, features) : features
const missing = missingCases(tests, required)
for (const line of missing) print(`UNTESTED ${line}`)
print(
  missing.length > 0
    ? 'Run these tests on every push, or name others in tools/ci/features.ts.'
    : `${Object.values(required).flat().length} of the ${Object.values(features).flat().length} right and wrong cases of commands and features are in this run, and have passed.`,
)
process.exitCode = hasUnexpected || missing.length > 0 ? 1 : 0
