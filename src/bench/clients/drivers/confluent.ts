/** The driver of Confluent's JavaScript client, through its API with promises. librdkafka batches and compresses in its own threads. */

import { inspect } from 'node:util'
import type { ClientDriver, ProducerSetting } from '../client-driver.ts'
import { loadClient } from './project-package.ts'

interface Library {
  readonly librdkafkaVersion: string
  readonly KafkaJS: { readonly Kafka: new (config: object) => { producer(config: object): Producer } }
}

interface Producer {
  connect(): Promise<void>
  send(records: { topic: string; messages: { value: Uint8Array }[] }): Promise<unknown>
  flush(options: { timeout: number }): Promise<void>
  disconnect(): Promise<void>
}

const { library, version } = await loadClient<Library>('confluent')

function optionsOf({ acks, batchBytes, lingerMs, codec }: ProducerSetting): object {
  return { acks, 'batch.size': Math.max(1, batchBytes), 'linger.ms': lingerMs, 'compression.codec': codec }
}

export const driver: ClientDriver = {
  version: `${version}, librdkafka ${library.librdkafkaVersion}`,
  codecs: ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
  hasLinger: true,
  note: 'batch.size counts the bytes for one partition before compression.',
  async connect(setting, topic, config) {
    const producer = new library.KafkaJS.Kafka(config.librdkafka).producer(optionsOf(setting))
    await producer.connect()
    return {
      send: (values) => producer.send({ topic, messages: values.map((value) => ({ value })) }),
      flush: () => producer.flush({ timeout: 30_000 }),
      close: () => producer.disconnect(),
    }
  },
  snippet: (setting) => `kafka.producer(${inspect(optionsOf(setting), { compact: false })})`,
}
