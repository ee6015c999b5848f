/** The driver of kafkajs, in which each call of `send` is one request to each broker. */

import type { ClientDriver } from '../client-driver.ts'
import { loadClient } from './project-package.ts'

const { library, version } = await loadClient<typeof import('kafkajs')>('kafkajs')
const { Kafka, CompressionTypes, logLevel } = library
const typeOf = (codec: string) => (codec === 'gzip' ? 'GZIP' : 'None')

export const driver: ClientDriver = {
  version,
  codecs: ['none', 'gzip'],
  hasLinger: false,
  note: 'It has no batch size: the size is that of one call of send, which it spreads over the partitions. Further codecs are separate packages, which a driver file can register.',
  async connect({ codec, acks }, topic, config) {
    const producer = new Kafka({ logLevel: logLevel.NOTHING, ...config.kafkajs }).producer()
    const compression = CompressionTypes[typeOf(codec)]
    await producer.connect()
    return {
      send: (values) =>
        producer.send({ topic, acks, compression, messages: values.map((value) => ({ value: value as Buffer })) }),
      close: () => producer.disconnect(),
    }
  },
  snippet: ({ batchRecords, codec, acks }) => `producer.send({
  topic,
  messages, // up to ${batchRecords}, in up to 5 concurrent calls
  acks: ${acks},
  compression: CompressionTypes.${typeOf(codec)}
})`,
}
