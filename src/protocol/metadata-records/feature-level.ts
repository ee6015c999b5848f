/**
 * FeatureLevelRecord (type 12): the finalized level of a feature (KIP-584), among them `metadata.version`.
 *
 * It will always have version 0, because it starts a log and determines the versions of the other records.
 */

import { int16, message, string } from '../schema.ts'

/** The record's schema. Level 0 means that the feature is off. */
export const featureLevelRecord = message(
  { name: 'FeatureLevelRecord', apiKey: 12, versions: '0', flexible: '0+' },
  {
    name: string({ versions: '0+' }),
    featureLevel: int16({ versions: '0+' }),
  },
)
