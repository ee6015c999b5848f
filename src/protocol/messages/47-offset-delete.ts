/**
 * OffsetDelete (key 47): committed offsets of a group are deleted.
 *
 * Version 0; not flexible.
 * - 0: the offsets (KIP-496).
 */

import { array, int16, int32, message, string } from '../schema.ts'

/** The request's schema. */
export const offsetDeleteRequest = message(
  { name: 'OffsetDeleteRequest', apiKey: 47, versions: '0', flexible: 'none' },
  {
    groupId: string({ versions: '0+' }),
    topics: array(
      {
        name: string({ versions: '0+', mapKey: true }),
        partitions: array(
          {
            partitionIndex: int32({ versions: '0+' }),
          },
          { versions: '0+' },
        ),
      },
      { versions: '0+' },
    ),
  },
)

/** The response's schema. With an error for the whole response there are no topics. */
export const offsetDeleteResponse = message(
  { name: 'OffsetDeleteResponse', apiKey: 47, versions: '0', flexible: 'none' },
  {
    errorCode: int16({ versions: '0+' }),
    throttleTimeMs: int32({ versions: '0+', ignorable: true }),
    topics: array(
      {
        name: string({ versions: '0+', mapKey: true }),
        partitions: array(
          {
            partitionIndex: int32({ versions: '0+', mapKey: true }),
            errorCode: int16({ versions: '0+' }),
          },
          { versions: '0+' },
        ),
      },
      { versions: '0+' },
    ),
  },
)
