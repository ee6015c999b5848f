/** `npm run test:long databases` has the other bugs of `examples/orders`, and longer campaigns. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../../support/processes/packed.ts'
import { campaign, withoutPostgres } from '../../support/processes/postgres.ts'

test('the dual write is found, and its story shows the statement', async ({ skip }) => {
  skip(...withoutPostgres)
  const { code, output } = await campaign('examples/orders/orders.sim.ts', [], { BUG: 'dual-write' })
  expect(output).toMatch(/db: INSERT INTO orders .*\['o-\d+'\] → 1 row/)
  expect(code).toBe(11)
})

test('the code of the recipes is that of the example', () => {
  const read = (...path: string[]) => readFileSync(join(root, ...path), 'utf8').replace(/^ +/gm, '')
  const sources = readdirSync(join(root, 'examples/orders'))
    .map((name) => read('examples/orders', name))
    .join('')
  const blocks = [...read('docs/testing/recipes.md').matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => code!)
  expect(blocks.length).toBeGreaterThan(3)
  expect(blocks.filter((code) => !sources.includes(code))).toEqual([])
})
