/** A broker on a real disk with the given decompression threads and one partition, and producers that control every byte. */

import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { createConnection } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as connectTls } from 'node:tls'
import { onTestFinished } from 'vitest'
import { Broker } from '../../../../src/broker/broker.ts'
import { logFile } from '../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../../src/protocol/headers.ts'
import { BATCH_FIELD, batchBytes } from '../../../../src/protocol/record-batch.ts'
import { type DecompressionThreads, realBackground } from '../../../../src/real/decompression/threads.ts'
import { Life } from '../../../../src/real/life.ts'
import { createRealWorld } from '../../../../src/real/world.ts'
import type { Background, Compressed } from '../../../../src/world/background.ts'
import { selfSigned } from '../../../support/certificate.ts'
import { until } from './fixture.ts'

export type Transport = 'direct' | 'copied' | 'tls'

const HOST = '127.0.0.1'
const VERSION = 9
const { key, cert } = selfSigned()
const TLS_SETTINGS = {
  listeners: `SSL://${HOST}:0`,
  'inter.broker.listener.name': 'SSL',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': key,
  'ssl.keystore.certificate.chain': cert,
}

/** Covers all that the broker does not assign. */
export const digestOf = (batch: Uint8Array) =>
  createHash('sha256').update(batch.subarray(BATCH_FIELD.magic)).digest('hex')

export function produceFrame(records: Uint8Array): Uint8Array {
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
  return encodeRequest(apis.produce, VERSION, 1, '생산자', { acks: -1, timeoutMs: 600_000, topicData })
}

/** The broker ends with the test. */
export async function startBroker(threads: DecompressionThreads, transport: Transport) {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-threads-'))
  const onHalt = (reason: Error): never => {
    throw reason
  }
  const world = createRealWorld({ directory, onHalt, reading: transport === 'copied' ? 'copied' : 'direct' })
  const life = new Life()
  const kill = (): void => {
    world.close()
    life.end()
  }
  onTestFinished(() => {
    kill()
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  })
  const { background, tasks } = watched(realBackground(life, threads))
  const settings = { 'log.retention.ms': '-1', ...(transport === 'tls' && TLS_SETTINGS) }
  const broker = await Broker.start({ ...world, background }, { listen: { host: HOST, port: 0 }, settings })
  const connect = () => producerAt(broker.address.port, transport)
  const creator = connect()
  creator.write(
    encodeRequest(apis.metadata, VERSION, 1, null, { topics: [{ name: 'orders' }], allowAutoTopicCreation: true }),
  )
  await until(() => typeof broker.partitions.led('orders', 0) === 'object')
  creator.reset()
  await until(() => broker.load.connections === 0)
  return { broker, world, tasks, connect, kill, stored: () => digestsIn(join(directory, logFile(0))) }
}

/** Notes the inputs that were offered, and counts the tasks that have completed. */
function watched(real: Background) {
  const tasks = { inputs: [] as Compressed[], done: 0 }
  const decompress: Background['decompress'] = (inputs, done) => {
    tasks.inputs.push(...inputs)
    return real.decompress(inputs, (findings) => {
      tasks.done++
      done(findings)
    })
  }
  return { background: { ...real, decompress }, tasks }
}

async function digestsIn(file: string): Promise<readonly string[]> {
  const log = await readFile(file)
  const digests: string[] = []
  for (let at = 0; at < log.length; at += batchBytes(log, at))
    digests.push(digestOf(log.subarray(at, at + batchBytes(log, at))))
  return digests
}

function producerAt(port: number, transport: Transport) {
  const tcp = createConnection({ host: HOST, port, noDelay: true })
  const socket = transport === 'tls' ? connectTls({ socket: tcp, ca: cert, servername: 'localhost' }) : tcp
  let received = Buffer.alloc(0)
  socket.on('data', (chunk: Buffer) => {
    received = Buffer.concat([received, chunk])
  })
  socket.on('error', () => socket.destroy())
  return {
    write: (bytes: Uint8Array) => socket.write(bytes),
    send(...batches: readonly Uint8Array[]): void {
      for (const batch of batches) socket.write(produceFrame(batch))
    },
    end: () => new Promise<void>((resolve) => socket.end(resolve)),
    reset: () => tcp.resetAndDestroy(),
    /** The error codes of the next responses. */
    async responses(count: number): Promise<readonly number[]> {
      const codes: number[] = []
      while (codes.length < count) {
        await until(() => received.length >= 4 && received.length >= 4 + received.readInt32BE())
        const end = 4 + received.readInt32BE()
        codes.push(
          decodeResponse(apis.produce, VERSION, received, 4, end).body.responses[0]!.partitionResponses[0]!.errorCode,
        )
        received = received.subarray(end)
      }
      return codes
    },
  }
}
