/** The checks of saved plans that need no run. `saved-plans.slow.test.ts` runs them. */

import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { pairings, readSavedPlan } from './pairings.ts'
import { positionOf } from './patches.ts'

test('every saved plan is paired with a mutant or a patch', () => {
  const files = ['regressions', 'false-alarms'].flatMap((folder) =>
    readdirSync(new URL(folder, import.meta.url)).map((name) => `${folder}/${name}`),
  )
  expect(
    Object.keys(pairings)
      .map((name) => `${name}.json`)
      .sort(),
  ).toEqual(files.sort())
})

test.each(Object.entries(pairings))(
  '%s has a story, and its mutant or its patches apply',
  (name, { mutant, patches = [] }) => {
    expect(readSavedPlan(name, mutant)).toMatchObject({
      story: expect.stringMatching(/^[A-Z].+\.$/),
      broke: expect.any(String),
    })
    expect(mutant !== undefined || patches.length > 0).toBe(true)
    for (const patch of patches) expect(() => positionOf(patch)).not.toThrow()
  },
)

test.each([
  [{ replace: 'noSuchName' }, '0 times'],
  [{ replace: 'plan' }, 'not once'],
  [{ replace: 'noSuchName', after: 'function simulate(' }, 'has no'],
])('a patch with a missing or ambiguous expression is rejected: %j', (patch, message) => {
  expect(() => positionOf({ file: 'sim/run/simulate.ts', by: 'false', ...patch })).toThrow(message)
})
