/**
 * Kafka's topic settings that have no effect here. They are accepted, stored and described, because tools read and copy
 * them with the others.
 */

import { NO_DEAD_LETTERS } from './group-settings-without-effect.ts'
import type { Setting } from './setting.ts'

export interface TopicSettingWithoutEffect extends Setting {
  /** The broker setting that Kafka names as the source of the default. */
  readonly defaultFrom?: string
}

const NO_TIERS = 'Has no effect, because tiered storage is not supported.'

export const topicSettingsWithoutEffect: readonly TopicSettingWithoutEffect[] = [
  {
    name: 'preallocate',
    defaultFrom: 'log.preallocate',
    type: 'boolean',
    default: false,
    doc: 'Has no effect, because segments grow as they are written.',
  },
  {
    name: 'local.retention.ms',
    defaultFrom: 'log.local.retention.ms',
    type: 'long',
    default: -2,
    min: -2,
    doc: NO_TIERS,
  },
  {
    name: 'local.retention.bytes',
    defaultFrom: 'log.local.retention.bytes',
    type: 'long',
    default: -2,
    min: -2,
    doc: NO_TIERS,
  },
  {
    name: 'remote.copy.lag.ms',
    defaultFrom: 'log.remote.copy.lag.ms',
    type: 'long',
    default: 0,
    min: -1,
    doc: NO_TIERS,
  },
  {
    name: 'remote.copy.lag.bytes',
    defaultFrom: 'log.remote.copy.lag.bytes',
    type: 'long',
    default: -1,
    min: -1,
    doc: NO_TIERS,
  },
  {
    name: 'errors.deadletterqueue.group.enable',
    type: 'boolean',
    default: false,
    doc: `Has no effect, because ${NO_DEAD_LETTERS}.`,
  },
  { name: 'remote.log.copy.disable', type: 'boolean', default: false, doc: NO_TIERS },
  { name: 'remote.log.delete.on.disable', type: 'boolean', default: false, doc: NO_TIERS },
  {
    name: 'remote.storage.enable',
    type: 'boolean',
    default: false,
    doc: 'Must be false, because tiered storage is not supported.',
  },
]
