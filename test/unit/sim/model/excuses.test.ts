import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { excuses } from '../../../../src/sim/model/excuses.ts'

test('the table in the docs has a row for each excuse, in the order of the list', () => {
  const page = readFileSync(new URL('../../../../docs/internals/excuses.md', import.meta.url), 'utf8')
  const rows = page
    .slice(0, page.indexOf('\n## '))
    .split('\n')
    .filter((line) => line.startsWith('| '))
  expect(rows.slice(2).map((row) => row.split('|')[1]!.replaceAll('`', '').trim())).toEqual(excuses)
})
