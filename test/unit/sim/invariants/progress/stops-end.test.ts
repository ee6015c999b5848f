import { expect, test } from 'vitest'
import { stopsEnd } from '../../../../../src/sim/invariants/progress/requests.ts'
import { ClusterScript } from '../cluster-script.ts'

test.each([
  [1000, []],
  [30_000, [expect.stringContaining('took 30000 ms to stop its components')]],
])('a node that closes its logs %i ms after its controlled shutdown', (ms, messages) => {
  const cluster = new ClusterScript(stopsEnd)
  cluster.trace(1, { type: 'ComponentsStopping' })
  cluster.pass(ms)
  cluster.trace(1, { type: 'LogsClosing' })
  expect(cluster.messages).toEqual(messages)
})
