import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { CLIENT_DEFAULTS } from '../../../../src/bench/advice/producer-config.ts'
import { presentProducer } from '../../../../src/cli/bench/present-producer.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-producer-'))
afterAll(() => rmSync(folder, { recursive: true }))
const { Java, librdkafka } = CLIENT_DEFAULTS

function read(text: string | Buffer, { name = 'producer.properties', more = [] as string[], profile = '' } = {}) {
  writeFileSync(join(folder, name), text)
  return presentProducer({ producer: [join(folder, name), ...more], ...(profile && { profile: [profile] }) }).producer!
}

const logged = (codec: string) =>
  `INFO ProducerConfig values:\n\tacks = -1\n\tbatch.size = 32768\n\tcompression.type = ${codec}\n\tlinger.ms = 0\n\tpartitioner.class = null\n\tpartitioner.ignore.keys = false\n`
const spring = `spring:
  kafka:
    producer: { batch-size: 64KB, compression-type: lz4, properties: { linger.ms: 10 } }
---
spring:
  config.activate.on-profile: prod
  kafka.producer.compression-type: zstd
`

test.for([
  [
    'linger.ms=20\nkey.serializer=A\ncompression.type=zstd\ncompression.zstd.level=7',
    [{ ...Java, lingerMs: 20, codec: 'zstd', level: 7 }],
  ],
  ['compression.type=gzip\ncompression.gzip.level=-1\ncompression.zstd.level=7', [{ ...Java, codec: 'gzip' }]],
  [
    'linger.ms=9\nqueue.buffering.max.ms=0.5\ncompression.codec=gzip\ncompression.level=12',
    [{ ...librdkafka, lingerMs: 0.5, codec: 'gzip', level: 9 }],
  ],
  ['batch.num.messages=100', [{ ...librdkafka, limits: { records: 100 } }]],
  ['linger.ms=50', [Java, librdkafka].map((usual) => ({ ...usual, lingerMs: 50 }))],
  [logged('snappy'), [{ ...Java, lingerMs: 0, batchBytes: 32_768, codec: 'snappy' }]],
] as const)('%j is read for the client that it names, or else for both', ([text, configs]) => {
  expect(read(text).configs).toEqual(configs)
})

test('a file from Windows gives the same, and a later KEY=VALUE wins', () => {
  const text = Buffer.from('\ufefflinger.ms = 20 \r\nbuffer.memory=1\r\nbatch.size=1\r\n', 'utf16le')
  expect(read(text, { more: ['batch.size=500'] }).configs).toEqual([{ ...Java, lingerMs: 20, batchBytes: 500 }])
})

test('producers or profiles that differ only in their codec are not guessed', () => {
  const name = 'application.yaml'
  expect(() => read(spring, { name })).toThrow(/differ in compression.type.*--profile/)
  expect(read(spring, { name, profile: 'prod' }).configs).toEqual([
    { ...Java, lingerMs: 10, batchBytes: 65_536, codec: 'zstd' },
  ])
  expect(() => read(logged('lz4') + logged('gzip'))).toThrow(/differs from that of .* in compression.type/)
})

test('a setting that changes the batches but is not modelled is named, without its value', () => {
  expect(read('partitioner.class=com.example.Mine\nlinger_ms=5\nacks=1').warnings).toEqual([
    'Your batches may differ, because samsa does not model partitioner.class, linger_ms.',
  ])
  expect(read('partitioner.ignore.keys=false\ntransactional.id=').warnings).toEqual([])
})

test.for([
  ['buffer.memory', 33_554_432],
  ['max.request.size', 1_048_576],
  ['queue.buffering.max.messages', 100_000],
  ['queue.buffering.max.kbytes', 1_048_576],
] as const)('%s is named only if it is below its default', ([name, usual]) => {
  expect(read(`${name}=100`).warnings).toEqual([`Your batches may differ, because samsa does not model ${name}.`])
  expect(read(`${name}=${usual}`).warnings).toEqual([])
})

test('keyed batches that do not all fit into Java’s buffer get a warning', () => {
  const warnings = (keys: number, ...more: string[]) =>
    presentProducer({ producer: ['batch.size=1048576', ...more], partitions: [48], keys }).producer!.warnings
  expect(warnings(1_000)).toEqual([expect.stringMatching(/buffer.memory has no room .* 48 partitions/)])
  expect(
    [warnings(0), warnings(1_000, 'buffer.memory=67108864'), warnings(1_000, 'compression.codec=lz4')].flat(),
  ).toEqual([])
})

test.for([
  ['acks=1\nlinger.ms=soon', /line 2: linger.ms must be an integer from 0 to 10000/],
  ['compression.type=brotli', /compression.type must be one of none, gzip/],
  ['batch.size=$SIZE', /batch.size is a placeholder.*--producer batch.size=VALUE/],
  ['compression.type=lz4\ncompression.lz4.level=12', /cannot predict.*--producer compression.lz4.level=9/],
  ['compression.codec=gzip\ncompression.level=1', /cannot predict.*--producer compression.level=-1/],
  ['compression.type=gzip\ncompression.gzip.level=10', /from -1 to 9/],
  ['buffer.memory=1\ncompression.codec=lz4', /buffer.memory of Java's client and compression.codec of librdkafka/],
] as const)('%j is refused', ([text, reason]) => {
  expect(() => read(text)).toThrow(reason)
})
