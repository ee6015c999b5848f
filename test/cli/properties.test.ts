import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()

test('a property holds for the correct broker, and the report says what was tried', async () => {
  const { code, stdout } = await run('properties', 'log-producers', '--rounds', '1', '--junit', 'junit.xml')
  expect(stdout).toMatch(/^log-producers +passed .*^Report: .*\nPASSED: .* of 1 property, .*\n$/ms)
  expect(readFileSync(path('reports/properties/log-producers-seed-1/index.html'), 'utf8')).toContain('log-producers')
  expect(readFileSync(path('junit.xml'), 'utf8')).toContain('tests="1" failures="0" errors="0"')
  expect(code).toBe(0)
})

test('a planted bug is caught, and told as a story', async () => {
  const { code, stdout } = await run('properties', 'log-producers', '--mutant', 'redpanda-3039-retry-not-recognised')
  expect(stdout).toMatch(/^Steps:$.*^Happened: .*^Repeat it: .*^CAUGHT: log-producers /ms)
  expect(code).toBe(10)
})
