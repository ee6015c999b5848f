/** A reporter for vitest that appends the result of each test to a file, as a line of JSON. `.ci/run` audits all of its parts together. */

import { appendFileSync } from 'node:fs'
import type { Reporter, TestCase, TestModule } from 'vitest/node'

export interface RecordedTest {
  /** Relative to the repository. */
  readonly file: string
  /** Includes the names of its suites. */
  readonly name: string
  readonly state: 'passed' | 'failed' | 'skipped' | 'pending'
  /** Why it was skipped. */
  readonly reason?: string
}

export function recorder(path: string): Reporter {
  return {
    onTestModuleEnd(module: TestModule) {
      const lines = [...module.children.allTests()].map((test) => `${JSON.stringify(recordOf(test))}\n`)
      appendFileSync(path, lines.join(''))
    },
  }
}

function recordOf(test: TestCase): RecordedTest {
  const result = test.result()
  const record = { file: test.module.relativeModuleId, name: test.fullName, state: result.state }
  if (result.state !== 'skipped') return record
  // `skipIf` takes no reason, so the name of the test or of a suite ends with one in parentheses.
  const named = test.fullName.split(' > ').flatMap((name) => /\((.*)\)$/s.exec(name)?.[1] ?? [])
  return { ...record, reason: result.note || named.join('; ') || 'no reason is given, or a hook failed' }
}
