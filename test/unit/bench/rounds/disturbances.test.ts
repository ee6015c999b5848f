import { expect, test } from 'vitest'
import { Disturbances } from '../../../../src/bench/rounds/disturbances.ts'

/** Makes `runs` runs, whose attempts meet these shares of other work. Returns the share that each kept attempt met. */
async function kept(runs: number, shareOf: (attempt: number) => number | undefined) {
  const disturbances = new Disturbances()
  const shares = []
  let attempts = 0
  for (let run = 0; run < runs; run++) {
    shares.push(
      await disturbances.avoid(async () => {
        const otherShare = shareOf(attempts++)
        return { result: otherShare, otherShare }
      }),
    )
  }
  return { shares, repeated: disturbances.repeated }
}

test('a run during a burst of other work is repeated', async () => {
  expect(await kept(12, (attempt) => (attempt === 9 || attempt === 10 ? 0.5 : 0.02))).toEqual({
    shares: Array(12).fill(0.02),
    repeated: 2,
  })
})

test('nothing is repeated on a machine that is evenly busy, or whose work is not visible', async () => {
  expect([(await kept(20, () => 0.5)).repeated, (await kept(20, () => undefined)).repeated]).toEqual([0, 0])
})

test('at most a quarter of the runs are repeated', async () => {
  expect((await kept(100, (attempt) => (attempt % 5 < 2 ? 0.5 : 0))).repeated).toBe(25)
})
