import { expect, test } from 'vitest'
import {
  bytesOf,
  createLog,
  file,
  flush,
  killAndLoad,
  replicate,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'

// The epochs were checkpointed after the log start had moved to 6, but the start offset itself was not.
test.each([
  ['is intact', 0],
  ['has lost its first batches to compaction', 3],
])('a crash that moves the log start back restores epoch 0 if that %s', async (_, baseOffset) => {
  const machine = new SimulatedMachine()
  const settings = { 'cleanup.policy': 'compact,delete', 'segment.bytes': '150' }
  const log = createLog(machine, settings)
  replicate(log, [{ baseOffset }], 0)
  replicate(log, [{ baseOffset: 6 }, {}], 4)
  await flush(machine, log)
  await machine.place(file('leader-epoch-checkpoint'), bytesOf('0\n1\n4 6\n'))
  const { epochs } = await killAndLoad(machine, { settings, recoveryPoint: 8 })
  expect(epochs.entries).toEqual([
    { epoch: 0, startOffset: 0 },
    { epoch: 4, startOffset: 6 },
  ])
})
