/**
 * ListPartitionReassignments (key 46): the reassignments in progress.
 *
 * Version 0; flexible. Brokers forward it to the active controller.
 * - 0: the reassignments (KIP-455).
 */

import { array, type Decoded, int16, int32, message, string } from '../schema.ts'

/** The request's schema. `topics` null means all. */
export const listPartitionReassignmentsRequest = message(
  { name: 'ListPartitionReassignmentsRequest', apiKey: 46, versions: '0', flexible: '0+' },
  {
    timeoutMs: int32({ versions: '0+', default: 60_000 }),
    topics: array(
      {
        name: string({ versions: '0+' }),
        partitionIndexes: array('int32', { versions: '0+' }),
      },
      { versions: '0+', nullable: '0+', default: null },
    ),
  },
)

/** The response's schema. `replicas` are old and new ones together. */
export const listPartitionReassignmentsResponse = message(
  { name: 'ListPartitionReassignmentsResponse', apiKey: 46, versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32({ versions: '0+', default: 0 }),
    errorCode: int16({ versions: '0+' }),
    errorMessage: string({ versions: '0+', nullable: '0+' }),
    topics: array(
      {
        name: string({ versions: '0+' }),
        partitions: array(
          {
            partitionIndex: int32({ versions: '0+' }),
            replicas: array('int32', { versions: '0+' }),
            addingReplicas: array('int32', { versions: '0+' }),
            removingReplicas: array('int32', { versions: '0+' }),
          },
          { versions: '0+' },
        ),
      },
      { versions: '0+' },
    ),
  },
)

/** A ListPartitionReassignments request as decoded. */
export type ListPartitionReassignmentsRequest = Decoded<typeof listPartitionReassignmentsRequest>
