/** Searches and the cleaner get the same results if their work on a batch takes several events. */

import { expect, it } from 'vitest'
import { KEY_BYTES_MAX } from '../../../../src/broker/log/cleaner/offset-map.ts'
import {
  type FindDone,
  findMaxTimestamp,
  type TimestampedOffset,
} from '../../../../src/broker/log/segments/time-search.ts'
import { batchOf, createLog } from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { simWorkspace } from '../../../../src/sim/devices/sim-workspace.ts'
import { Lanes } from '../../../../src/world/lanes.ts'
import { promised } from '../../../../src/world/promises.ts'
import { appendKeyed, clean, contentOf, smallSegments } from '../../../support/broker/cleaner-fixture.ts'

function slicingMachine(): SimulatedMachine {
  const machine = new SimulatedMachine()
  const { clock, random } = machine.world
  const sizes = { stepsPerSlice: 1 }
  Object.assign(machine.world, {
    lanes: new Lanes({ clock, sizes, openWorkspace: () => simWorkspace(clock, random, sizes) }),
  })
  return machine
}

it('a search goes on after a batch for which it had to wait', async () => {
  const machine = slicingMachine()
  const log = createLog(machine)
  for (const timestamp of [10, 20, 40, 30]) log.append(compressBatch(batchOf({ timestamp }), simCodecs, 'gzip'), 0)
  const find = (search: (done: FindDone) => void) =>
    machine.run(promised<TimestampedOffset | undefined>(machine.world.promises, search))
  expect(await find((done) => log.offsetForTimestamp(15, done))).toEqual({ offset: 1, timestamp: 20 })
  expect(await find((done) => findMaxTimestamp(log.segments, 1, machine.world, done))).toEqual({
    offset: 2,
    timestamp: 40,
  })
})

it('the cleaner tells long keys apart that differ only in their last byte', async () => {
  const machine = slicingMachine()
  const log = createLog(machine, smallSegments)
  const long = 'k'.repeat(KEY_BYTES_MAX + 10)
  appendKeyed(log, [`${long}a=1 ${long}b=2`, `${long}a=3`, 'end=4'])
  expect(await clean(machine, log)).toBe(true)
  const content = contentOf(machine, log).flat()
  expect(content.map((batch) => batch.replaceAll(long, ''))).toEqual(['1 b=2', '2 a=3', '3 end=4'])
})
