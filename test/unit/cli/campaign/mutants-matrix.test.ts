import { expect, test } from 'vitest'
import { hunt } from '../../../../src/campaign/hunt.ts'
import { matrixLines } from '../../../../src/cli/campaign/mutants-matrix.ts'
import { madeUpSimulator } from '../../../support/campaign/fake-simulator.ts'

async function row(name: string, firstSeed: number) {
  const outcome = await hunt(
    { mutant: name, from: 1, seeds: 20 },
    madeUpSimulator(({ seed, mutant }) => mutant !== null && seed >= firstSeed),
  )
  return { mutant: { name }, outcome: { ...outcome, effort: { ...outcome.effort, wallMs: firstSeed * 500 } } }
}

test('the matrix says how soon each mutant was caught, and the median of those that were', async () => {
  const lines = matrixLines([await row('a', 1), await row('b', 17), await row('c', 4), await row('d', 99)])
  expect(lines[1]).toMatch(/^b {2}caught .* first seen after 17 seeds, 8\.5 s$/)
  expect(lines[3]).toBe('d  SURVIVED  20 seeds')
  expect(lines.at(-1)).toBe('Median of the caught mutants: 4 seeds, 2.0 s in one job.')
})

test('there is no median if nothing was caught', () => {
  expect(matrixLines([{ mutant: { name: 'a' } }])).toEqual(['a  not finished'])
})
