/** A log that restarts at a later offset removes its segments one by one. No state in between may look like damage. */

import { expect, it } from 'vitest'
import { appendAll, flush, logFile } from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { checkpoint, type Files, filesOf, loaded, start } from './written-directory.ts'

/** Each segment has two batches. */
const cases = ['delete', 'compact'].flatMap((policy) => [
  { policy, batches: 1, startOffset: 0 },
  ...[0, 1, 4, 5, 9, 12].map((startOffset) => ({ policy, batches: 6, startOffset })),
])

it.each(cases)('a kill leaves no damage: $policy, $batches batches from $startOffset', async (given) => {
  const { policy, batches, startOffset } = given
  const machine = new SimulatedMachine()
  const { directory, log } = await machine.run(start(machine, policy))
  for (let count = 0; count < batches; count++) appendAll(log, [{ values: ['a'.repeat(100), 'b'] }])
  log.moveStart(startOffset)
  await flush(machine, log)
  await checkpoint(machine, directory)
  const moments: Files[] = []
  machine.node.disk.injector = () => void moments.push(filesOf(machine))
  await machine.run(log.beginAt(50))
  expect(moments.filter((files) => !files.has(logFile(0)))).not.toEqual([])
  for (const files of moments) {
    const { log, lines } = await loaded(files, policy)
    expect([log.damage.from, lines.filter((line) => line.includes('corrupt'))]).toEqual([undefined, []])
  }
})
