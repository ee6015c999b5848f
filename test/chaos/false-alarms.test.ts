/** Plans in which the broker does something that looks wrong and that Kafka allows: `false-alarms/*.json`. */

import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { parsePlan } from '../../src/sim/parse/parse.ts'

const folder = new URL('false-alarms/', import.meta.url)

test.each(readdirSync(folder))('no invariant objects to %s', async (name) => {
  const parsed = parsePlan(JSON.parse(readFileSync(new URL(name, folder), 'utf8')))
  if ('problem' in parsed) throw new Error(`${name}: ${parsed.problem}`)
  const { violations, struck } = await realSimulator().run(parsed.plan)
  expect(violations).toEqual([])
  expect(struck.size > 0, 'a fault fires, unless the plan has none').toBe(parsed.plan.faults.length > 0)
})
