/** The driver of @platformatic/kafka, through the producer's stream, which is the part of it that batches. */

import type { Writable } from 'node:stream'
import { inspect } from 'node:util'
import { COMPRESSIONS } from '../../../protocol/record-batch.ts'
import type { ClientDriver, ProducerSetting } from '../client-driver.ts'
import { loadClient } from './project-package.ts'

interface Library {
  readonly compressionsAlgorithms: Readonly<Record<string, { readonly available?: boolean }>>
  readonly Producer: new (
    options: object,
  ) => {
    asStream(options: object): Writable & { close(): Promise<void> }
    close(): Promise<void>
  }
}

const { library, version } = await loadClient<Library>('platformatic')
if (!('asStream' in library.Producer.prototype)) {
  throw new Error(`${version} has no producer stream; run: npm install @platformatic/kafka@latest`)
}

function optionsOf({ acks, batchRecords, lingerMs, codec }: ProducerSetting): object {
  // With a lower high-water mark, the stream stops taking records before a batch is full.
  return { acks, batchSize: batchRecords, highWaterMark: 2 * batchRecords, batchTime: lingerMs, compression: codec }
}

export const driver: ClientDriver = {
  version,
  codecs: COMPRESSIONS.filter((codec) => library.compressionsAlgorithms[codec]?.available !== false),
  hasLinger: true,
  note: 'Its stream sends batchSize records at a time, spread over the partitions, and waits for the response before it sends more.',
  async connect(setting, topic, { kafkajs: { brokers }, security }) {
    const producer = new library.Producer({ clientId: 'samsa-bench', bootstrapBrokers: brokers, ...security })
    const stream = producer.asStream(optionsOf(setting))
    // The stream acknowledges records in their order.
    const waiting: { resolve(value?: unknown): void; reject(error: Error): void }[] = []
    stream.on('flush', ({ count }: { count: number }) => {
      for (const { resolve } of waiting.splice(0, count)) resolve()
    })
    stream.on('error', (error) => {
      for (const { reject } of waiting.splice(0)) reject(error)
    })
    return {
      send: ([value]) =>
        new Promise((resolve, reject) => {
          waiting.push({ resolve, reject })
          stream.write({ topic, value })
        }),
      close: () => stream.close().then(() => producer.close()),
    }
  },
  snippet: (setting) => `producer.asStream(${inspect(optionsOf(setting), { compact: false })})`,
}
