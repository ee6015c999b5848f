/** The options of a share consumer. Its start, its isolation level and its locks are settings of the group. */

import { checkedOptions } from '../../world/checked-options.ts'

export interface ShareConsumerOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  /** The records that one fetch acquires, and so one poll returns. Default 500. */
  readonly maxPollRecords?: number
  /** `batch_optimized` rounds `maxPollRecords` up to the end of a batch (KIP-1206). Default 'batch_optimized'. */
  readonly acquireMode?: 'batch_optimized' | 'record_limit'
  /** How long a broker holds a fetch without records, in ms. Acknowledgements to that broker wait for it. Default 500. */
  readonly fetchMaxWaitMs?: number
  /** The bytes that one fetch requests. A larger first batch is still returned whole. Default 52428800. */
  readonly fetchMaxBytes?: number
}

export type ShareSettings = Required<ShareConsumerOptions>

const INT32_MAX = 0x7fff_ffff

/** Fills in the defaults. @throws {TypeError} for a missing, unknown or invalid option */
export function shareSettings(options: ShareConsumerOptions): ShareSettings {
  const settings: ShareSettings = {
    maxPollRecords: 500,
    acquireMode: 'batch_optimized',
    fetchMaxWaitMs: 500,
    fetchMaxBytes: 52_428_800,
    ...checkedOptions(options, 'the options object of a share consumer', {
      groupId: 'text',
      topics: 'a list',
      maxPollRecords: 'a number',
      acquireMode: ['batch_optimized', 'record_limit'],
      fetchMaxWaitMs: 'a number',
      fetchMaxBytes: 'a number',
    }),
  }
  const { groupId, topics } = settings
  if (!groupId) throw new TypeError('a share consumer needs a `groupId`')
  if (!topics?.length || topics.some((topic) => typeof topic !== 'string'))
    throw new TypeError('a share consumer needs `topics`, a list of at least one name')
  for (const name of ['maxPollRecords', 'fetchMaxWaitMs', 'fetchMaxBytes'] as const) {
    const value = settings[name]
    if (!Number.isInteger(value) || value < 1 || value > INT32_MAX)
      throw new TypeError(`\`${name}\` must be a whole number from 1 to ${INT32_MAX}, not ${value}`)
  }
  return { ...settings, topics: [...new Set(topics)] }
}
