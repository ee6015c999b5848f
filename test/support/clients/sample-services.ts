/** The sample services in `clients/simulations`, their bugs, and the bugs of released clients. */

import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export const simulations = fileURLToPath(new URL('../../compatibility/clients/simulations', import.meta.url))

export const hasClients = existsSync(new URL('clients/node_modules/@nestjs/core', import.meta.url))
export const hasMongodbClients = existsSync(new URL('clients/node_modules/mongoose-7', import.meta.url))
export const hasRedisClients = existsSync(new URL('clients/node_modules/bullmq', import.meta.url))

/** @platformatic/kafka 2 needs Node 22. Undefined if there is none. */
export const newerNode = process.versions.node.startsWith('20.')
  ? process.env['SAMSA_NODE_22'] || undefined
  : process.execPath

/** The service, the value of BUG, and the check that it fails. */
export const serviceBugs = [
  ['kafkajs', 'commits-first', 'every payment is charged'],
  ['kafkajs', 'not-idempotent', 'no payment is charged twice'],
  ['kafkajs', 'duplicate-on-retry', 'no payment is charged twice'],
  ['kafkajs', 'stays-stopped', 'every payment is charged'],
  ['nest', 'outlasts-session', 'no payment is charged twice'],
  ['platformatic', 'state-in-memory', 'every payment is charged'],
] as const
