/** Batches with 64-bit values beyond 2^53, which Apache Kafka accepts and a log may therefore hold. */

import { describe, expect, it } from 'vitest'
import { createLog, find, killAndLoad, valuesOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { BATCH_FIELD } from '../../../../src/protocol/record-batch.ts'
import { writeCrc } from '../../../../src/protocol/record-batch-patch.ts'
import { validateBatch } from '../../../../src/protocol/record-batch-validation.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { appendKeyed, clean, keyed, smallSegments } from '../../../support/broker/cleaner-fixture.ts'

const LONG_MAX = 2n ** 63n - 1n

function wideBatch(records: string, fields: readonly (keyof typeof BATCH_FIELD)[]): Uint8Array {
  const batch = keyed(records, { producerId: 1, producerEpoch: 0, baseSequence: 0 })
  for (const field of fields) new DataView(batch.buffer, batch.byteOffset).setBigInt64(BATCH_FIELD[field], LONG_MAX)
  writeCrc(batch, 0, simCodecs.crc32c)
  return batch
}

describe.each([
  ['timestamp', ['baseTimestamp', 'maxTimestamp'], { offset: 1, timestamp: Number.MAX_SAFE_INTEGER }],
  ['producer id', ['producerId'], undefined],
] as const)('a batch whose %s is Long.MAX_VALUE', (_name, fields, foundByTime) => {
  it('is kept by recovery and by the cleaner, with the records after it', async () => {
    const machine = new SimulatedMachine()
    const log = createLog(machine, smallSegments)
    log.appendReplicated(wideBatch('a=1 b=2', fields))
    appendKeyed(log, ['a=3', 'c=4'])
    const recovered = await killAndLoad(machine, { settings: smallSegments })
    expect(await valuesOf(machine, recovered)).toEqual(['1', '2', '3', '4'])
    await clean(machine, recovered)
    expect(await valuesOf(machine, recovered)).toEqual(['2', '3', '4'])
    expect(await find(machine, recovered, 5000)).toEqual(foundByTime)
  })

  it('is refused if a producer sends it', () => {
    const batch = wideBatch('a=1', fields)
    expect(validateBatch(batch, 0, batch.length, simCodecs.crc32c)?.message).toMatch(/beyond 2\^53/)
  })
})
