/**
 * A consumer that was written for the first schema of an order. It fetches each writer's schema from the registry once.
 * It reports an order that it cannot resolve, and skips it.
 */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import { inBoth } from '../../bilingual.ts'
import type { SceneApp } from '../../scenes/app.ts'
import { decodeAvro, type Field, schemaIdOf, unresolvedField } from '../../schemas/avro.ts'
import { firstFields } from '../../schemas/order-schema.ts'
import { ConsumerProgram } from '../consumer-program.ts'
import type { Surroundings } from '../surroundings.ts'
import type { App } from './app.ts'
import { callRegistry, RETRY_MS } from './registry.ts'

export function avroConsumer({ name: client, settings }: SceneApp, around: Surroundings): App {
  const cache = new Map<number, readonly Field[]>()

  async function fieldsOf(world: World, id: number): Promise<readonly Field[]> {
    while (!cache.has(id)) {
      const answer = await callRegistry(world, around, ['schemas', 'ids', String(id)])
      if (answer?.status !== 200) {
        await sleep(world, RETRY_MS)
        continue
      }
      cache.set(id, JSON.parse((answer.body as { schema: string }).schema).fields)
      around.note({
        kind: 'app',
        client,
        says: inBoth(`fetched schema ${id}`, `${id}번 스키마를 조회했습니다`),
        tone: 'plain',
      })
    }
    return cache.get(id)!
  }

  async function read(world: World, { value }: ConsumedRecord): Promise<undefined> {
    const datum = decodeAvro(value!, await fieldsOf(world, schemaIdOf(value!)))
    const field = unresolvedField(firstFields, datum)?.name
    if (field === undefined) return
    const says = inBoth(`cannot read ${field}`, `${field} 필드를 읽지 못했습니다`)
    around.note({ kind: 'app', client, says, tone: 'bad', fact: { kind: 'unreadable' } })
  }

  const consumer = new ConsumerProgram({ name: client, settings, workMs: 50, commits: 'after' }, around, read)
  return {
    main: (process) => {
      cache.clear()
      return consumer.main(process)
    },
    onEnded: (isClean) => consumer.onEnded(isClean),
  }
}
