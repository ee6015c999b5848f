/**
 * ConsumerGroupRegularExpression (type 16): the topics that match a subscription pattern.
 *
 * The value has version 0 only. Unlike in other values, its `version` field is data, not the schema version.
 */

import { array, int64, message, string } from '../schema.ts'

/** The key's schema. */
export const consumerGroupRegularExpressionKey = message(
  { name: 'ConsumerGroupRegularExpressionKey', apiKey: 16, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0' }),
    regularExpression: string({ versions: '0' }),
  },
)

/**
 * The value's schema. `version` is the metadata offset at which the pattern was resolved; `timestamp` is in ms since
 * the Unix epoch.
 */
export const consumerGroupRegularExpressionValue = message(
  { name: 'ConsumerGroupRegularExpressionValue', apiKey: 16, versions: '0', flexible: '0+' },
  {
    topics: array('string', { versions: '0+' }),
    version: int64({ versions: '0+' }),
    timestamp: int64({ versions: '0+' }),
  },
)
