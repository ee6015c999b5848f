/** The program of each kind of app. */

import type { AppProgram, SceneApp } from '../../scenes/app.ts'
import type { Surroundings } from '../surroundings.ts'
import type { App } from './app.ts'
import { avroConsumer } from './avro-consumer.ts'
import { AvroProducer } from './avro-producer.ts'
import { Checkout } from './checkout.ts'
import { mirrorApp } from './mirror.ts'
import { registryApp } from './registry.ts'
import { revenueApp } from './revenue.ts'
import { shareWorker, worker } from './workers.ts'

export const appPrograms: Readonly<Record<AppProgram, (app: SceneApp, around: Surroundings) => App>> = {
  registry: registryApp,
  'avro-producer': (app, around) => new AvroProducer(app, around),
  'avro-consumer': avroConsumer,
  mirror: mirrorApp,
  revenue: revenueApp,
  worker,
  'share-worker': shareWorker,
  checkout: (app, around) => new Checkout(app, around),
}
