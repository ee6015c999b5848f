// The payment service on NestJS. `bug` puts one classic mistake into it.
import 'reflect-metadata'
import { Controller, Injectable, Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { EventPattern, ServerKafka } from '@nestjs/microservices'
import type { Consumer } from 'kafkajs'

abstract class Options {
  abstract brokers: string[]
  abstract bug?: string
  abstract charge(id: string, key?: string): Promise<unknown>
  abstract isCharged(id: string): Promise<boolean>
}

@Injectable()
class Billing {
  readonly #options: Options

  constructor(options: Options) {
    this.#options = options
  }

  async bill(id: string) {
    const { bug, charge, isCharged } = this.#options
    if (bug !== 'outlasts-session') await charge(id, id)
    // This is safe after a crash, but not if another member takes the partition between the two calls.
    else if (!(await isCharged(id))) await charge(id)
  }
}

@Controller()
class Payments {
  readonly #billing: Billing

  constructor(billing: Billing) {
    this.#billing = billing
  }

  @EventPattern('payments')
  async onPayment({ id }: { id: string }) {
    await this.#billing.bill(id)
  }
}

// kafkajs gives up on some errors, also during `listen`, and Nest then carries on without a consumer.
class ExitingServer extends ServerKafka {
  override bindEvents(consumer: Consumer) {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
    return super.bindEvents(consumer)
  }
}

export async function startBilling(options: Options) {
  @Module({ controllers: [Payments], providers: [Billing, { provide: Options, useValue: options }] })
  class App {}

  const strategy = new ExitingServer({
    client: { brokers: options.brokers },
    consumer: { groupId: 'billing' },
    subscribe: { fromBeginning: true },
  })
  const app = await NestFactory.createMicroservice(App, { strategy })
  app.enableShutdownHooks()
  await app.listen()
}
