/**
 * Measures how long a client waits while others send batches that take much work, in each codec.
 *
 * The wait is the CPU time of the broker's whole process during one request, a Metadata or a small compressed Produce. Each case
 * has a broker of its own. Fails if a wait exceeds 100 ms, if the resident memory exceeds 500 MB, or if a batch is refused. A busy
 * machine lengthens the waits, because the broker goes on while the waiting client gets no core. Linux only.
 * Under `taskset -c 0`, the broker has no decompression threads.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Option } from 'commander'
import { apis } from '../../src/protocol/apis.ts'
import { errorCode, errorName } from '../../src/protocol/errors.ts'
import { encodeBatch } from '../../src/protocol/record-batch-encode.ts'
import { crc32c } from '../../src/real/crc32c.ts'
import type { CompressionCodec } from '../../src/world/codecs.ts'
import { type Settings, samsaUp } from '../../test/support/processes/samsa.ts'
import { TwinConnection } from '../../test/support/protocol/connection.ts'
import {
  COSTLY_TIMESTAMP,
  costlyBatch,
  withEmptyBlocks,
  withUnusualEnd,
} from '../../test/support/protocol/costly-batches.ts'
import { ask, produceTo } from '../../test/support/protocol/requests.ts'
import { endWhenInterrupted, print, program, skip } from '../runner/program.ts'

const MB = 1_000_000
const WAIT_MS_MAX = 100
const RESIDENT_BYTES_MAX = 500 * MB
const CODECS: readonly CompressionCodec[] = ['gzip', 'snappy', 'lz4', 'zstd']

interface Case {
  readonly batch: (codec: CompressionCodec) => Uint8Array
  readonly partitions: number
  readonly connections?: number
  /** Each connection sends the request this many times. */
  readonly requests?: number
  readonly topic?: (codec: CompressionCodec) => Settings
  /** What the broker does afterwards with the stored batches. */
  readonly afterwards?: (connection: TwinConnection, directory: string) => Promise<void>
}

const bomb = (codec: CompressionCodec) => costlyBatch('zeros', codec, 99 * MB)
const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'segment.ms': '1' }

const cases: Readonly<Record<string, Case>> = {
  partitions: { batch: bomb, partitions: 10 },
  connections: { batch: (codec) => costlyBatch('zeros', codec, 15 * MB), partitions: 1, connections: 50, requests: 3 },
  records: { batch: (codec) => costlyBatch('tiny records', codec, 50 * MB), partitions: 1, afterwards: search },
  headers: { batch: (codec) => costlyBatch('tiny headers', codec, 99 * MB), partitions: 2, afterwards: search },
  blocks: { batch: (codec) => withEmptyBlocks(costlyBatch('zeros', codec, 100), codec, 200_000), partitions: 3 },
  unusual: { batch: (codec) => withUnusualEnd(bomb(codec), codec), partitions: 2 },
  recompression: {
    batch: () => bomb('zstd'),
    partitions: 2,
    topic: (codec) => ({ 'compression.type': codec === 'zstd' ? 'gzip' : codec }),
  },
  'cleaner-records': {
    batch: (codec) => costlyBatch('tiny records', codec, 30 * MB),
    partitions: 1,
    topic: () => compacted,
    afterwards: cleaned,
  },
  'cleaner-keys': {
    batch: (codec) => costlyBatch('long keys', codec, 99 * MB),
    partitions: 1,
    topic: () => compacted,
    afterwards: cleaned,
  },
}

const options = program('hostile-batches', 'Measures how long a client waits while others send costly batches.')
  .addOption(new Option('--codecs <codecs...>', 'the codecs').choices(CODECS).default(CODECS))
  .addOption(new Option('--cases <cases...>', 'the cases').choices(Object.keys(cases)).default(Object.keys(cases)))
  .parse()
  .opts<{ readonly codecs: readonly CompressionCodec[]; readonly cases: readonly string[] }>()

if (process.platform !== 'linux') skip('It reads the CPU time of the broker from /proc.')
endWhenInterrupted()
const root = mkdtempSync(join(tmpdir(), 'samsa-hostile-batches-'))
process.on('exit', () => rmSync(root, { recursive: true, force: true }))
for (const name of options.cases) {
  for (const codec of options.codecs) await measure(name, codec)
}
print(process.exitCode === 1 ? 'failed' : 'passed')

async function measure(name: string, codec: CompressionCodec): Promise<void> {
  const { batch: batchOf, partitions, connections = 1, requests = 1, topic, afterwards } = cases[name]!
  const batch = batchOf(codec)
  const directory = join(root, `${name}-${codec}`)
  const samsa = samsaUp(directory, 0, { 'log.cleaner.backoff.ms': '100' })
  const port = await samsa.ready()
  const pid = samsa.child.pid!
  const bystander = new TwinConnection(port)
  const senders = Array.from({ length: connections }, () => new TwinConnection(port))
  const small = costlyBatch('zeros', codec, 1000)
  await createTopic(bystander, 'costly', partitions, { 'max.message.bytes': `${50 * MB}`, ...topic?.(codec) })
  await createTopic(bystander, 'usual', 1, {})
  await produceTo(bystander, 'usual', [small])
  const codes = new Set<number>()
  const send = async (sender: TwinConnection): Promise<void> => {
    for (let sent = 0; sent < requests; sent++) {
      for (const code of await produceTo(sender, 'costly', Array(partitions).fill(batch))) codes.add(code)
    }
  }
  const startMs = cpuMs(pid)
  const waitMs = await longestWait(
    pid,
    bystander,
    small,
    Promise.all(senders.map(send)).then(() => afterwards?.(senders[0]!, directory)),
  )
  const peakBytes = 1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1])
  const isRight =
    waitMs <= WAIT_MS_MAX && peakBytes <= RESIDENT_BYTES_MAX && [...codes].every((code) => code === errorCode.NONE)
  const sentKb = Math.round((batch.length * partitions * connections * requests) / 1000)
  print(
    `${name.padEnd(16)} ${codec.padEnd(7)} ${sentKb} kB took ${cpuMs(pid) - startMs} ms of CPU and ${Math.round(peakBytes / MB)} MB; longest wait ${waitMs} ms; ${[...codes].map(errorName)}${isRight ? '' : '  WRONG'}`,
  )
  if (!isRight) process.exitCode = 1
  for (const connection of [bystander, ...senders]) connection.close()
  await samsa.kill()
  rmSync(directory, { recursive: true })
}

async function longestWait(
  pid: number,
  bystander: TwinConnection,
  small: Uint8Array,
  work: Promise<void>,
): Promise<number> {
  const requests = [
    () => ask(bystander, apis.metadata, 4, { topics: [] }),
    () => produceTo(bystander, 'usual', [small]),
  ]
  const ended = work.then(() => true)
  let longestMs = 0
  for (let turn = 0; !(await Promise.race([ended, sleep(5, false)])); turn++) {
    const beforeMs = cpuMs(pid)
    await requests[turn % requests.length]!()
    longestMs = Math.max(longestMs, cpuMs(pid) - beforeMs)
  }
  return longestMs
}

/** In ticks of 10 ms. */
function cpuMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ')
  return 10 * (Number(fields[11]) + Number(fields[12]))
}

async function createTopic(
  connection: TwinConnection,
  name: string,
  numPartitions: number,
  settings: Settings,
): Promise<void> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value }))
  const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs }]
  await ask(connection, apis.createTopics, 7, { topics, timeoutMs: 30_000 })
  while ((await offsetsAt(connection, name, numPartitions, -1)).some((each) => each.errorCode !== errorCode.NONE))
    await sleep(50)
}

async function offsetsAt(connection: TwinConnection, name: string, count: number, timestamp: number) {
  const partitions = Array.from({ length: count }, (_, partitionIndex) => ({ partitionIndex, timestamp }))
  return (await ask(connection, apis.listOffsets, 7, { replicaId: -1, topics: [{ name, partitions }] })).topics[0]!
    .partitions
}

async function search(connection: TwinConnection): Promise<void> {
  const [found] = await offsetsAt(connection, 'costly', 2, COSTLY_TIMESTAMP)
  if (found?.offset !== 0) throw new Error(`the search by time found offset ${found?.offset}`)
}

/** Begins a new segment, and waits until the cleaner has shrunk the first. */
async function cleaned(connection: TwinConnection, directory: string): Promise<void> {
  const first = readdirSync(directory, { recursive: true, encoding: 'utf8' }).find((path) =>
    /costly-0.0+\.log$/.test(path),
  )!
  const size = () => statSync(join(directory, first), { throwIfNoEntry: false })?.size
  const before = size()
  const records = [{ timestamp: Date.now(), key: Uint8Array.of(2), value: null }]
  await produceTo(connection, 'costly', [encodeBatch({ baseOffset: 0, records }, crc32c)])
  while ((size() ?? before) === before) await sleep(100)
}
