/** The settings of each app that a script can change. */

import type { Setting } from '../../broker/config/setting.ts'
import type { AppProgram } from './app.ts'
import { consumerSettings, producerSettings } from './client-settings.ts'

/** The name in Confluent's registry. */
export const COMPATIBILITY = 'schema.compatibility.level'
export const LEVELS = ['BACKWARD', 'FORWARD', 'FULL', 'NONE']
/** The name in MirrorMaker 2. */
export const SYNC_OFFSETS = 'sync.group.offsets.enabled'
export const TRANSACTION_TIMEOUT = 'transaction.timeout.ms'

export const appSettings: Readonly<Record<AppProgram, readonly Setting[]>> = {
  registry: [
    {
      name: COMPATIBILITY,
      type: 'string',
      default: 'BACKWARD',
      oneOf: LEVELS,
      doc: 'Whether a new schema must read old records, be readable with the old schema, or both.',
    },
  ],
  'avro-producer': producerSettings,
  'avro-consumer': consumerSettings.filter(({ name }) => name !== 'group.id'),
  mirror: [
    {
      name: SYNC_OFFSETS,
      type: 'string',
      default: 'false',
      oneOf: ['true', 'false'],
      doc: 'Whether translated offsets are committed for groups that have no members at the target.',
    },
  ],
  revenue: consumerSettings.filter(({ name }) => name === 'session.timeout.ms'),
  worker: consumerSettings.filter(({ name }) => name === 'session.timeout.ms'),
  'share-worker': consumerSettings.filter(({ name }) => name === 'request.timeout.ms'),
  checkout: [
    {
      name: TRANSACTION_TIMEOUT,
      type: 'int',
      default: 60_000,
      min: 1000,
      max: 900_000,
      doc: 'The coordinator aborts a transaction that is open for longer.',
    },
  ],
}
