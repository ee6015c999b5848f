/** The scenario that fencing exists for. It runs against samsa and against Apache Kafka. */

import { expect } from 'vitest'
import { Client } from '../../../src/client/client.ts'
import { registrySettings } from '../../../src/services/registry/settings.ts'
import { BatchProducer } from '../../../src/services/registry/topic/batch-producer.ts'
import { prepareTopic } from '../../../src/services/registry/topic/schema-topic.ts'
import { TopicReader } from '../../../src/services/registry/topic/topic-reader.ts'
import type { RegistryRecord } from '../../../src/services/registry/topic/topic-records.ts'
import { TopicWriter } from '../../../src/services/registry/topic/topic-writer.ts'
import { Deadline } from '../../../src/services/registry/waiting.ts'
import { type Brokers, connect, instanceOptions, registration, startInstance } from './instance.ts'

/** A writer decides on id 1 and stalls. Its successor assigns id 1. Then the first write arrives. */
export async function expectLateWriteToBeRejected(brokers: Brokers): Promise<void> {
  const { world, client } = connect(brokers)
  const settings = registrySettings(instanceOptions())
  const deadline = new Deadline(world, 60_000)
  await prepareTopic(client, settings.topic)
  const reader = new TopicReader(world, client, settings)
  expect(await reader.start()).toBeUndefined()
  const old = new TopicWriter(new BatchProducer(Client.openServices(client), settings.topic), reader, settings.rules)
  expect(await old.confirm(deadline)).toBeUndefined()

  const { registry, ask } = await startInstance(brokers)
  expect(await ask('POST', 'subjects/a/versions', registration('string'))).toEqual({ id: 1 })

  const place = { subject: 'a', version: 1 }
  const value = { ...place, id: 1, type: 'AVRO', schema: '"int"', references: [], isDeleted: false } as const
  const late: RegistryRecord = { kind: 'schema', ...place, value }
  expect(await old.write([late], deadline)).toMatchObject({ error: 'INVALID_PRODUCER_EPOCH', certainty: 'definite' })

  // The old writer starts a new term and fences its successor, which recovers by itself.
  expect(await old.confirm(deadline)).toBeUndefined()
  expect(reader.state.withId(1)).toMatchObject([{ schema: '"string"' }])
  expect(reader.state.claims).toHaveLength(1)
  expect(await ask('POST', 'subjects/b/versions', registration('int'))).toEqual({ id: 2 })
  old.close()
  await registry.close()
}
