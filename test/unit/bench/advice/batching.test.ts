import { expect, test } from 'vitest'
import { batchingOf } from '../../../../src/bench/advice/batching.ts'
import { CLIENT_DEFAULTS, type ProducerConfig } from '../../../../src/bench/advice/producer-config.ts'

const { Java, librdkafka } = CLIENT_DEFAULTS

/**
 * Appends a record of 1000 bytes every millisecond, to four partitions of one broker. Keys and sticky partitions take turns, and a
 * codec leaves a quarter. Returns the first requests, with their batches as `PARTITION:RECORDS`.
 */
function requestsOf(config: ProducerConfig, hasKeys = false): readonly string[] {
  let drawn = 0
  const batching = batchingOf(config, 4, () => drawn++ % 4)
  const requests: string[] = []
  for (let ms = 0; requests.length < 4; ms++) {
    const request = batching.takeRequest([0, 1, 2, 3], ms * 1_000)
    for (const { bytes } of request) batching.wireForm(new Uint8Array(bytes), new Uint8Array(bytes >> 2))
    if (request.length > 0)
      requests.push(request.map(({ partition, records }) => `${partition}:${records.length}`).join(' '))
    batching.append(
      { dueUs: ms * 1_000, timestamp: 0, key: null, value: new Uint8Array(1_000) },
      hasKeys ? ms % 4 : undefined,
    )
  }
  return requests
}

test('without keys, Java changes the partition after batch.size bytes, and librdkafka after two linger times', () => {
  expect(requestsOf({ ...Java, lingerMs: 6 })).toEqual(['0:6', '0:6', '0:6', '1:6'])
  expect(requestsOf({ ...librdkafka, lingerMs: 6 })).toEqual(['0:6', '0:6', '1:6', '1:6'])
})

test('with keys, Java sends all partitions of a broker when one is due, and librdkafka each on its own', () => {
  expect(requestsOf(Java, true)[0]).toBe('0:2 1:1 2:1 3:1')
  expect(requestsOf(librdkafka, true)).toEqual(['0:2', '1:2', '2:2', '3:2'])
})

test('only Java’s batch.size counts compressed bytes', () => {
  const full = { lingerMs: 1_000, batchBytes: 16_384, codec: 'lz4' } as const
  expect(requestsOf({ ...Java, ...full })[1]).toMatch(/^0:58\b/)
  expect(requestsOf({ ...Java, ...full, codec: 'none' })[1]).toMatch(/^0:16\b/)
  expect(requestsOf({ ...librdkafka, ...full })[1]).toBe('0:16')
})

test('only librdkafka drops a compression that does not pay', () => {
  const sent = (config: ProducerConfig) =>
    batchingOf(config, 1, () => 0).wireForm(new Uint8Array(70), new Uint8Array(85))
  expect([sent(Java).length, sent(librdkafka).length]).toEqual([85, 70])
})
