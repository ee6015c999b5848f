/** `docs/reference/metrics.md` lists every metric. `npx vitest run metrics-page -u` regenerates its tables. */

import { expect, it } from 'vitest'
import { families, sections } from '../../../../src/services/metrics/families/table.ts'
import { expectParts, markdownTable } from '../../../support/page-parts.ts'

it('the page about metrics lists every metric', () => {
  const tables = Object.entries(sections).map(([section, listed]) => {
    const rows = listed.map(({ name, labels, help }) => [`\`${name}\``, labels.join(', '), help])
    return [section, () => markdownTable(['metric', 'labels', 'meaning'], rows)] as const
  })
  return expectParts('reference/metrics.md', Object.fromEntries(tables))
})

it('no two metrics have the same name, in either naming', () => {
  expect(new Set(families.map(({ name }) => name)).size).toBe(families.length)
  expect(new Set(families.map(({ name, confluentName = name }) => confluentName)).size).toBe(families.length)
})
