/** An application that sends numbered orders on a schedule and reports how each send ended. */

import { Client } from '../../client/client.ts'
import type { Producer } from '../../client/producer.ts'
import type { Process } from '../../sim/programs/supervisor.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import { orderText } from '../recording/batch-content.ts'
import { producerOptionsOf } from '../scenes/client-settings.ts'
import { partitionName, type SceneProducer, type Send, TOPIC } from '../scenes/scene.ts'
import type { Program } from './process.ts'
import { clientOptionsOf, type Surroundings } from './surroundings.ts'

export class ProducerProgram implements Program {
  readonly #planned: SceneProducer
  readonly #around: Surroundings
  /** Undefined while the process is down or stopping. */
  #producer: Producer | undefined
  #orders = 0

  constructor(planned: SceneProducer, around: Surroundings) {
    this.#planned = planned
    this.#around = around
  }

  async main({ world, serve }: Process): Promise<void> {
    const { name } = this.#planned
    const client = new Client(world, clientOptionsOf(name, this.#around))
    const producer = client.producer(producerOptionsOf(this.#around.settingsOf(name)))
    this.#producer = producer
    this.#followSchedule(world).catch(this.#around.fail)
    await serve()
    this.#producer = undefined
    await producer.flush()
    client.close()
  }

  onEnded(): void {
    this.#producer = undefined
  }

  /** False if the process is not running. */
  send({ count, key, value: given }: Omit<Send, 'atMs'>): boolean {
    const producer = this.#producer
    if (producer === undefined) return false
    const { nowUs, noteDelivery } = this.#around
    const { name, topic = TOPIC } = this.#planned
    const sentUs = nowUs()
    for (let index = 0; index < count; index++) {
      const value = given === undefined ? orderText(name, ++this.#orders) : given
      const settled = this.#around.noteSend({ client: name, key, value })
      void producer.send({ topic, key: key ?? null, value }).then((outcome) => {
        settled()
        if (outcome.kind === 'failed') return this.#around.note({ kind: 'send-failed', error: outcome.error })
        const { partition, offset } = outcome
        noteDelivery({
          value: value ?? '',
          key,
          sentUs,
          acknowledgedUs: nowUs(),
          partition: partitionName(partition, topic),
          offset,
        })
      })
    }
    return true
  }

  /** Sends that were due while the process was down are skipped. */
  async #followSchedule(world: World): Promise<void> {
    const nowMs = (): number => Math.floor(this.#around.nowUs() / 1000)
    for (const send of this.#planned.sends.filter(({ atMs }) => atMs >= nowMs())) {
      await sleep(world, Math.max(0, send.atMs - nowMs()))
      this.send(send)
    }
  }
}
