import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()

test('the demo checks properties, explains the bug of a service and one of Kafka, and then runs the correct broker', async () => {
  const { code, stdout } = await run('demo', '--seeds', '1', '--jobs', '1')
  expect(stdout).toMatch(
    /^1\. .*\nPASSED: .*\n\n2\. .*\nCHECK FAILED: .*\n\n3\. .*\nReplay it: node \S+ replay reports\/chaos\/demo\/plan\.json\n\n4\. .*\nReport: /s,
  )
  expect(stdout).toMatch(/VIOLATED: .* appends .* has flushed .* fault: .* loses .*; that costs .*\nShrunk /s)
  expect(existsSync(path('reports/chaos/demo/plan.json'))).toBe(true)
  expect(code).toBe(0)
})
