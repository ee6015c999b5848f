/** The risks of shared memory (`src/real/decompression/README.md`), with a real broker, real sockets and real threads. */

import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { configOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { BATCH_FIELD, BATCH_HEADER_BYTES, LOG_OVERHEAD } from '../../../../src/protocol/record-batch.ts'
import { crc32c } from '../../../../src/real/crc32c.ts'
import { FRAMES_AT, FRAMES_BYTES, SHARED_FRAME_BYTES_MAX } from '../../../../src/real/decompression/layout.ts'
import { produceProblem } from '../../../support/broker/stored-batch.ts'
import { CODECS, HeldThreads, noise, noisyBatch, until } from './fixture.ts'
import { digestOf, produceFrame, startBroker, type Transport } from './threaded-broker.ts'

async function start(transport: Transport = 'direct', held = new HeldThreads()) {
  onTestFinished(() => held.kill())
  return { held: await held.start(), ...(await startBroker(held.threads, transport)) }
}

const first = noisyBatch('zstd', 'first')
const second = noisyBatch('lz4', 'second')
const third = noisyBatch('gzip', 'third')

describe.each(['direct', 'copied', 'tls'] as const)('with %s reads', (transport) => {
  it('requests are decompressed ahead of a slow one, and are appended after it in their order', async () => {
    const { held, connect, stored, tasks } = await start(transport)
    const batches = (['gzip', 'none', 'snappy', 'lz4', 'zstd'] as const).map((codec) =>
      noisyBatch(codec, codec, 40_000),
    )
    const producer = connect()
    await held.hold(() => producer.send(first))
    producer.send(...batches, noisyBatch('lz4', 'small', 10))
    await until(() => tasks.done > 0)
    expect(await stored()).toEqual([])
    held.release()
    expect(await producer.responses(7)).toEqual([0, 0, 0, 0, 0, 0, 0])
    expect(await stored()).toEqual([first, ...batches, noisyBatch('lz4', 'small', 10)].map(digestOf))
    expect(tasks.inputs.map(({ codec }) => codec)).toEqual(['zstd', ...CODECS])
    expect(held.isMemoryFree).toBe(true)
  })

  it('small requests that arrive in one read get a task each, if their codec is slow', async () => {
    const { held, connect, stored, tasks } = await start(transport)
    const batches = (['gzip', 'lz4', 'zstd'] as const).map((codec) => noisyBatch(codec, codec, 4000))
    const producer = connect()
    await held.hold(() => producer.send(first))
    producer.write(Buffer.concat(batches.map((batch) => produceFrame(batch))))
    await until(() => tasks.inputs.length === 3)
    held.release()
    expect(await producer.responses(4)).toEqual([0, 0, 0, 0])
    expect(await stored()).toEqual([first, ...batches].map(digestOf))
    expect(tasks.inputs.map(({ codec }) => codec)).toEqual(['zstd', 'gzip', 'zstd'])
    expect(held.isMemoryFree).toBe(true)
  })

  it('a connection that is reset during a task appends nothing, and only the task keeps its memory', async () => {
    const { held, broker, connect, stored, tasks } = await start(transport)
    const lost = connect()
    await held.hold(() => lost.send(first))
    const input = tasks.inputs[0]!.bytes
    const original = Buffer.from(input)
    lost.send(second)
    lost.write(produceFrame(third).subarray(0, 50_000))
    await until(() => broker.load.requestBytes > first.length + second.length + third.length)
    lost.reset()
    await until(() => broker.load.connections === 0)
    const next = connect()
    const small = noisyBatch('gzip', 'small', 40_000)
    next.send(small, third)
    expect(await next.responses(2)).toEqual([0, 0])
    expect(original.equals(input)).toBe(true)
    held.release()
    await until(() => held.isMemoryFree)
    expect(await stored()).toEqual([small, third].map(digestOf))
  })

  it('a connection that half-closes during a task gets its responses', async () => {
    const { held, connect, stored } = await start(transport)
    const producer = connect()
    await held.hold(() => producer.send(first))
    producer.send(second)
    await producer.end()
    expect(await stored()).toEqual([])
    held.release()
    expect(await producer.responses(2)).toEqual([0, 0])
    expect(await stored()).toEqual([first, second].map(digestOf))
  })

  it('a broker that is killed during a task leaves its memory to the other brokers of the process', async () => {
    const { held, broker, connect, kill } = await start(transport)
    const other = await startBroker(held.threads, transport)
    const lost = connect()
    await held.hold(() => lost.send(first))
    lost.write(produceFrame(second).subarray(0, 50_000))
    await until(() => broker.load.requestBytes > first.length + second.length)
    kill()
    const producer = other.connect()
    producer.send(third)
    lost.write(produceFrame(second).subarray(50_000))
    expect(await producer.responses(1)).toEqual([0])
    held.release()
    await until(() => held.isMemoryFree)
    expect(await other.stored()).toEqual([digestOf(third)])
  })
})

it('a waiting request that is malformed closes its connection only in its turn', async () => {
  const { held, broker, connect, stored } = await start()
  const producer = connect()
  await held.hold(() => producer.send(first))
  producer.write(produceFrame(second).fill(0xff, 30))
  producer.send(third)
  await until(() => broker.load.requestBytes > first.length + second.length + third.length)
  held.release()
  expect(await producer.responses(1)).toEqual([0])
  await until(() => broker.load.connections === 0 && held.isMemoryFree)
  expect(await stored()).toEqual([digestOf(first)])
})

it('the main thread validates and appends in place of a thread that dies during a task', async () => {
  const { held, connect, stored } = await start('direct', new HeldThreads({ threads: 2 }))
  const producer = connect()
  await held.hold(() => producer.send(first))
  const other = connect()
  await held.hold(() => other.send(resealed(second.subarray(0, -1))))
  producer.send(second)
  await held.kill()
  producer.send(third)
  expect(await other.responses(1)).toEqual([errorCode.INVALID_RECORD])
  expect(await producer.responses(3)).toEqual([0, 0, 0])
  expect(await stored()).toEqual([first, second, third].map(digestOf))
})

it('dead threads are replaced under load, and idle ones stop without harm to a request in their memory', async () => {
  const held = new HeldThreads({ idleMs: 100 })
  const { broker, connect, stored } = await startBroker(held.threads, 'direct')
  await held.start()
  await held.kill()
  await held.start()
  const producer = connect()
  producer.write(produceFrame(first).subarray(0, 50_000))
  await until(() => broker.load.requestBytes > 0 && held.threads.arena === undefined)
  producer.write(produceFrame(first).subarray(50_000))
  expect(await producer.responses(1)).toEqual([0])
  expect(await stored()).toEqual([digestOf(first)])
})

it.each(CODECS)(
  'damaged %s batches get the verdict of the portable decoder, and leave their neighbours alone',
  async (codec) => {
    const { held, broker, world, connect, stored, tasks } = await start()
    const intact = noisyBatch(codec, 'intact')
    const frame = produceFrame(intact)
    // The damaged requests take the place of the middle one, where its bytes remain.
    const producers = [connect(), connect(), connect()] as const
    for (const [index, producer] of producers.entries()) {
      producer.write(frame.subarray(0, -1))
      await until(() => broker.load.requestBytes > (index + 1) * intact.length)
    }
    const [before, middle, after] = producers
    middle.write(frame.subarray(-1))
    await middle.responses(1)
    const accepted = [intact]
    const all = damagedCopies(intact)
    for (const batch of all) {
      middle.send(batch)
      const code = produceProblem(configOf(), batch, { nowMs: world.clock.wallMs() })?.errorCode ?? errorCode.NONE
      expect(await middle.responses(1)).toEqual([code])
      if (code === errorCode.NONE) accepted.push(batch)
    }
    expect(held.claims).toBe(1 + all.length)
    const places = new Set(tasks.inputs.map(({ bytes }) => Math.floor((bytes.byteOffset - FRAMES_AT) / frame.length)))
    expect([...places]).toEqual([1])
    expect(accepted.length).toBeLessThan(all.length)
    for (const neighbour of [before, after]) {
      neighbour.write(frame.subarray(-1))
      expect(await neighbour.responses(1)).toEqual([0])
    }
    expect(await stored()).toEqual([...accepted, intact, intact].map(digestOf))
  },
)

it('requests are served while slow clients hold all shared memory, which returns when they leave', async () => {
  const { held, broker, connect, stored } = await start()
  const announced = Buffer.alloc(8)
  announced.writeInt32BE(SHARED_FRAME_BYTES_MAX - 1024)
  const slow = Array.from({ length: FRAMES_BYTES / SHARED_FRAME_BYTES_MAX }, connect)
  for (const client of slow) client.write(announced)
  await until(() => broker.load.requestBytes === slow.length * announced.readInt32BE())
  const producer = connect()
  producer.send(first)
  expect([await producer.responses(1), held.claims]).toEqual([[0], 0])
  for (const client of slow) client.reset()
  await until(() => held.isMemoryFree)
  announced.writeInt32BE(FRAMES_BYTES - 1024)
  connect().write(announced)
  await until(() => broker.load.requestBytes > 0)
  producer.send(second)
  expect([await producer.responses(1), held.claims]).toEqual([[0], 1])
  expect(await stored()).toEqual([first, second].map(digestOf))
})

it('requests are served if the system refuses the shared memory', async () => {
  const { connect, stored } = await startBroker(new HeldThreads().threads, 'direct')
  const refuse = vi.spyOn(Reflect.get(globalThis, 'WebAssembly'), 'Memory').mockImplementation(refuseMemory)
  onTestFinished(() => refuse.mockRestore())
  const producer = connect()
  producer.send(first, second)
  expect(await producer.responses(2)).toEqual([0, 0])
  // The broker's own memory is refused too, so the portable decoders have done the work.
  expect(refuse.mock.calls).toMatchObject([[{ shared: true }], [{ shared: false }]])
  expect(await stored()).toEqual([first, second].map(digestOf))
})

it('requests are served if the system refuses a thread', async () => {
  // Node throws at once for this script, as it does at a limit on the number of threads.
  const { connect, stored } = await startBroker(new HeldThreads({ script: new URL('none:worker') }).threads, 'direct')
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  onTestFinished(() => warn.mockRestore())
  const producer = connect()
  producer.send(first, second)
  expect(await producer.responses(2)).toEqual([0, 0])
  expect(warn.mock.calls).toEqual([[expect.stringContaining('a decompression thread of samsa failed')]])
  expect(await stored()).toEqual([first, second].map(digestOf))
})

function refuseMemory(): never {
  throw new RangeError('could not allocate memory')
}

/** One with a wrong checksum, some cut short, and some with changes near the ends, from where a decoder could leave its ranges. */
function damagedCopies(intact: Uint8Array): readonly Uint8Array[] {
  const changed = Array.from({ length: 40 }, (_, index) => {
    const [distance = 0, byte = 0, count = 0] = noise(`damage ${index}`, 3)
    const at = index % 2 === 0 ? BATCH_HEADER_BYTES + (distance % 64) : intact.length - 1 - distance
    return intact.slice().fill(index % 4 < 2 ? 0xff : byte, at, at + 1 + (count % 8))
  })
  const cut = [1, 4, 8, 20, 127, 1000].map((bytes) => intact.subarray(0, -bytes))
  return [intact.slice().fill(0, BATCH_FIELD.crc, BATCH_FIELD.attributes), ...[...cut, ...changed].map(resealed)]
}

/** A copy with the right length and checksum, so that only a decoder can find the damage. */
function resealed(batch: Uint8Array): Uint8Array {
  const copy = Buffer.from(batch)
  copy.writeInt32BE(copy.length - LOG_OVERHEAD, BATCH_FIELD.batchLength)
  copy.writeUInt32BE(crc32c(copy, BATCH_FIELD.attributes, copy.length), BATCH_FIELD.crc)
  return copy
}
