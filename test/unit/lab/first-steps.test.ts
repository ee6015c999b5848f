import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { firstSteps } from '../../../src/lab/lessons/chapter/first-steps.ts'
import { recordScene } from '../../../src/lab/running/scene-run.ts'
import type { Act } from '../../../src/lab/script/act.ts'

test('the keys of the first lesson fill each partition in turn, and both consumers read', async () => {
  const acts = firstSteps.guide!.keys.map(
    (key, index): Act => ({ kind: 'send', who: 'shop', count: 1, key, atMs: 5400 + 500 * index }),
  )
  const run = await recordScene({ ...firstSteps.sceneOf(1), endMs: 7000 }, { acts, switches: [] }, nodeHost())
  expect(run.deliveries.map(({ partition }) => partition)).toEqual(['orders-0', 'orders-1', 'orders-2'])
  const readers = run.steps.flatMap(({ change }) => (change.kind === 'processing' ? change.client : []))
  expect([readers.length, new Set(readers).size]).toEqual([3, 2])
})
