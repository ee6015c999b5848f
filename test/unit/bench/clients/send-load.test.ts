import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { DriverProducer } from '../../../../src/bench/clients/client-driver.ts'
import type { DriverLoad } from '../../../../src/bench/clients/driver-messages.ts'
import { sendLoad } from '../../../../src/bench/clients/send-load.ts'

const values = [0, 1, 2].map((byte) => Uint8Array.of(byte))
const full = { primingRecords: 0, recordsPerSecond: 0, sendMs: 60_000, recordsMax: 95, unacknowledgedMax: 20 }

function run(send: DriverProducer['send'], hasLinger: boolean, load: Partial<DriverLoad> = {}) {
  const producer = { send, close: async () => undefined }
  return sendLoad({ producer, values, hasLinger, batchRecords: 10 }, { ...full, timedFrom: 0, timedTo: 0, ...load })
}

test.for([
  { hasLinger: true, size: 1, concurrent: 20 },
  { hasLinger: false, size: 10, concurrent: 5 },
])(
  'a client gets whole batches in order, $size records in each of $concurrent calls',
  async ({ hasLinger, size, concurrent }) => {
    const calls: number[][] = []
    let open = 0
    let most = 0
    const send = async (given: Uint8Array[]) => {
      calls.push(given.map((value) => value[0]!))
      most = Math.max(most, ++open)
      await nextTurn()
      open--
    }
    const { records } = await run(send, hasLinger, { primingRecords: 2 })
    expect({ records, open, most }).toEqual({ records: 100, open: 0, most: concurrent })
    expect(new Set(calls.slice(2).map(({ length }) => length))).toEqual(new Set([size]))
    expect(calls.flat()).toEqual(Array.from({ length: 102 }, (_, index) => index % 3))
  },
)

test('a stall of the client counts for every record that was due meanwhile', async () => {
  let calls = 0
  const stallOnce = async () => calls++ === 0 && Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
  const { latenciesUs } = await run(stallOnce, true, { recordsPerSecond: 1_000, timedFrom: 5, timedTo: 15 })
  expect(latenciesUs).toHaveLength(10)
  expect(Math.min(...latenciesUs)).toBeGreaterThan(20_000)
})

test('a failed send fails the run, and so does a send without a promise', async () => {
  await expect(run(() => Promise.reject(new Error('too large')), true)).rejects.toThrow('too large')
  await expect(run(() => undefined as never, true)).rejects.toThrow('must return a promise')
})
