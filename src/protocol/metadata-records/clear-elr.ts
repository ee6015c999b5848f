/**
 * ClearElrRecord (type 28): clears the eligible leader replicas of one topic or of all (KIP-966).
 *
 * Version 0 only. Written when `min.insync.replicas` changes, because eligibility depends on it.
 */

import { message, string } from '../schema.ts'

/** The record's schema. An empty `topicName` means all topics. */
export const clearElrRecord = message(
  { name: 'ClearElrRecord', apiKey: 28, versions: '0', flexible: '0+' },
  {
    topicName: string({ versions: '0+' }),
  },
)
