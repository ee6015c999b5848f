/** The siege of `npm run test:long hostile-frames`, as short as it can be. */

import { expect, test } from 'vitest'
import { besiege } from '../../tools/soak/hostile/siege.ts'

test('a broker survives hostile frames, keeps its memory bounded, and serves well-behaved clients', async () => {
  const report = await besiege({
    seed: 7,
    frames: 20_000,
    minutesMax: 0.12,
    idle: 300,
    halfOpen: 30,
    slowReaders: 10,
    plentyBytes: 20_000_000,
    residentBytesMax: 400_000_000,
    latencyMsMax: 20_000,
    onProgress: () => undefined,
  })
  expect(report.wrong).toEqual([])
  expect(report.tally.frames).toBeGreaterThan(300)
  expect(report.tally.answers).toBeGreaterThan(30)
  expect(report.tally.ended).toBeGreaterThan(30)
})
