/**
 * A shop that writes its orders in Avro. Each command deploys a changed schema: the shop registers it, and uses it only
 * if the registry accepts it.
 */

import { Client } from '../../../client/client.ts'
import type { Producer } from '../../../client/producer.ts'
import { isRefusal } from '../../../services/registry/requests/answers.ts'
import type { Process } from '../../../sim/programs/supervisor.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import { inBoth } from '../../bilingual.ts'
import type { AppNews } from '../../recording/app-news.ts'
import type { SceneApp } from '../../scenes/app.ts'
import { producerOptionsOf } from '../../scenes/client-settings.ts'
import { TOPIC } from '../../scenes/scene.ts'
import { encodeAvro, type Field, type RegisteredSchema } from '../../schemas/avro.ts'
import { firstFields, orderDatum, schemaChanges, schemaText } from '../../schemas/order-schema.ts'
import { clientOptionsOf, type Surroundings } from '../surroundings.ts'
import { type App, nextPeriod, sendAndReport } from './app.ts'
import { callRegistry, RETRY_MS } from './registry.ts'

const ORDER_EVERY_MS = 1500

export class AvroProducer implements App {
  readonly #name: string
  readonly #around: Surroundings
  /** The deployed schema, which a restart keeps. Its id is looked up again. */
  #schema: RegisteredSchema = { id: 0, fields: firstFields }
  /** Undefined while the process is down or stopping. Changes are deployed one after another. */
  #running: { readonly world: World; deployed: Promise<unknown> } | undefined

  constructor({ name }: SceneApp, around: Surroundings) {
    this.#name = name
    this.#around = around
  }

  async main({ world, serve }: Process): Promise<void> {
    const client = new Client(world, clientOptionsOf(this.#name, this.#around))
    const producer = client.producer(producerOptionsOf(this.#around.settingsOf(this.#name)))
    const deployed = this.#registerAtStart(world)
    this.#running = { world, deployed }
    deployed.then(() => this.#sendOrders(world, producer)).catch(this.#around.fail)
    await serve()
    this.#running = undefined
    await producer.flush()
  }

  onEnded(): void {
    this.#running = undefined
  }

  command(id: string): boolean {
    const running = this.#running
    if (running === undefined) return false
    const { apply } = schemaChanges.find((change) => change.id === id)!
    running.deployed = running.deployed
      .then(() => this.#register(running.world, apply(this.#schema.fields), id))
      .catch(this.#around.fail)
    return true
  }

  async #registerAtStart(world: World): Promise<void> {
    while (!(await this.#register(world, this.#schema.fields, undefined))) await sleep(world, RETRY_MS)
  }

  async #sendOrders(world: World, producer: Producer): Promise<void> {
    for (;;) {
      const order = await nextPeriod(world, this.#around, ORDER_EVERY_MS)
      if (this.#running === undefined) return
      const value = encodeAvro(this.#schema, orderDatum(this.#schema.fields, order))
      void sendAndReport(this.#name, producer, { topic: TOPIC, key: 'DABC'[order % 4]!, value }, this.#around)
    }
  }

  /** Returns whether the registry accepted the schema. */
  async #register(world: World, fields: readonly Field[], change: string | undefined): Promise<boolean> {
    const path = ['subjects', `${TOPIC}-value`, 'versions']
    const answer = await callRegistry(world, this.#around, path, { schema: schemaText(fields) })
    if (answer?.status === 200) {
      const { id } = answer.body as { id: number }
      this.#schema = { id, fields }
      const says = inBoth(`schema ${id} is registered`, `${id}번 스키마를 등록했습니다`)
      this.#report({ says, tone: 'good', fact: { kind: 'registered', change, id, fields } })
      return true
    }
    if (answer !== undefined && isRefusal(answer, 'incompatible')) {
      const { message } = answer.body as { message: string }
      this.#report({
        says: inBoth('the new schema is refused', '새 스키마가 거부되었습니다'),
        tone: 'bad',
        why: inBoth(`The registry responds with 409: ${message}`, `레지스트리의 409 응답입니다. ${message}`),
        fact: { kind: 'incompatible', change },
      })
    } else this.#report({ says: inBoth('the registry is unavailable', '레지스트리에 연결할 수 없습니다'), tone: 'bad' })
    return false
  }

  #report(news: Omit<AppNews, 'client'>): void {
    this.#around.note({ kind: 'app', client: this.#name, ...news })
  }
}
