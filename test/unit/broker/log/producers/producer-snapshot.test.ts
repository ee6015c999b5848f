import { describe, expect, it } from 'vitest'
import type { ProducerEntry } from '../../../../../src/broker/log/producers/producer-entry.ts'
import {
  encodeProducerSnapshot,
  parseProducerSnapshot,
} from '../../../../../src/broker/log/producers/producer-snapshot.ts'
import { hex } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { simCodecs } from '../../../../../src/sim/devices/sim-codecs.ts'

const producer: ProducerEntry = {
  producerId: 4000,
  epoch: 2,
  batches: [
    { firstSequence: 0, lastSequence: 9, lastOffset: 9, offsetDelta: 9, timestamp: 900 },
    { firstSequence: 10, lastSequence: 14, lastOffset: 119, offsetDelta: 4, timestamp: 1000 },
  ],
  lastTimestamp: 1000,
  coordinatorEpoch: -1,
  currentTransactionFirstOffset: -1,
}

describe('producer snapshots', () => {
  it('have the layout of Kafka: a version, a checksum, a count, and 46 bytes a batch', () => {
    const bytes = encodeProducerSnapshot([producer], simCodecs)
    const crc = simCodecs.crc32c(bytes, 6, bytes.length).toString(16).padStart(8, '0')
    expect(hex(bytes)).toBe(
      [
        `0001${crc}00000002`,
        '0000000000000fa0' + '0002' + '00000009' + '0000000000000009' + '00000009' + '0000000000000384',
        'ffffffff' + 'ffffffffffffffff',
        '0000000000000fa0' + '0002' + '0000000e' + '0000000000000077' + '00000004' + '00000000000003e8',
        'ffffffff' + 'ffffffffffffffff',
      ].join(''),
    )
  })

  it('keep every remembered batch of each producer', () => {
    const entries = [producer, { ...producer, producerId: 4001, currentTransactionFirstOffset: 70 }]
    expect(parseProducerSnapshot(encodeProducerSnapshot(entries, simCodecs), simCodecs)).toEqual(entries)
  })

  it('are read with one batch for each producer, as Kafka writes them', () => {
    const bytes = encodeProducerSnapshot([producer], simCodecs, 1)
    expect(bytes.length).toBe(10 + 46)
    expect(parseProducerSnapshot(bytes, simCodecs)).toEqual([{ ...producer, batches: [producer.batches[1]] }])
  })

  it('have no row that expires after the last row of its producer', () => {
    const bytes = encodeProducerSnapshot([{ ...producer, lastTimestamp: 500 }], simCodecs)
    expect(parseProducerSnapshot(bytes, simCodecs)![0]!.batches.map(({ timestamp }) => timestamp)).toEqual([500, 500])
  })

  it('may have no producers', () => {
    expect(parseProducerSnapshot(encodeProducerSnapshot([], simCodecs), simCodecs)).toEqual([])
  })

  it('keep open transactions, and producers of which there is only a marker', () => {
    const open = {
      ...producer,
      batches: [producer.batches[1]!],
      coordinatorEpoch: 3,
      currentTransactionFirstOffset: 70,
    }
    const ended = { ...producer, producerId: 4001, batches: [], lastTimestamp: 2000, coordinatorEpoch: 3 }
    // A coordinator that writes in a transaction, offsets of a group say, counts no sequence.
    const offsets = { firstSequence: -1, lastSequence: -1, lastOffset: 50, offsetDelta: 0, timestamp: 1000 }
    const entries = [open, ended, { ...producer, producerId: 4002, batches: [offsets] }]
    expect(parseProducerSnapshot(encodeProducerSnapshot(entries, simCodecs), simCodecs)).toEqual(entries)
  })

  it('know the first sequence number of a batch in which the count wrapped to 0', () => {
    const wrapped = { firstSequence: 2 ** 31 - 2, lastSequence: 1, lastOffset: 50, offsetDelta: 3, timestamp: 1000 }
    const bytes = encodeProducerSnapshot([{ ...producer, batches: [wrapped] }], simCodecs)
    expect(parseProducerSnapshot(bytes, simCodecs)![0]!.batches).toEqual([wrapped])
  })

  it('are rejected if any byte is wrong or missing', () => {
    const bytes = encodeProducerSnapshot([producer], simCodecs)
    for (let position = 0; position < bytes.length; position++) {
      const rotten = bytes.slice()
      rotten[position] = rotten[position]! ^ 0x10
      expect(parseProducerSnapshot(rotten, simCodecs), `byte ${position}`).toBeUndefined()
      expect(parseProducerSnapshot(bytes.subarray(0, position), simCodecs), `${position} bytes`).toBeUndefined()
    }
  })
})
