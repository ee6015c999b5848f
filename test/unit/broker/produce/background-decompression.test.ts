import { describe, expect, it, vi } from 'vitest'
import { handleProduce } from '../../../../src/broker/handlers/00-produce.ts'
import type { RequestContext } from '../../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { inputOf } from '../../../../src/broker/produce/background-decompression.ts'
import { batchOf, configOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { ProduceResponseInput } from '../../../../src/protocol/messages/00-produce.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { simFindings } from '../../../../src/sim/devices/sim-background.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import type { Background, Findings } from '../../../../src/world/background.ts'
import type { CompressionCodec } from '../../../../src/world/codecs.ts'
import { portableJobCodecs, produceProblem } from '../../../support/broker/stored-batch.ts'
import { PartitionFixture } from '../handlers/partition-fixture.ts'

/** Starts a request on a broker whose background completes only when the test says so. */
async function begin({
  codec = 'gzip' as CompressionCodec,
  topic = 'orders',
  bytesMin = 60 as number | 'unset',
  accepts = true,
  gzipBytesMin = 1000,
} = {}) {
  const settings = bytesMin === 'unset' ? {} : { 'internal.produce.background.bytes': String(bytesMin) }
  const broker = await PartitionFixture.start({}, { settings })
  const calls: string[] = []
  const note = (what: string) => calls.push(`${what} at ${broker.orders.log.endOffset}`)
  const ends = {
    abandon: (): void => undefined,
    finish: (_change?: (found: Findings) => Findings | undefined): void => undefined,
  }
  const background: Background = {
    gzipBytesMin,
    decompress([input], done) {
      ends.finish = (change = (same) => same) => done([change(simFindings(input!)!)])
      return accepts
    },
  }
  const context = {
    apiVersion: 9,
    access: { allows: () => true },
    pipeline: { pausePipeline: () => note('paused'), resumePipeline: () => note('resumed') },
    whenGone: (abandon: () => void) => Object.assign(ends, { abandon }),
  }
  const { machine, image, partitions } = broker
  const services = {
    world: { ...machine.world, background },
    image,
    partitions,
    settings: broker.settings,
    observer: { watching: false },
  } as unknown as Services
  const partitionData = [{ index: 0, records: compressBatch(batchOf(), simCodecs, codec) }]
  const request = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData: [{ name: topic, partitionData }] }
  handleProduce.handle(services, context as unknown as RequestContext, request as never, (response) =>
    note(`error ${(response as ProduceResponseInput).responses![0]!.partitionResponses![0]!.errorCode}`),
  )
  return { broker, calls, ends }
}

describe('a request with a large compressed batch', () => {
  it('holds back the later requests of its connection until it has appended', async () => {
    const { calls, ends } = await begin()
    expect(calls).toEqual(['paused at 0'])
    ends.finish()
    expect(calls).toEqual(['paused at 0', 'error 0 at 1', 'resumed at 1'])
  })

  it.each([
    [0, errorCode.NONE],
    [1, errorCode.CORRUPT_MESSAGE],
  ])('is judged by the checksum that the other thread finds, here wrong by %i', async (error, code) => {
    const { calls, ends } = await begin()
    ends.finish((found) => ({ ...found, crc32c: found.crc32c + error }))
    expect(calls[1]).toContain(`error ${code} at`)
  })

  it('is decompressed by the broker if the other thread returns nothing', async () => {
    const { calls, ends } = await begin()
    ends.finish(() => undefined)
    expect(calls).toContain('error 0 at 1')
  })

  it('is refused if the broker has lost the leadership meanwhile', async () => {
    const { broker, calls, ends } = await begin()
    broker.elect(-1)
    ends.finish()
    expect(calls).toContain(`error ${errorCode.NOT_LEADER_OR_FOLLOWER} at 0`)
  })

  it('appends nothing after its connection has closed', async () => {
    const { broker, ends } = await begin()
    ends.abandon()
    ends.finish()
    expect(broker.orders.log.endOffset).toBe(0)
  })
})

it.each([
  [{}, undefined],
  [{ 'cleanup.policy': 'compact' }, errorCode.INVALID_RECORD],
  [{ 'max.decompressed.message.bytes': '50' }, errorCode.INVALID_RECORD],
  [{ 'message.timestamp.before.max.ms': '0', 'message.timestamp.after.max.ms': '0' }, errorCode.INVALID_TIMESTAMP],
])('with %o, a batch with findings is decompressed again only to explain an error', (settings, code) => {
  const batch = compressBatch(batchOf({ values: ['x'.repeat(100)] }), simCodecs, 'lz4')
  const decompress = vi.fn(portableJobCodecs.decompress)
  const codecs = { ...portableJobCodecs, decompress }
  const findings = simFindings(inputOf(batch, 'lz4'))
  expect(produceProblem(configOf(settings), batch, { codecs, findings })?.errorCode).toBe(code)
  expect(decompress.mock.calls.length > 0).toBe(code !== undefined)
})

it('a smaller request goes to another thread if the world asks for it and the setting has no value', async () => {
  expect((await begin({ bytesMin: 'unset', gzipBytesMin: 60 })).calls).toEqual(['paused at 0'])
})

it.each([
  ['it is too small for the world', { bytesMin: 'unset' }, 'error 0 at 1'],
  ['only the setting finds it too small', { bytesMin: 1000, gzipBytesMin: 60 }, 'error 0 at 1'],
  ['its codec is too fast for the world', { bytesMin: 'unset', gzipBytesMin: 60, codec: 'lz4' }, 'error 0 at 1'],
  ['the world declines it', { accepts: false }, 'error 0 at 1'],
  ['it is small', { bytesMin: 1000 }, 'error 0 at 1'],
  ['its codec is fast', { codec: 'lz4' }, 'error 0 at 1'],
  ['its topic is unknown', { topic: 'other' }, `error ${errorCode.UNKNOWN_TOPIC_OR_PARTITION} at 0`],
] as const)('a request is handled at once if %s', async (_why, options, expected) => {
  expect((await begin(options)).calls).toEqual([expected])
})
